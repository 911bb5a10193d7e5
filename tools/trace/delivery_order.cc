#include "tools/trace/delivery_order.h"

#include "absl/container/flat_hash_map.h"
#include "tools/trace/record_reader.h"

namespace gyre {
namespace {

constexpr uint32_t kMaxReorderDistance = 2'000;  // messages

bool AreReordered(const TraceMessage& first, const TraceMessage& second) {
  return first.from == second.from && first.to == second.to && !first.is_packet && !second.is_packet &&
         first.fate == Fate::kTaken && second.fate == Fate::kTaken && first.end_position > second.end_position;
}

}  // namespace

uint32_t MessageOvertakenBy(const Trace& trace, uint32_t number) {
  for (uint32_t i = number; i-- > 0 && number - i < kMaxReorderDistance;) {
    if (AreReordered(trace.messages[i], trace.messages[number])) return i;
  }
  return kNoMessageNumber;
}

uint32_t MessageThatOvertook(const Trace& trace, uint32_t number) {
  const size_t end = trace.FirstSent(trace.messages[number].ended + 1);
  for (uint32_t i = number + 1; i < end && i - number < kMaxReorderDistance; ++i) {
    if (AreReordered(trace.messages[number], trace.messages[i])) return i;
  }
  return kNoMessageNumber;
}

std::map<uint32_t, int64_t> SecondDeliveries(const Trace& trace) {
  absl::flat_hash_map<uint64_t, int> deliveries;  // by ID; looked up only
  std::map<uint64_t, int64_t> by_id;
  absl::StatusOr<RecordReader> reader = RecordReader::Open(trace.path);
  for (JournalRecord record; reader.ok() && reader->Next(&record).value_or(false);) {
    const uint64_t id = record.message.value();
    if (record.kind == JournalRecord::Kind::kReceive && ++deliveries[id] == 2) by_id[id] = record.time.ns();
  }
  std::map<uint32_t, int64_t> times;
  for (uint32_t i = 0; i < trace.messages.size(); ++i) {
    if (const auto found = by_id.find(trace.messages[i].id); found != by_id.end()) times[i] = found->second;
  }
  return times;
}

}  // namespace gyre
