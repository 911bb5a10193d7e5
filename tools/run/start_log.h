// StartLog: the calls that the nodes of a run got until their snapshot, with the results. Another run replays the log
// in place of its nodes. If that run makes the same calls, its nodes would be in the saved state, so no code has to
// know which options affect a start.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/host/host.h"
#include "sim/nodes/node.h"

namespace gyre {

class StartLog {
 public:
  // A decision that a node asked for during a call, such as the next thread.
  struct Question {
    std::string kind;
    uint64_t key = 0;
    Instant now;
    int64_t otherwise = 0;
    int64_t value = 0;
    std::optional<uint64_t> first_bits = {};  // of its draw; nullopt: it was overridden
  };
  struct Entry {
    uint64_t request = 0;  // a hash of the node, the method and the arguments
    std::vector<Question> questions = {};
    StepResult result = {};
    NodeProgress progress = {};
  };

  // A node that passes its calls to `node` through this log. Borrows both.
  std::unique_ptr<Node> Wrap(Node* node, uint32_t index);

  // Returns `choose` with its questions added to the log.
  Chooser Record(Chooser choose);
  // From now on no call reaches a node. A call that differs from the log ends the simulation as stuck.
  void Replay(Chooser choose);
  void PassThrough() { mode_ = Mode::kPassThrough; }
  // Whether the log has all calls so far, and while replaying no others.
  bool is_complete() const { return !is_broken_ && (mode_ == Mode::kRecord || next_ == entries_.size()); }

  std::function<void()> after_step;  // optional; called while passing through

 private:
  class LoggedNode;
  enum class Mode : uint8_t { kPassThrough, kRecord, kReplay };

  Entry Handle(const Key& request, absl::FunctionRef<void(Entry*)> call);
  bool HasSameAnswer(const Question& question) const;

  Mode mode_ = Mode::kPassThrough;
  bool is_broken_ = false;
  std::vector<Entry> entries_;
  size_t bytes_ = 0;  // roughly, of the entries
  size_t next_ = 0;
  Chooser choose_;  // of the replaying run
};

}  // namespace gyre
