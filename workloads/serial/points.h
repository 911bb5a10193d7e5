// SendPoint: a message that an operation causes, named so that the next run of the operation finds it again. Plain
// values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/base/rng.h"
#include "sim/net/transit_hooks.h"

namespace gyre {

struct SendPoint {
  // The link, the first words of the message, and the number of such messages so far. A plain count would shift with
  // each new connection and each heartbeat.
  std::string name;
  std::string src;
  std::string dest;
  enum class Effect : uint8_t { kWrite, kUnknown, kRead };
  Effect effect = Effect::kUnknown;  // a guess, which only orders the points
  bool can_hold = false;             // the server has begun the operation, and has not responded
};

// Names the sends from one invocation on.
class PointNamer {
 public:
  // `is_in_flight` says whether the operation still is.
  SendPoint Next(const DataSend& send, bool is_in_flight);

 private:
  std::map<std::string, uint64_t> counts_;
  bool has_request_ = false;
  bool has_response_ = false;
};

// At most `count` points. Most races and partial operations show just before a write, so writes get all places but
// one. The first write comes first.
std::vector<SendPoint> ChoosePoints(std::vector<SendPoint> points, size_t count, Draw& draw);

}  // namespace gyre
