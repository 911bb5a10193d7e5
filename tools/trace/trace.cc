#include "tools/trace/trace.h"

#include <sys/stat.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "sim/base/concat.h"
#include "tools/trace/linker.h"

namespace gyre {
namespace {

constexpr uint64_t kSampledRecords = 4096;    // records, from which the number of messages is estimated
constexpr uint64_t kMaxReserved = 4'000'000;  // messages
constexpr size_t kMaxEvents = 20'000;
constexpr size_t kTextBytes = 2'000;
constexpr uint64_t kProgressInterval = 4'096;  // records
constexpr uint64_t kMaxSkipped = 16'384;       // bytes; beyond that, a seek is cheaper than reading on

void AddEvent(const RawEvent& raw, const JournalRecord& record, Trace* trace) {
  // The page shades windows by faults and phases, so all of those are kept.
  const bool is_needed = raw.kind == TraceEvent::Kind::kFault || raw.kind == TraceEvent::Kind::kPhase;
  if (!is_needed && trace->events.size() >= kMaxEvents) {
    ++trace->events_left_out;
    return;
  }
  const std::string_view text = record.text.substr(0, kTextBytes);
  trace->events.push_back({.kind = raw.kind,
                           .time = raw.time,
                           .node = raw.node,
                           .peer = raw.peer,
                           .message = raw.message,
                           .text = std::string(text),
                           .facts = std::string(record.facts),
                           .position = raw.position});
  if (raw.kind == TraceEvent::Kind::kPhase && text == "main") trace->main_start = raw.time;
}

}  // namespace

absl::StatusOr<std::unique_ptr<Trace>> ReadTrace(const std::string& path, TraceProgress* progress) {
  const absl::StatusOr<std::unique_ptr<JournalReader>> reader = JournalReader::Open(path);
  if (!reader.ok()) return reader.status();
  TraceProgress unwatched;
  if (progress == nullptr) progress = &unwatched;
  struct stat status{};
  if (stat(path.c_str(), &status) == 0) progress->all = static_cast<uint64_t>(std::max<off_t>(status.st_size, 1));
  auto trace = std::make_unique<Trace>();
  trace->path = path;
  Linker linker(trace.get());
  JournalRecord record;
  RawEvent raw;
  while (!progress->cancelled) {
    raw.position = (*reader)->position();
    const absl::StatusOr<bool> more = (*reader)->Next(&record);
    if (!more.ok()) trace->damage = ToStd(more.status().message());
    if (!more.ok() || !*more) break;
    trace->end = std::max(trace->end, record.time.ns());
    if (record.kind == JournalRecord::Kind::kEndpoint) {
      trace->SetEndpoint(record.node.value(), {std::string(record.text.substr(0, kTextBytes)), record.role});
    } else if (ToRawEvent(record, &raw) && linker.Add(raw) == kNoMessageNumber && !raw.is_transfer()) {
      AddEvent(raw, record, trace.get());
    }
    if (++trace->records == kSampledRecords) {
      // Growing step by step would copy each message several times.
      const uint64_t expected = trace->messages.size() * (progress->all / raw.position + 1);
      trace->messages.reserve(std::min(expected, kMaxReserved));
    }
    if (trace->records % kProgressInterval == 0) progress->done = raw.position;
  }
  linker.Finish();
  return trace;
}

size_t Trace::FirstUnderWay(int64_t from) const {
  // The blocks' latest ends never decrease.
  const auto block = std::lower_bound(latest_ends.begin(), latest_ends.end(), from);
  size_t at = static_cast<size_t>(block - latest_ends.begin()) * kBlock;
  while (at < messages.size() && messages[at].ended < from) ++at;
  return at;
}

size_t Trace::FirstSent(int64_t time) const {
  const auto at = std::lower_bound(messages.begin(), messages.end(), time,
                                   [](const TraceMessage& message, int64_t t) { return message.sent < t; });
  return static_cast<size_t>(at - messages.begin());
}

uint32_t Trace::EndpointOf(std::string_view name) const {
  const auto found = std::find_if(endpoints.begin(), endpoints.end(),
                                  [&](const TraceEndpoint& endpoint) { return endpoint.name == name; });
  return found == endpoints.end() ? kNoEndpoint : static_cast<uint32_t>(found - endpoints.begin());
}

absl::StatusOr<std::string> Trace::Body(size_t message) const {
  BodyReader reader(*this);
  const absl::StatusOr<std::string_view> body = reader.Read(message);
  if (!body.ok()) return body.status();
  return std::string(*body);
}

absl::StatusOr<std::string_view> BodyReader::Read(size_t message) {
  if (reader_ == nullptr) {
    absl::StatusOr<std::unique_ptr<JournalReader>> opened = JournalReader::Open(trace_.path);
    if (!opened.ok()) return opened.status();
    reader_ = *std::move(opened);
  }
  const TraceMessage& wanted = trace_.messages[message];
  if (wanted.position < reader_->position() || wanted.position > reader_->position() + kMaxSkipped) {
    if (absl::Status status = reader_->Seek(wanted.position, Instant()); !status.ok()) return status;
  }
  JournalRecord record;
  absl::StatusOr<bool> more = true;
  while (more.ok() && *more && reader_->position() <= wanted.position) more = reader_->Next(&record);
  if (!more.ok()) return more.status();
  if (!*more || record.message.value() != wanted.id) {
    return absl::DataLossError(Concat("journal ", trace_.path, " has changed since it was indexed"));
  }
  return record.text;
}

}  // namespace gyre
