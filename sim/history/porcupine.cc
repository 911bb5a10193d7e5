#include "sim/history/porcupine.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/history/lines.h"

namespace gyre {
namespace {

// Finds a field case-insensitively, as Go does. Returns null if it is missing.
const Json& GoMember(const Json& object, const char* name) {
  static const Json kMissing{};
  if (!object.is_object()) return kMissing;
  for (const auto& [each, value] : object.AsObject()) {
    if (absl::EqualsIgnoreCase(each, name)) return value;
  }
  return kMissing;
}

bool IsGoZero(const Json& json) {
  if (json.is_object()) return json.AsObject().empty();
  if (json.is_array()) return json.AsArray().empty();
  if (json.is_string()) return json.AsString().empty();
  return json.is_null() || json == Json(0) || json == Json(false);
}

// Versions of etcd differ in which zero values they leave out.
void DropGoZeros(Json& json) {
  if (json.is_array()) {
    for (Json& item : json.AsArray()) DropGoZeros(item);
  } else if (json.is_object()) {
    for (auto& [name, value] : json.AsObject()) DropGoZeros(value);
    std::erase_if(json.AsObject(), [](const Json::Member& member) { return IsGoZero(member.second); });
  }
}

void FillEtcdRecord(const Json& input, const Json& output, Json* record) {
  Json value = Json::ObjectOf({{"request", input}, {"response", output}});
  DropGoZeros(value);
  record->Set("f", "etcd");
  record->Set("value", std::move(value));
  record->Set("error", GoMember(output, "Err").is_null() ? GoMember(output, "Error") : GoMember(output, "Err"));
}

absl::Status FillKeyValueRecord(const Json& input, const Json& output, Json* record) {
  constexpr const char* kNumbered[] = {"get", "put", "append"};
  Json f = GoMember(input, "Op");
  if (f.is_int() && f.AsInt() >= 0 && f.AsInt() < 3 && !GoMember(input, "Key").is_null()) f = kNumbered[f.AsInt()];
  bool is_known = f.is_string();
  for (const Json* part : {&input, &output}) {
    if (!part->is_object()) continue;
    for (const auto& [name, value] : part->AsObject()) {
      is_known = is_known && (IsGoZero(value) || absl::EqualsIgnoreCase(name, "Op") ||
                              absl::EqualsIgnoreCase(name, "Key") || absl::EqualsIgnoreCase(name, "Value"));
    }
  }
  if (!is_known) {
    return absl::InvalidArgumentError(Concat(
        "the input ", Beginning(input.Dump()), " and output ", Beginning(output.Dump()), " do not match a model ",
        R"(that gyre knows, such as {"Op": "put", "Key": "a", "Value": "1"} and {"Value": ""})",
        IsGoZero(input) ? "; Go writes only fields whose names begin with a capital" : ""));
  }
  const bool reads = absl::EqualsIgnoreCase(f.AsString(), "get") || absl::EqualsIgnoreCase(f.AsString(), "read");
  record->Set("f", std::move(f));
  record->Set("key", GoMember(input, "Key"));
  record->Set("value", !reads ? GoMember(input, "Value") : output.is_object() ? GoMember(output, "Value") : output);
  return absl::OkStatus();
}

}  // namespace

bool IsPorcupineOperation(const Json& record) {
  return GoMember(record, "Input").is_object() && !GoMember(record, "Call").is_null();
}

absl::StatusOr<Json> FromPorcupine(const Json& operation) {
  CHECK(IsPorcupineOperation(operation));
  const Json& input = GoMember(operation, "Input");
  const Json& output = GoMember(operation, "Output");
  Json record = Json::ObjectOf({{"process", GoMember(operation, "ClientId")}, {"start", GoMember(operation, "Call")}});
  // An operation that never returned has -1 or the maximum integer, which jq rounds up.
  const Json& end = GoMember(operation, "Return");
  const bool never = end == Json(-1) || (end.is_number() && Json::Compare(end, Json(INT64_MAX)) >= 0);
  if (!never) record.Set("end", end);
  if (GoMember(input, "Type").is_string() && GoMember(input, "Key").is_null()) {
    FillEtcdRecord(input, output, &record);
  } else if (const absl::Status status = FillKeyValueRecord(input, output, &record); !status.ok()) {
    return status;
  }
  return record;
}

}  // namespace gyre
