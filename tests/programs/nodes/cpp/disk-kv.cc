// Lin-kv on the disk of one node: each change is a line of a log, synced before it is acknowledged.
//
// Wrong on purpose with `--bug NAME`; each is found within the 100 seeds of
//
//     gyre sweep -w lin-kv --bin cpp-disk-kv --seeds 1-100 --node-count 1 --concurrency 4 --rate 20 --time-limit 20
//         --nemesis power --nemesis-interval 2 --crash-at call -- --bug NAME
//
// acknowledges-first: acknowledges at once, and syncs every 5 s
// forgets-directory: writes all into a new file, syncs it and renames it over the old one, but never syncs the name
// syncs-in-two-steps: keys and values have a log each; who dies between the two mixes them up from then on

#include <fcntl.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <map>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

void MustWork(bool worked, const char* what) {
  if (worked) return;
  std::perror(what);
  std::exit(1);
}

void SyncDirectory() {
  const int directory = open(".", O_RDONLY);
  MustWork(directory >= 0 && fsync(directory) == 0, "fsync of the directory");
  close(directory);
}

// A file of lines. What was being written when the node ended is cut off.
class LineLog {
 public:
  explicit LineLog(const char* path) : file_(open(path, O_CREAT | O_RDWR | O_APPEND, 0644)) {
    MustWork(file_ >= 0, path);
    std::ifstream in(path);
    off_t whole = 0;
    for (std::string line; std::getline(in, line) && !in.eof();) {
      whole += static_cast<off_t>(line.size()) + 1;
      lines_.push_back(line);
    }
    MustWork(ftruncate(file_, whole) == 0, path);
  }

  const std::vector<std::string>& lines() const { return lines_; }  // As they were at the start.

  void Append(const std::string& line) {
    const std::string bytes = line + "\n";
    MustWork(write(file_, bytes.data(), bytes.size()) == static_cast<ssize_t>(bytes.size()), "write");
  }
  void Sync() { MustWork(fdatasync(file_) == 0, "fdatasync"); }

 private:
  const int file_;
  std::vector<std::string> lines_;
};

class Store {
 public:
  explicit Store(const std::string& bug) : bug_(bug), log_("log"), values_("values") {
    SyncDirectory();
    if (bug_ == "forgets-directory") {
      std::ifstream in("snapshot");
      if (in) map_ = json::parse(in).get<std::map<std::string, json>>();
    } else if (bug_ == "syncs-in-two-steps") {
      const size_t count = std::min(log_.lines().size(), values_.lines().size());
      for (size_t i = 0; i < count; ++i) map_[log_.lines()[i]] = json::parse(values_.lines()[i]);
    } else {
      for (const std::string& line : log_.lines()) {
        const json entry = json::parse(line);
        map_[entry.at(0)] = entry.at(1);
      }
    }
  }

  const json* Find(const json& key) const {
    const auto found = map_.find(key.dump());
    return found == map_.end() ? nullptr : &found->second;
  }

  void Put(const json& key, const json& value) {
    map_[key.dump()] = value;
    if (bug_ == "forgets-directory") return WriteSnapshot();
    if (bug_ == "syncs-in-two-steps") {
      log_.Append(key.dump());
      log_.Sync();
      values_.Append(value.dump());
      return values_.Sync();
    }
    log_.Append(json::array({key.dump(), value}).dump());
    if (bug_ != "acknowledges-first") log_.Sync();
  }

  void Sync() { log_.Sync(); }

 private:
  void WriteSnapshot() const {
    const std::string bytes = json(map_).dump();
    const int file = open("snapshot.new", O_CREAT | O_WRONLY | O_TRUNC, 0644);
    MustWork(write(file, bytes.data(), bytes.size()) == static_cast<ssize_t>(bytes.size()), "write");
    MustWork(fsync(file) == 0 && close(file) == 0, "fsync");
    MustWork(rename("snapshot.new", "snapshot") == 0, "rename");
  }

  const std::string bug_;
  LineLog log_;
  LineLog values_;
  std::map<std::string, json> map_;  // By the key's text.
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv, {"acknowledges-first", "forgets-directory", "syncs-in-two-steps"});
  Node node;
  Store store(bug);
  const auto refuse = [&](const json& request, int code, const char* text) {
    node.Reply(request, {{"type", "error"}, {"code", code}, {"text", text}});
  };
  node.On("read", [&](const json& request) {
    const json* value = store.Find(request.at("body").at("key"));
    if (value == nullptr) return refuse(request, 20, "there is no such key");
    node.Reply(request, {{"type", "read_ok"}, {"value", *value}});
  });
  node.On("write", [&](const json& request) {
    store.Put(request.at("body").at("key"), request.at("body").at("value"));
    node.Reply(request, {{"type", "write_ok"}});
  });
  node.On("cas", [&](const json& request) {
    const json& body = request.at("body");
    const json* value = store.Find(body.at("key"));
    if (value == nullptr) return refuse(request, 20, "there is no such key");
    if (*value != body.at("from")) return refuse(request, 22, "the value is another one");
    store.Put(body.at("key"), body.at("to"));
    node.Reply(request, {{"type", "cas_ok"}});
  });
  if (bug == "acknowledges-first") node.Every(std::chrono::seconds(5), [&] { store.Sync(); });
  node.Run();
}
