#include "tools/trace/traffic_gap.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/json.h"

namespace gyre {
namespace {

struct GapRow {
  std::string_view name;
  GapWords words;
};

// In the order of WireGap, from kBinary on.
constexpr GapRow kGapRows[] = {
    {"binary", {"a binary value shows only as its size", "Send text in this test"}},
    {"cut", {"a stored text was cut after 8 KiB", "Give --properties to gyre test or gyre sweep"}},
    {"skipped", {"gyre does not decode a part of the protocol, such as COPY or replication", ""}},
    {"undecoded", {"gyre could not decode a connection to its end, as after an upgrade to WebSocket", ""}},
    {"too-much", {"the traffic exceeds the limits of decoding", "Lower --time-limit or --rate"}},
    {"compressed", {"the traffic is compressed", "Turn compression off in this test"}},
    {"encrypted", {"the traffic is encrypted", "Turn TLS off in this test"}},
    {"unknown-protocol", {"the protocol is not HTTP, gRPC, MySQL, PostgreSQL or Redis", ""}},
    {"udp", {"gyre does not decode UDP", ""}}};
static_assert(std::size(kGapRows) == static_cast<size_t>(WireGap::kDatagram));

const GapRow& RowOfGap(WireGap reason) { return kGapRows[static_cast<size_t>(reason) - 1]; }

}  // namespace

GapWords WordsOfGap(WireGap reason) { return RowOfGap(reason).words; }

absl::Status WriteTrafficGaps(const std::string& path, const TrafficGaps& gaps, const Trace& trace) {
  Json::Array list;
  for (const TrafficGap& gap : gaps) {
    list.push_back(Json::ObjectOf({{"from", trace.endpoints[gap.client].name},
                                   {"to", trace.endpoints[gap.server].name},
                                   {"port", gap.port},
                                   {"reason", RowOfGap(gap.reason).name}}));
  }
  return WriteFileAtomically(path, Json::ObjectOf({{"format", 1}, {"gaps", std::move(list)}}).Dump() + "\n");
}

absl::StatusOr<TrafficGaps> ReadTrafficGaps(const std::string& path, const Trace& trace) {
  const absl::StatusOr<std::string> text = ReadFile(path);
  if (!text.ok()) return text.status();
  const absl::Status damaged = absl::DataLossError(Concat(path, " is damaged or from a newer gyre; remove the file"));
  const Json json = ParseJson(*text).value_or(Json());
  const Json* list = json.Find("gaps");
  if (list == nullptr || !list->is_array() || json.Field("format") != Json(1)) return damaged;
  TrafficGaps gaps;
  for (const Json& each : list->AsArray()) {
    const auto* const row = std::ranges::find(kGapRows, std::string_view(each.StringField("reason")), &GapRow::name);
    const uint32_t client = trace.EndpointOf(each.StringField("from"));
    const uint32_t server = trace.EndpointOf(each.StringField("to"));
    if (row == std::end(kGapRows) || client == kNoEndpoint || server == kNoEndpoint || !each.Field("port").is_int())
      return damaged;
    gaps.insert({static_cast<WireGap>(row - kGapRows + 1), client, server, each.Field("port").AsInt()});
  }
  return gaps;
}

}  // namespace gyre
