// Evidence: a run as its stories are told from it: what clients did, in words; which messages that took; what the
// nemesis did, and what the nodes logged. Built once, then only read: any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/concat.h"
#include "sim/history/op.h"
#include "tools/explain/story/command_requests.h"
#include "tools/explain/story/journal_index.h"
#include "tools/explain/story/node_log.h"
#include "tools/run/config.h"

namespace gyre {

// An operation, both halves.
struct Deed {
  uint32_t invoke = 0;  // position in the history
  OpType end = OpType::kInfo;
  std::string client;  // "c7"
  std::string node;    // that it asked
  std::string command;  // that the node ran, a container, while the client only waited: "first_fill.sh"; else empty
  int64_t status = 0;   // with which that ended
  Instant from;
  Instant to;  // of one without an answer: the end of the run
  std::string_view f;
  const Json* value = nullptr;  // of the answer if there is one, else of the request
  const Json* asked = nullptr;

  // "c3 at n1"; of a command its container
  std::string Who() const { return command.empty() ? Concat(client, " at ", node) : node; }
};

// A fault from its beginning to its end.
struct FaultSpan {
  Instant from;
  Instant to;
  std::string name;  // of its nemesis
  std::string text;  // "partition: n1 n2 do not hear n3"
  const Fault* fault = nullptr;  // its beginning, in the configuration
};

class Evidence {
 public:
  // All but the directory is borrowed. Without an index or a directory, what the journal and the logs tell is left out.
  Evidence(const RunConfig& config, const History& history, const JournalIndex* index, const std::string& directory);

  const RunConfig& config() const { return config_; }
  const History& history() const { return history_; }
  const JournalIndex* index() const { return index_; }  // nullptr: there is none
  const std::vector<LogLine>& log() const { return log_; }
  const std::vector<FaultSpan>& faults() const { return faults_; }

  // The client of a process, as its messages name it.
  std::string ClientOf(ProcessId process) const;
  // The operation that has an entry at `position`. REQUIRES: it is a client's.
  Deed DeedAt(size_t position) const;
  // What the client did, without saying who: "writes 4 to key 1".
  std::string Does(const Deed& deed) const;
  // "Client c7 writes 4 to key 1 at n3, and gets no answer."; "test runs first_fill.sh, which ends with status 1."
  std::string Tell(const Deed& deed) const { return Tell(deed, Does(deed)); }
  // The same of one that did what `does` says.
  std::string Tell(const Deed& deed, const std::string& does) const;
  // The messages that followed from the operation's request until it was answered, or until then; by time of sending.
  std::vector<uint32_t> MessagesOf(const Deed& deed) const { return MessagesOf(deed, deed.to); }
  std::vector<uint32_t> MessagesOf(const Deed& deed, Instant until) const;
  // What a test command asked other nodes, in order; nothing without an index. REQUIRES: it is one.
  std::vector<CommandRequest> RequestsOf(const Deed& command) const;
  // The nodes that took one of them.
  std::vector<uint32_t> NodesReachedBy(const Deed& deed) const;

 private:
  const RunConfig& config_;
  const History& history_;
  const JournalIndex* index_;
  bool keeps_clients_ = false;  // known without an index
  std::vector<LogLine> log_;
  std::vector<FaultSpan> faults_;
};

// "345 ms", "1.2 s", "35 us": as people say it.
std::string LengthInWords(Duration length);

}  // namespace gyre
