// A log-structured merge tree at one node. Changes go to a log and to memory; a full memory is frozen and written as a
// table in the background, and tables are merged when there are many. A read looks from the newest to the oldest.
//
// Wrong on purpose with `--bug NAME`:
//
// counts-logs-only: after a start numbers on from its logs alone, so that a new table may pass for an old one
// leaves-log-name-unsynced: does not sync the directory when it begins a new log
// leaves-table-unsynced: removes the log of a table that is not synced
// merges-backwards: the older table wins when two that are merged have the same key
// merges-unreadable: a merge goes on without a table that it cannot read
// overlooks-frozen: a read does not look at what is frozen and not yet in a table
// skips-unreadable: a read goes on to older tables when one cannot be read

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"
#include "register.h"

namespace {

class Tree {
 public:
  explicit Tree(std::string bug) : bug_(std::move(bug)) {
    Recover();
    for (const char* type : {"read", "write", "cas"}) {
      node_.On(type, [this](const json& request) { return Serve(request.at("body")); });
    }
    node_.Every(Node::Milliseconds(150), [this] { Flush(); });
  }

  void Run() { node_.Run(); }

 private:
  static std::string Name(int number, const char* extension) { return std::to_string(number) + extension; }

  // A node cannot tell what a failed write has left, so it stops.
  static void Check(bool good) {
    if (good) return;
    std::perror("disk");
    std::exit(1);
  }

  static void Sync(const std::string& name) {
    const int file = open(name.c_str(), O_RDONLY);
    Check(file >= 0 && fsync(file) == 0);
    close(file);
  }

  static void AppendLine(const std::string& name, const json& record) {
    const std::string line = record.dump() + "\n";
    const int file = open(name.c_str(), O_CREAT | O_WRONLY | O_APPEND, 0644);
    Check(file >= 0 && write(file, line.data(), line.size()) == static_cast<ssize_t>(line.size()));
    close(file);
  }

  // Adds the records of a file to `into`, up to a torn one. False if the file cannot be read.
  static bool Load(const std::string& name, json& into) {
    std::ifstream in(name);
    for (std::string line; std::getline(in, line);) {
      const json record = json::parse(line, nullptr, false);
      if (!record.is_object()) break;
      into.update(record);
    }
    return in.is_open() && !in.bad();
  }

  void Recover() {
    for (const auto& file : std::filesystem::directory_iterator(".")) {
      const std::string extension = file.path().extension();
      if (extension != ".table" && extension != ".log") continue;
      const int number = std::stoi(file.path().stem());
      (extension == ".table" ? tables_ : logs_).insert(number);
      if (extension == ".log" || bug_ != "counts-logs-only") generation_ = std::max(generation_, number + 1);
    }
    for (const int number : logs_) {
      Sync(Name(number, ".log"));
      Check(Load(Name(number, ".log"), memory_));
    }
    Sync(".");
    std::cerr << "starting with " << tables_.size() << " tables and " << logs_.size() << " logs\n";
  }

  json Find(const std::string& key) {
    if (memory_.contains(key)) return memory_.at(key);
    if (bug_ != "overlooks-frozen" && frozen_.contains(key)) return frozen_.at(key);
    for (auto number = tables_.rbegin(); number != tables_.rend(); ++number) {
      json table = json::object();
      if (!Load(Name(*number, ".table"), table) && bug_ != "skips-unreadable") throw RpcError(11, "the disk is bad");
      if (table.contains(key)) return table.at(key);
    }
    return nullptr;
  }

  json Serve(const json& operation) {
    const std::string key = operation.at("key").dump();
    json value = operation.at("type") == "write" ? json() : Find(key);
    json reply = ApplyToRegister(operation, value);
    if (reply.at("type") == "read_ok" || reply.at("type") == "error") return reply;
    AppendLine(Name(generation_, ".log"), {{key, value}});
    Sync(Name(generation_, ".log"));
    if (logs_.insert(generation_).second && bug_ != "leaves-log-name-unsynced") Sync(".");
    memory_[key] = value;
    return reply;
  }

  void WriteTable(int number, const json& table, bool sync) {
    std::filesystem::remove("draft");
    AppendLine("draft", table);
    if (sync) Sync("draft");
    std::filesystem::rename("draft", Name(number, ".table"));
    Sync(".");
    tables_.insert(number);
  }

  // Removes the oldest file of a kind, durably, so that it cannot come back and hide newer values.
  static void RemoveOldest(std::set<int>& numbers, const char* extension) {
    std::filesystem::remove(Name(*numbers.begin(), extension));
    Sync(".");
    numbers.erase(numbers.begin());
  }

  void Flush() {
    if (memory_.size() < 3) return;
    frozen_ = std::exchange(memory_, json::object());
    const int number = generation_++;
    node_.Sleep(Node::Milliseconds(3));  // Lets waiting requests go first.
    WriteTable(number, frozen_, bug_ != "leaves-table-unsynced");
    frozen_.clear();
    while (!logs_.empty() && *logs_.begin() <= number) RemoveOldest(logs_, ".log");
    if (tables_.size() > 3) Merge();
  }

  // Merges the two oldest tables.
  void Merge() {
    std::vector<int> inputs = {*tables_.begin(), *++tables_.begin()};
    const int output = inputs.back();
    if (bug_ == "merges-backwards") std::reverse(inputs.begin(), inputs.end());
    json merged = json::object();
    for (const int number : inputs) {
      if (!Load(Name(number, ".table"), merged) && bug_ != "merges-unreadable") return;
    }
    WriteTable(output, merged, true);
    RemoveOldest(tables_, ".table");
    std::cerr << "merged into table " << output << "\n";
  }

  const std::string bug_;
  Node node_;
  json memory_ = json::object();
  json frozen_ = json::object();
  std::set<int> tables_;
  std::set<int> logs_;
  int generation_ = 0;  // The number of the log that is written.
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv,
                                    {"counts-logs-only", "leaves-log-name-unsynced", "leaves-table-unsynced",
                                     "merges-backwards", "merges-unreadable", "overlooks-frozen", "skips-unreadable"});
  Tree(bug).Run();
}
