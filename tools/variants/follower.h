// Follower: directs one run so that each fault and operation comes after its cue, and goes to the node that has the
// cue's part in this run. One thread.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/loop/director.h"
#include "tools/search/node_map.h"
#include "tools/variants/cues.h"
#include "tools/variants/variant.h"

namespace gyre {

class Follower : public Director {
 public:
  // Both are borrowed. The follower must outlive the run.
  Follower(const Variant* variant, RunSurroundings* surroundings);

  void Begin(Decisions* decisions) override;
  Orders Look(Duration next_event, Duration earliest) override;
  const ScriptFeed& feed() const override { return feed_; }

  // The same run as a plain configuration. REQUIRES: the run has ended.
  RunConfig Followed() const;

 private:
  void OnEvent(const Cue& event);
  void OnMessage(const AimedMessage& message);
  // Hands out all steps before the next cue.
  Orders Release(Duration earliest);
  Duration NextStepTime() const;

  const Variant& variant_;
  const RunConfig& config_;
  NodeMap map_;
  const std::vector<Duration> saved_steps_;
  std::vector<Duration> steps_;  // that were handed out, with their times in this run
  NodeWatch watch_;
  std::map<std::string, std::set<size_t>> role_cues_;  // that each node has shown during the setup
  Decisions* decisions_ = nullptr;                     // from the main phase on
  std::vector<Decision> forcing_;                      // for the message that is being sent
  std::vector<Decision> forced_;                       // with their keys
  ScriptFeed feed_;
  std::vector<Fault> faults_;  // that were handed out
  std::vector<ScriptedOp> waiting_;
  size_t next_op_ = 0;
  size_t next_cue_ = 0;
  bool has_begun_ = false;
  Duration shift_;     // of this run's times against the saved ones
  Duration deadline_;  // for the next cue
  std::optional<Duration> seen_;
};

}  // namespace gyre
