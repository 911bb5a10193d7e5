// GdbStub: answers gdb from a Timeline. gdb sees one program at a time, as a single process. Its threads are those of
// every process that runs the program, in any node. Those processes have the same addresses, so one set of symbols and
// breakpoints serves all. To show another moment or program, gdb reconnects. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/debug/gdb_connection.h"
#include "tools/debug/monitor.h"
#include "tools/debug/symbol_files.h"
#include "tools/debug/timeline.h"

namespace gyre::debug {

class GdbStub {
 public:
  // `config` and `map` are borrowed. `digest` is the recorded one. Binaries are copied below `directory`.
  GdbStub(const RunConfig* config, const RunMap* map, std::string digest, std::string directory);

  // Goes to the failure, and returns a sentence that says where that is.
  absl::StatusOr<std::string> Start();
  // The program whose symbols gdb must load.
  const std::string& executable() const { return executable_; }

  // Serves one connection. Returns false if gdb has ended the session, and true if it may reconnect.
  // `after_monitor` is called after each monitor command, with whether gdb must reconnect.
  bool Serve(GdbConnection* connection, const std::function<void(bool has_moved)>& after_monitor);

 private:
  std::string Answer(std::string_view packet);
  std::string Query(std::string_view packet);
  std::string Transfer(std::string_view request);
  std::string RunMonitor(const std::string& command);
  std::string ReadMemory(std::string_view arguments);
  std::string FindThreadLocal(std::string_view arguments);
  std::string ChangePoint(bool inserts, std::string_view arguments);
  std::string InsertBreakpoint(uint64_t address);
  std::string Continue(std::string_view actions);
  std::string Reverse(bool steps);
  std::string AfterMove(const absl::Status& status, std::string_view end_of_history);
  std::string StopReply(std::string_view reason = "");

  void Show(const ThreadId& thread);
  ProcessImage ReadImage();
  Conditions CurrentConditions();
  std::vector<ThreadInfo> ShownThreads();
  std::string ThreadList();
  std::string LibraryList();
  std::string NameOf(const ThreadId& thread);
  std::optional<ThreadId> ParseThread(std::string_view text) const;

  const RunMap& map_;
  GdbConnection* connection_ = nullptr;
  const std::function<void(bool)>* after_monitor_ = nullptr;
  Timeline timeline_;
  Monitor monitor_;
  SymbolFiles files_;

  ProcessImage image_;  // of the shown program
  std::string executable_;
  std::vector<ThreadId> threads_;  // by gdb's id, less one
  ThreadId stopped_;
  ThreadId selected_;                // for registers and memory
  std::optional<ThreadId> resumed_;  // for reverse steps
  std::string transferred_;          // the object that gdb is reading in pieces
  std::map<uint64_t, CodeRange> breakpoints_;
  std::optional<std::set<uint64_t>> loader_events_;  // gdb's own breakpoints; known from the first move on
  std::vector<Watchpoint> watchpoints_;
  std::vector<Watchpoint> last_watchpoints_;  // of the last move
};

}  // namespace gyre::debug
