// Finds what the faults and operations of a failing run were aimed at. One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "tools/run/run.h"
#include "tools/store/saved_failure.h"

namespace gyre {

// Reports what the nodes send and log during a run. Events before the main phase have the time 0.
class NodeWatch {
 public:
  // All are borrowed. The watch must outlive the run. `steps` are as from StepTimesOf, and may grow.
  void Listen(const RunConfig* config, const std::vector<Duration>* steps, RunSurroundings* surroundings);

  std::function<void(const Cue& event)> on_event;
  // Called before the network decides about the message. `decision` and `value` are not set.
  std::function<void(const AimedMessage& message)> on_message;

 private:
  std::optional<Instant> main_start_;
  Instant now_;
  uint64_t step_ = 0;
  std::map<std::tuple<std::string, std::string, std::string>, uint64_t> sent_;  // since that step, by link and type
};

// The times of the faults, and of the operations if the script is short. Ascending, each once.
std::vector<Duration> StepTimesOf(const RunConfig& config);

class CueRecorder {
 public:
  // Both are borrowed. The recorder must outlive the run.
  CueRecorder(const RunConfig* config, RunSurroundings* surroundings);
  // Sets the cues and the messages.
  void Finish(SavedFailure* failure);

 private:
  struct FirstEvent {
    Cue cue;
    bool is_shared = false;  // another node showed it too
  };
  void EndSetup();
  void EndWindow();

  const RunConfig& config_;
  const std::vector<Duration> steps_;
  NodeWatch watch_;
  bool has_begun_ = false;  // the main phase
  size_t next_step_ = 0;
  std::map<std::pair<Cue::Kind, std::string>, FirstEvent> window_;  // the events since the last step
  std::vector<Cue> cues_;
  std::optional<AimedMessage> sending_;
  std::vector<AimedMessage> messages_;
};

}  // namespace gyre
