// Machine: the actions of faults on one node. Every method is pure virtual, so an implementation cannot drop a fault by
// omission, and a wrapper of a node has nothing to forward (node.h). One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/json.h"
#include "sim/base/time.h"
#include "sim/nodes/inspection.h"

namespace gyre {

struct Packet;

// How a fault ends a node.
struct Crash {
  bool loses_power = false;  // not only its programs end, but its machine: what was not synced may be gone
  // It ends in a step to come, before so many changes and syncs of files; 0: at once.
  uint64_t changes = 0;
  std::string site = {};  // only the changes at this crash site count; empty: all
};

// How often a node has reached each crash site. A site is a change or sync of a file together with the one before it:
// "write .db after fsync .log".
using CrashSites = std::map<std::string, uint64_t>;

// The faults of a node's disk (sim/faults/disk_faults.h).
enum class DiskFault : uint8_t { kNone, kFlippedBit, kFsyncError, kFull, kReadError, kSlow };

struct FileDamage {
  std::string path;        // as the node sees it; a relative path starts at its working directory
  uint64_t truncated = 0;  // bytes to remove from the end; 0: flip a bit instead
  uint64_t bit = 0;        // modulo the size of the file
};

// The disk accesses that a run's faults affect. The host tracks only these.
struct DiskUse {
  bool changes = false;  // they strike at changes and syncs of files, or take them back
  bool reads = false;    // they strike at reads of files
};

// Something that the node did wrong, or that the host could not allow.
struct NodeFinding {
  // A stable word for grouping: "output-limit", "partial-line", "refused-call", "limit-threads", ...
  std::string kind;
  // An object. Its member "what" names a sentence of tools/explain/words, and the others are what that is about: text,
  // numbers, times in nanoseconds (their names end in _ns), lists of lines, and facts within facts.
  Json facts;
  // A finding that makes the run invalid; others are only reported.
  bool invalidates = false;
};

// The contents of a node's private directories when it starts.
enum class Files : uint8_t {
  kEmpty,
  kKept,  // what its last incarnation left there
};

// How the incarnation that follows a graceful stop differs from the stopped one.
enum class Successor : uint8_t {
  kSame,
  kNewAddress,   // its name does not resolve until it starts, and nothing responds at the old address
  kUsedAddress,  // the same, but it takes an address that another node has left, if there is one
  kNewVersion,   // NodeSpec::upgrade
};

// A fault of one process of a node, other than the node's main program.
struct ProcessFault {
  enum class Action : uint8_t { kKill, kPause, kResume };  // kResume continues all that a fault has paused
  Action action = Action::kResume;
  std::string command = {};  // only processes with this name, as in /proc/PID/comm; empty: any
  uint64_t chance = 0;       // selects among the candidates; 0 is the oldest
};

class Machine {
 public:
  virtual ~Machine() = default;

  // From now on, the real-time clock is `ahead` of the node's own time, also in later incarnations. A thread that waits
  // for an instant of that clock notices the change in the next Step, which must follow at once.
  virtual void SetRealTime(Duration ahead) = 0;
  virtual Duration real_time_ahead() const = 0;
  // Makes the next Node::Kill a power failure. The node may have ended before. Its next start finds only the data that
  // was on disk, and the findings of Kill say what was lost.
  virtual void CutPower() = 0;
  // The node ends in a later step, if it gets that far. A crash without `changes` cancels that. REQUIRES: started.
  virtual void CrashAt(const Crash& crash) = 0;
  // The counts cover all incarnations. Returns nullptr if the run does not track file changes.
  virtual const CrashSites* crash_sites() const = 0;
  // Depending on its kind, the fault holds until the next one, or occurs once. `chance` chooses the damaged place.
  virtual std::vector<NodeFinding> SetDiskFault(DiskFault fault, uint64_t chance) = 0;
  // Returns the facts of the damage, or nullopt if the node has no such file or the file is empty.
  virtual std::optional<Json> DamageFile(const FileDamage& damage) = 0;
  // Asks the node to shut down in its next Step. Returns the grace period. REQUIRES: started, alive.
  virtual Duration Terminate() = 0;
  // Takes effect in the next Step, whose findings name the process. REQUIRES: started, alive.
  virtual void SignalProcess(ProcessFault fault) = 0;
  // Whether SignalProcess would find a process. REQUIRES: started, alive.
  virtual bool HasChildProcess() const { return true; }
  // Prepares the next incarnation. Returns false if that incarnation cannot differ in this way. REQUIRES: ended.
  virtual bool Replace(Successor successor) = 0;
  // From now on, other nodes need this time to resolve the node's name. 0 restores the usual time.
  virtual void DelayLookups(Duration time) = 0;
  // Responds to the oldest unanswered fault request. An empty text means success.
  virtual void AnswerFaultRequest(std::string error) = 0;
  // For each open TCP connection, a reset as the peer would send it.
  virtual std::vector<Packet> ResetsOfPeers() const = 0;
  // Only reads the node, unless `is_last`. Then a JVM runs to print its threads, and the node can only be killed.
  virtual Inspection Inspect(bool is_last) = 0;
  // Until the next call or the end of the incarnation, each clock read takes so much longer, in whole microseconds.
  virtual void DelayClockReads(Duration time) = 0;
};

}  // namespace gyre
