// Lin-kv on the disk of one node: a log of all changes. Every 50 lines it is written anew, with the latest value of
// each key alone, and whenever the node starts or a sync has failed: the system then takes for written what is not. The
// new log is whole and durable before it takes the old one's name.
//
// Wrong on purpose with `--bug NAME`; tests/bench/rare.tsv has the options that show it:
//
// cuts-log-first: empties the log, writes to it what is left, and syncs that with the next line
// keeps-half-lines: writes the end of a line by a call of its own, and does not remove a line that lacks it: the next
//     one makes it damaged, and what comes after a damaged line is not read
// syncs-again: when a sync has failed, it syncs once more, and believes that
// syncs-log: syncs the log that it finds when it starts, and does not write it anew
// trusts-log: takes what it finds in the log when it starts for durable

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <map>
#include <string>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

constexpr int kMostLines = 50;

void MustWork(bool worked, const char* what) {
  if (worked) return;
  std::perror(what);
  std::exit(1);
}

void Write(int file, const std::string& bytes) {
  MustWork(write(file, bytes.data(), bytes.size()) == static_cast<ssize_t>(bytes.size()), "write");
}

class Store {
 public:
  explicit Store(std::string bug) : bug_(std::move(bug)) {
    file_ = open("log", O_CREAT | O_RDWR | O_APPEND, 0644);
    MustWork(file_ >= 0, "log");
    std::ifstream in("log");
    off_t whole = 0;
    for (std::string line; std::getline(in, line) && !in.eof(); ++lines_) {
      const json entry = json::parse(line, nullptr, false);
      if (entry.is_discarded()) break;
      values_[entry.at(0)] = entry.at(1);
      whole += static_cast<off_t>(line.size()) + 1;
    }
    if (bug_ != "keeps-half-lines") MustWork(ftruncate(file_, whole) == 0, "log");
    // A process that was killed may not have synced its last line, or that may have failed, which no later sync says.
    const bool keeps = bug_ == "keeps-half-lines" || bug_ == "syncs-log" || bug_ == "trusts-log";
    if (keeps && (bug_ == "trusts-log" || fsync(file_) == 0) && SyncDirectory()) return;
    WriteAnew();
  }

  const json* Find(const json& key) const {
    const auto found = values_.find(key);
    return found == values_.end() ? nullptr : &found->second;
  }

  void Put(const json& key, const json& value) {
    values_[key] = value;
    const std::string line = json::array({key, value}).dump();
    if (bug_ == "keeps-half-lines") {
      Write(file_, line);
      Write(file_, "\n");
    } else {
      Write(file_, line + "\n");
    }
    bool synced = fdatasync(file_) == 0;
    if (!synced && bug_ == "syncs-again") synced = fdatasync(file_) == 0;
    if (synced && ++lines_ < kMostLines) return;
    if (bug_ != "cuts-log-first") return WriteAnew();
    lines_ = 0;
    MustWork(ftruncate(file_, 0) == 0, "log");
    Write(file_, Latest());
  }

 private:
  void WriteAnew() {
    lines_ = 0;
    while (!Replace()) continue;
  }

  std::string Latest() const {
    std::string lines;
    for (const auto& [key, value] : values_) lines += json::array({key, value}).dump() + "\n";
    return lines;
  }

  // Whether the new log is durable, and its name.
  bool Replace() {
    close(file_);
    file_ = open("log.new", O_CREAT | O_RDWR | O_APPEND | O_TRUNC, 0644);
    MustWork(file_ >= 0, "log.new");
    Write(file_, Latest());
    if (fsync(file_) != 0) return false;
    MustWork(std::rename("log.new", "log") == 0, "log.new");
    return SyncDirectory();
  }

  static bool SyncDirectory() {
    const int directory = open(".", O_RDONLY);
    const bool synced = fsync(directory) == 0;
    close(directory);
    return synced;
  }

  const std::string bug_;
  int file_;
  int lines_ = 0;
  std::map<json, json> values_;
};

}  // namespace

int main(int argc, char** argv) {
  Node node;
  Store store(ChosenBug(argc, argv, {"cuts-log-first", "keeps-half-lines", "syncs-again", "syncs-log", "trusts-log"}));
  const auto found = [&](const json& body) -> const json& {
    const json* value = store.Find(body.at("key"));
    if (value == nullptr) throw RpcError(20, "there is no such key");
    return *value;
  };
  node.On("read", [&](const json& request) -> json {
    return {{"type", "read_ok"}, {"value", found(request.at("body"))}};
  });
  node.On("write", [&](const json& request) -> json {
    store.Put(request.at("body").at("key"), request.at("body").at("value"));
    return {{"type", "write_ok"}};
  });
  node.On("cas", [&](const json& request) -> json {
    const json& body = request.at("body");
    if (found(body) != body.at("from")) throw RpcError(22, "the value is another one");
    store.Put(body.at("key"), body.at("to"));
    return {{"type", "cas_ok"}};
  });
  node.Run();
}
