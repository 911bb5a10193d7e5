// Kafka on the disk of one node: all keys share a write-ahead log, which is cut into segments. Replies wait for the
// next sync, so that many requests share one. A message's offset is its place among those of its key.
//
// Wrong on purpose with `--bug NAME`; tests/fresh.tsv has the options that show it:
//
// applies-first: keeps a message in memory that it could not write and has refused
// keeps-newest: cuts a long answer to a poll at the wrong end
// rolls-without-sync: closes a full segment without a sync
// sorts-names: replays segment 10 before segment 2

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

constexpr int kSegmentRecords = 10;
constexpr std::size_t kPage = 8;

void MustWork(bool worked, const char* what) {
  if (worked) return;
  std::perror(what);
  std::exit(1);
}

void Sync(const std::string& path) {
  const int file = open(path.c_str(), O_RDONLY);
  MustWork(fsync(file) == 0 && close(file) == 0, path.c_str());
}

std::string NameOf(int segment) { return "segment-" + std::to_string(segment); }

class Broker {
 public:
  explicit Broker(std::string bug) : bug_(std::move(bug)) {
    Recover();
    for (const char* type : {"send", "poll", "commit_offsets", "list_committed_offsets"}) {
      node_.On(type, [this](const json& request) { replies_.emplace_back(request, Answer(request.at("body"))); });
    }
    node_.Every(Node::Milliseconds(40), [this] {
      if (dirty_ && file_ >= 0) MustWork(fdatasync(file_) == 0, "sync");
      dirty_ = false;
      for (const auto& [request, reply] : replies_) node_.Reply(request, reply);
      replies_.clear();
    });
  }

  void Run() { node_.Run(); }

 private:
  void Recover() {
    std::vector<std::string> names;
    while (access(NameOf(segments_).c_str(), F_OK) == 0) names.push_back(NameOf(segments_++));
    if (bug_ == "sorts-names") std::sort(names.begin(), names.end());
    for (const std::string& name : names) {
      Sync(name);  // A process that was killed may not have done it.
      std::ifstream in(name);
      for (std::string line; std::getline(in, line) && !in.eof();) {
        const json record = json::parse(line, nullptr, false);
        if (record.is_discarded()) break;
        Apply(record);
      }
    }
    std::cerr << "recovered " << segments_ << " segments\n";
  }

  void Roll() {
    if (file_ >= 0) {
      if (bug_ != "rolls-without-sync") MustWork(fdatasync(file_) == 0, "sync");
      close(file_);
    }
    file_ = open(NameOf(segments_).c_str(), O_CREAT | O_WRONLY | O_APPEND, 0644);
    if (file_ < 0) throw RpcError(11, "cannot open a segment");
    Sync(".");
    std::cerr << "opened " + NameOf(segments_++) + "\n";
    room_ = kSegmentRecords;
  }

  void Append(const json& record) {
    if (room_ == 0) Roll();
    if (bug_ == "applies-first") Apply(record);
    const std::string line = record.dump() + "\n";
    const ssize_t written = write(file_, line.data(), line.size());
    if (written != static_cast<ssize_t>(line.size())) {
      if (written > 0) room_ = 0;  // Nothing may follow half a record.
      throw RpcError(11, "cannot write to the log");
    }
    --room_;
    dirty_ = true;
    if (bug_ != "applies-first") Apply(record);
  }

  void Apply(const json& record) {
    if (record.contains("key")) return logs_[record.at("key")].push_back(record.at("msg"));
    for (const auto& [key, offset] : record.at("offsets").items()) {
      committed_[key] = std::max(committed_[key], offset.get<std::size_t>());
    }
  }

  json Poll(const json& offsets) {
    json messages = json::object();
    for (const auto& [key, offset] : offsets.items()) {
      const std::vector<json>& log = logs_[key];
      std::size_t from = offset;
      if (bug_ == "keeps-newest" && log.size() > from + kPage) from = log.size() - kPage;
      for (std::size_t place = from; place < log.size(); ++place) {
        messages[key].push_back(json::array({place, log[place]}));
        if (place + 1 == from + kPage) break;
      }
    }
    return {{"type", "poll_ok"}, {"msgs", messages}};
  }

  json Answer(const json& body) {
    if (body.at("type") == "poll") return Poll(body.at("offsets"));
    if (body.at("type") == "send") {
      Append({{"key", body.at("key")}, {"msg", body.at("msg")}});
      return {{"type", "send_ok"}, {"offset", logs_[body.at("key")].size() - 1}};
    }
    if (body.at("type") == "commit_offsets") {
      Append({{"offsets", body.at("offsets")}});
      return {{"type", "commit_offsets_ok"}};
    }
    json offsets = json::object();
    for (const json& key : body.at("keys")) {
      const auto found = committed_.find(key.get<std::string>());
      if (found != committed_.end()) offsets[found->first] = found->second;
    }
    return {{"type", "list_committed_offsets_ok"}, {"offsets", offsets}};
  }

  const std::string bug_;
  Node node_;
  std::map<std::string, std::vector<json>> logs_;
  std::map<std::string, std::size_t> committed_;
  std::vector<std::pair<json, json>> replies_;
  int file_ = -1;
  int segments_ = 0;
  int room_ = 0;
  bool dirty_ = false;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv, {"applies-first", "keeps-newest", "rolls-without-sync", "sorts-names"});
  Broker(bug).Run();
}
