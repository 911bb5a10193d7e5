#include "tools/debug/spare_replays.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "sim/base/file.h"

namespace gyre::debug {
namespace {

// A spare waits this many segments before the position. Reverse steps rarely look further back.
constexpr uint64_t kLeadSegments = 512;
// One reverse-next needs about three replays for each function call in its line.
constexpr int64_t kMaxSpares = 8;
constexpr int64_t kMinReplayBytes = 32 << 20;

int64_t AvailableBytes() {
  constexpr std::string_view kField = "MemAvailable:";
  const std::string text = ReadFile("/proc/meminfo").value_or("");
  const size_t at = text.find(kField);
  return at == std::string::npos ? 0 : std::strtoll(text.c_str() + at + kField.size(), nullptr, 10) * 1024;
}

}  // namespace

SpareReplays::SpareReplays(const RunConfig* config, std::string digest)
    : config_(*config), digest_(std::move(digest)), available_bytes_(AvailableBytes()) {}

std::unique_ptr<ReplayProcess> SpareReplays::TakeBefore(uint64_t segment, const Waiter& wait) {
  const auto found = std::ranges::find_if(spares_, [&](const Spare& spare) { return spare.segment < segment; });
  if (found == spares_.end()) return ReplayProcess::Start(config_, digest_);
  std::unique_ptr<ReplayProcess> replay = std::move(found->replay);
  spares_.erase(found);
  const std::optional<Reply> reply = replay->Await(wait);
  if (!reply.has_value()) return nullptr;
  const bool has_arrived = !reply->is_lost && reply->stop.reason == Stop::Reason::kArrived;
  return has_arrived ? std::move(replay) : ReplayProcess::Start(config_, digest_);
}

void SpareReplays::Refill(uint64_t segment) {
  if (spares_.empty()) replay_bytes_ = std::max({replay_bytes_, kMinReplayBytes, available_bytes_ - AvailableBytes()});
  std::erase_if(spares_, [&](const Spare& spare) { return spare.segment >= segment; });
  // Together they may use a quarter of the free memory.
  const int64_t count = std::min(kMaxSpares, available_bytes_ / 4 / replay_bytes_);
  while (segment > 2 * kLeadSegments && std::ssize(spares_) < count) {
    spares_.push_back({ReplayProcess::Start(config_, digest_), segment - kLeadSegments});
    spares_.back().replay->Send({.kind = Request::Kind::kGo, .target = Position::EndOf(spares_.back().segment)});
  }
}

}  // namespace gyre::debug
