// SavedFailure: what a seed file knows about its failure, so that a replay can look for it in a changed program.
// Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/json.h"
#include "sim/base/time.h"
#include "tools/run/failure.h"

namespace gyre {

// An event of the failing run that only one node showed, and that the next fault or operation came after.
struct Cue {
  enum class Kind : uint8_t { kSends, kReplies, kLogs };
  Duration at;  // after the main phase began; 0 for an event of the setup, which only shows the role of its node
  std::string node;
  Kind kind = Kind::kSends;
  std::string text;  // the type of the message, or the plain words of the log line
};
// A seed file has only the checksum of a log line, which may quote a private value.
inline bool IsEventOf(const Cue& cue, const Cue& event) {
  return cue.kind == event.kind && cue.text == (cue.text.starts_with('#') ? ShortChecksumOf(event.text) : event.text);
}

// A message that the failure needs to be lost, late or duplicated. Unlike an override's key, this survives a change of
// the message's content.
struct AimedMessage {
  std::string from;
  std::string to;
  std::string type;
  uint64_t step = 0;    // the number of different times with a fault or an operation, up to the message
  uint64_t number = 0;  // among the messages with that sender, receiver and type since the last of those times, from 1
  std::string decision;
  int64_t value = 0;
};

// The search that confirmed a fix. Later replays only watch for the bug's return, which takes fewer runs.
struct FixProof {
  uint64_t variants = 0;
  uint64_t fresh_seeds = 0;
  bool is_weak = false;
};

struct SavedFailure {
  Failure identity;
  uint64_t variants = 0;               // that were run on the failing program, numbered from 1
  std::vector<uint64_t> failing = {};  // those that had the failure
  std::vector<Cue> cues = {};          // by time
  std::vector<AimedMessage> messages = {};
  std::optional<FixProof> fixed = {};
};

Json ToJson(const SavedFailure& failure);
// Returns nullopt if a field is missing or invalid.
std::optional<SavedFailure> SavedFailureFromJson(const Json& json);

}  // namespace gyre
