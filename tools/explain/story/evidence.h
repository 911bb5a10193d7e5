// Evidence: a run as its stories are told from it: what clients did, in words; which messages that took; what the
// nemesis did, and what the nodes logged. Built once, then only read: any thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/concat.h"
#include "sim/history/op.h"
#include "sim/host/tracee/code_event.h"
#include "tools/run/config.h"
#include "tools/trace/call_graph.h"
#include "tools/trace/command_requests.h"
#include "tools/trace/faults.h"
#include "tools/trace/node_log.h"
#include "tools/trace/operation.h"
#include "tools/trace/trace.h"

namespace gyre {

class Evidence {
 public:
  // All but the directory is borrowed. Without an trace or a directory, what the journal and the logs tell is left out.
  Evidence(const RunConfig& config, const History& history, const Trace* trace, const std::string& directory,
           CallGraph calls = {}, std::vector<CodeEvent> code = {});

  const RunConfig& config() const { return config_; }
  const History& history() const { return history_; }
  const CheckOptions& options() const { return options_; }
  const Trace* trace() const { return trace_; }  // nullptr: there is none
  const std::vector<LogLine>& log() const { return log_; }
  const std::vector<FaultSpan>& faults() const { return faults_; }
  const CallGraph& calls() const { return calls_; }
  const std::vector<CodeEvent>& code() const { return code_; }
  // The line of a Node.js application that has the statement of `call`, or "" (statement_source.h).
  std::string ScriptLineOf(const ServiceCall& call) const;

  // As Trace::Body, but a packet with credentials has no bytes. REQUIRES: there is a trace.
  std::string BodyOf(uint32_t message) const;
  // The request or the response that a packet is part of, if it was decoded.
  std::optional<std::string> DecodedTextOf(uint32_t packet) const;
  // Whether gyre itself sent or received the message, to run an operation of a workload program.
  bool IsInternal(uint32_t message) const;
  // Whether the line only repeats a message or a request that its node had just sent or received.
  bool RepeatsMessage(const LogLine& line) const;

  // The operation that has an entry at `position`. REQUIRES: it is a client's.
  Operation OperationAt(size_t position) const { return gyre::OperationAt(history_, position, options_); }
  // What the client did, without saying who: "writes 4 to key 1".
  std::string Does(const Operation& operation) const;
  // "Client c7 writes 4 to key 1 at n3, and gets no answer."; "test runs first_fill.sh, which ends with status 1."
  std::string Tell(const Operation& operation) const { return Tell(operation, Does(operation)); }
  // The same of one that did what `does` says.
  std::string Tell(const Operation& operation, const std::string& does) const;
  // The messages that followed from the operation's request until it was answered, or until then; by time of sending.
  std::vector<uint32_t> MessagesOf(const Operation& operation) const { return MessagesOf(operation, operation.to); }
  std::vector<uint32_t> MessagesOf(const Operation& operation, Instant until) const;
  // What a test command asked other nodes, in order; nothing without an trace. REQUIRES: it is one.
  std::vector<CommandRequest> RequestsOf(const Operation& command) const;
  // The nodes that took one of them.
  std::vector<uint32_t> NodesReachedBy(const Operation& operation) const;

 private:
  bool HasCredentials(uint32_t packet) const;

  const RunConfig& config_;
  const History& history_;
  const Trace* trace_;
  const CheckOptions options_;
  const CallGraph calls_;
  const std::vector<CodeEvent> code_;
  const std::map<std::string, std::string> script_lines_;  // by statement
  std::vector<LogLine> log_;
  std::vector<FaultSpan> faults_;
};

// "partition: n1 n2 cannot receive from n3"
std::string InWords(const FaultSpan& span);

// "345 ms", "1.2 s", "35 us": as people say it.
std::string LengthInWords(Duration length);

}  // namespace gyre
