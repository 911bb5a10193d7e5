// Generators: what the clients do when, in virtual time, as combinators over small state machines, after
// Jepsen's generator/pure.clj. A generator is asked for its next operation with what is known now and told
// of every event; it never blocks and never calls back. Randomness is keyed by (path, index): `path` names
// the generator's place in the tree, so that one operation more or less elsewhere shifts nothing here.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "sim/base/json.h"
#include "sim/base/rng.h"
#include "sim/base/time.h"
#include "sim/history/op.h"

namespace gyre {

// What a generator may know when asked. Threads 0..concurrency-1 are clients.
struct GeneratorContext {
  uint64_t seed = 0;
  Instant now;
  uint32_t concurrency = 0;           // client threads
  uint32_t steady = 0;                // the first threads; the others are for surges
  uint32_t nodes = 0;
  std::vector<int32_t> free_threads;  // in the order in which they should be tried (round robin)
  std::vector<int32_t> all_threads;   // the threads this generator may use, ascending
  std::vector<ProcessId> process_of;  // by client thread
  bool is_probing = false;            // in the recovery check, where each thread should try each kind of operation
  std::optional<Instant> surge_since = {};
  // Slow periods (SimulationConfig::pace_changes) do not count against time limits.
  bool may_slow_down = false;
  bool is_slow = false;
  Duration slow_time = {};  // until now

  Instant Extended(Instant deadline) const { return is_slow ? Instant::Max() : deadline + slow_time; }
};

inline uint64_t KeyOfOperation(std::string_view path, uint64_t index) { return Key(path).Add(index).hash(); }

// The kinds of the decisions about an operation, which share its key (docs/reference/file-formats.md).
inline constexpr char kOperationKind[] = "operation";
inline constexpr char kClientKind[] = "client";

// An operation to invoke at `time` (>= now; the simulation waits until then) on `thread`, a free one.
struct Emit {
  Instant time;
  int32_t thread = 0;
  Atom f;
  Json value;
  bool final = false;
  std::string path;    // of the leaf that made it, and
  uint64_t index = 0;  // its index there: the operation's key
  // If set, it replaces `f` and `value` at the moment of the invocation. It is never called for a removed operation.
  std::function<std::pair<Atom, Json>()> deferred = nullptr;
  bool is_required = false;  // it belongs to an earlier operation, so no override removes or moves it
  Duration patience = {};    // its client waits at least this long for a response
};
// Nothing now; ask again after the next event, or at `until` at the latest.
struct Pending {
  Instant until = Instant::Max();
};
struct Exhausted {};
using Generated = std::variant<Emit, Pending, Exhausted>;

class Generator {
 public:
  virtual ~Generator() = default;
  // The next operation. Asking does not consume: the same context gives the same answer until Taken or Update.
  virtual Generated Next(const GeneratorContext& context) = 0;
  // The Emit that the last Next returned was taken; the generator moves on. An operation that an override has
  // removed is taken too, and never invoked.
  virtual void Taken(const GeneratorContext& context, const Emit& emit) = 0;
  // An invocation or a completion happened on `thread`, be it of this generator's operation or another's. For
  // those that follow what the clients saw; most need not.
  virtual void Update(const GeneratorContext& context, const Op& op, int32_t thread);
  // A script (script.h) has taken this operation instead of the generator's next one. The recovery check continues
  // with the generator, which must not repeat the script's unique values. `emit.index` is at least the index that the
  // operation had when it was generated.
  virtual void OnScripted(const GeneratorContext& /*context*/, const Emit& /*emit*/) {}
  // A fresh copy with another path, for each-thread.
  virtual std::unique_ptr<Generator> Clone(std::string path) const = 0;
};
using GeneratorPtr = std::unique_ptr<Generator>;

// f and value of the index-th operation of a leaf; `draw` is the operation's own randomness.
using OpMaker = std::function<std::pair<Atom, Json>(uint64_t index, const GeneratorContext& context, Draw& draw)>;

// Operations from `maker` for ever, or `limit` of them, at once, on the first free thread.
GeneratorPtr Repeat(std::string path, OpMaker maker, uint64_t limit = UINT64_MAX, bool final = false);
// Gaps between successive operations uniform in [0, 2 * mean); the first at once; late ones re-anchor at now.
// With `has_groups`, half of the operations go to the node of the previous one, at the same instant. The rate stays.
GeneratorPtr Stagger(std::string path, Duration mean, GeneratorPtr inner, bool has_groups = false);
// One of `parts`, picked uniformly anew after each operation taken; exhausted parts are left out.
GeneratorPtr Mix(std::string path, std::vector<GeneratorPtr> parts);
// An own copy of `inner` for each thread, with the path "<path>/<thread>"; of several with something to do at
// the same time, one by keyed randomness.
GeneratorPtr EachThread(std::string path, GeneratorPtr inner);
// The soonest of several; ties by keyed randomness, all alike.
GeneratorPtr Any(std::string path, std::vector<GeneratorPtr> parts);
// Ends `inner` at its first operation's time + limit, plus the slow periods.
GeneratorPtr TimeLimit(Duration limit, GeneratorPtr inner);
// One after the other, each only when all threads are idle.
GeneratorPtr Phases(std::vector<GeneratorPtr> parts);
// Nothing for a while, then exhausted.
GeneratorPtr Sleep(Duration duration);

}  // namespace gyre
