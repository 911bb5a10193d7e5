// A queue in one node, kept as a mail spool is: each element is a file whose name is its number. It is written as a
// draft, synced and renamed; a dequeue reads the file with the least number and removes it.
//
// Wrong on purpose with `--bug NAME`:
//
// adopts-drafts: takes each name that begins with a number for an element when it starts
// leaves-removal-unsynced: does not sync the directory after a dequeue
// numbers-by-count: goes on with the number of files as the next number when it starts
// pops-before-reading: takes a file off its list before it knows that it can read it

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <map>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

// Stops the node, since only a new start can tell what a failed call has left in the directory.
void Require(bool done, const std::string& name) {
  if (done) return;
  std::perror(name.c_str());
  std::_Exit(1);
}

void SyncDirectory(const char* name) {
  const int directory = open(name, O_RDONLY | O_DIRECTORY);
  Require(directory >= 0 && fsync(directory) == 0, name);
  close(directory);
}

[[noreturn]] void Refuse(const std::string& text) {
  std::cerr << text << "\n";
  throw RpcError(11, text);
}

void WriteFile(const std::string& name, const std::string& text) {
  const int file = open(name.c_str(), O_CREAT | O_WRONLY | O_TRUNC, 0644);
  if (file < 0) Refuse("cannot create " + name);
  const bool done = write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size()) && fsync(file) == 0;
  close(file);
  if (!done) Refuse("cannot write " + name);
}

json ReadFile(const std::string& name) {
  const int file = open(name.c_str(), O_RDONLY);
  if (file < 0) Refuse("cannot open " + name);
  std::array<char, 4096> text{};
  const ssize_t size = read(file, text.data(), text.size());
  close(file);
  if (size <= 0) Refuse("cannot read " + name);
  return json::parse(text.data(), text.data() + size);
}

class Spool {
 public:
  explicit Spool(std::string bug) : bug_(std::move(bug)) {
    Scan();
    node_.On("enqueue", [this](const json& request) -> json {
      Enqueue(request.at("body").at("element"));
      return {{"type", "enqueue_ok"}};
    });
    node_.On("dequeue", [this](const json&) -> json { return {{"type", "dequeue_ok"}, {"element", Dequeue()}}; });
  }

  void Run() { node_.Run(); }

 private:
  void Scan() {
    std::filesystem::create_directory("spool");
    SyncDirectory(".");
    SyncDirectory("spool");  // Names that a killed process left may not be durable yet.
    for (const auto& entry : std::filesystem::directory_iterator("spool")) {
      if (entry.path().has_extension() && bug_ != "adopts-drafts") continue;
      files_[std::stoul(entry.path().filename().string())] = entry.path().string();
    }
    if (!files_.empty()) next_ = bug_ == "numbers-by-count" ? files_.size() : files_.rbegin()->first + 1;
    std::cerr << "starting with " << files_.size() << " elements\n";
  }

  void Enqueue(const json& element) {
    const std::size_t number = next_++;
    const std::string name = "spool/" + std::to_string(number);
    const std::string draft = name + ".draft";
    WriteFile(draft, element.dump());
    Require(std::rename(draft.c_str(), name.c_str()) == 0, name);
    SyncDirectory("spool");
    files_[number] = name;
  }

  json Dequeue() {
    if (files_.empty()) return nullptr;
    const auto [number, name] = *files_.begin();
    if (bug_ == "pops-before-reading") files_.erase(number);
    json element = ReadFile(name);
    Require(unlink(name.c_str()) == 0, name);
    if (bug_ != "leaves-removal-unsynced") SyncDirectory("spool");
    files_.erase(number);
    return element;
  }

  const std::string bug_;
  Node node_;
  std::map<std::size_t, std::string> files_;
  std::size_t next_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug =
      ChosenBug(argc, argv, {"adopts-drafts", "leaves-removal-unsynced", "numbers-by-count", "pops-before-reading"});
  Spool(bug).Run();
}
