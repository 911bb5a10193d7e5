#include "checkers/serial/options.h"

#include <algorithm>
#include <cmath>

#include "checkers/witness.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

absl::Status BadSerialOption(const std::string& name, std::string_view expected, const Json& value) {
  return absl::InvalidArgumentError(
      Concat("The workload's checker option \"", name, "\" must be ", expected, ", but is ", Quoted(value), "."));
}

absl::Status ReadSerialOption(const std::string& name, const Json& value, SerialOptions* options) {
  if (name == "wait") {
    const bool is_time = value.is_int() || value.kind() == Json::Kind::kDouble;
    if (!is_time || value.AsDouble() < 0 || value.AsDouble() > 3600)
      return BadSerialOption(name, "a number of seconds from 0 to 3600", value);
    options->wait = Milliseconds(std::llround(value.AsDouble() * 1000));
    return absl::OkStatus();
  }
  const Json::Array items = value.is_array() ? value.AsArray() : Json::Array{value};
  if (name == "observe") {
    for (const Json& op : items) options->observe.push_back(op.is_string() ? Json::ObjectOf({{"f", op}}) : op);
    return absl::OkStatus();
  }
  for (const auto& [known, list] :
       {std::pair("exempt", &options->exempt), {"ignore", &options->ignore}, {"prefix-only", &options->prefix_only}}) {
    if (name != known) continue;
    if (!std::ranges::all_of(items, &Json::is_string)) return BadSerialOption(name, "a list of names", value);
    for (const Json& item : items) list->push_back(item.AsString());
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(Concat("The workload's checker serial has no option ", Quoted(Json(name)),
                                           ". It has: exempt ignore observe prefix-only wait."));
}

}  // namespace

absl::StatusOr<SerialOptions> ReadSerialOptions(const Json& json) {
  SerialOptions options;
  for (const auto& [name, value] : json.AsObject()) {
    if (absl::Status status = ReadSerialOption(name, value, &options); !status.ok()) return status;
  }
  if (!options.observe.empty()) return options;
  return absl::InvalidArgumentError(
      "The checker serial needs the operations that read a key's state. "
      R"(Name them in the workload's checker options, such as {"observe": ["read"]}.)");
}

}  // namespace gyre
