#include "tools/explain/words/facts.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "checkers/witness.h"
#include "sim/base/concat.h"
#include "tools/base/time_words.h"

namespace gyre {

const Json* Facts::Find(std::string_view path) const {
  const Json* value = &witness_;
  while (value != nullptr && !path.empty()) {
    const std::string_view name = path.substr(0, path.find('.'));
    path.remove_prefix(std::min(name.size() + 1, path.size()));
    size_t place = 0;
    if (!value->is_array()) {
      value = value->Find(name);
    } else {
      const bool fits = absl::SimpleAtoi(ToAbsl(name), &place) && place < value->AsArray().size();
      value = fits ? &value->AsArray()[place] : nullptr;
    }
  }
  return value;
}

const Json& Facts::Get(std::string_view path) {
  static const Json* const nothing = new Json;
  const Json* value = Find(path);
  if (value == nullptr) complete_ = false;
  return value == nullptr ? *nothing : *value;
}

int64_t Facts::Number(std::string_view path) {
  const Json& value = Get(path);
  if (!value.is_int()) complete_ = false;
  return value.is_int() ? value.AsInt() : 0;
}

const Json::Array& Facts::List(std::string_view path) {
  static const Json::Array* const none = new Json::Array;
  const Json& value = Get(path);
  if (!value.is_array()) complete_ = false;
  return value.is_array() ? value.AsArray() : *none;
}

std::string Facts::InWords(const Json& value) const { return Quoted(value, max_bytes_); }

uint32_t Facts::Operation(std::string_view path) {
  const Json& positions = Get(path);
  const bool is_list = positions.is_array() && !positions.AsArray().empty();
  const Json& last = is_list ? positions.AsArray().back() : positions;
  const bool fits = last.is_int() && last.AsInt() >= 0 && static_cast<size_t>(last.AsInt()) < history_.size();
  if (!fits) complete_ = false;
  return fits ? static_cast<uint32_t>(last.AsInt()) : 0;
}

std::vector<uint32_t> Facts::Operations(std::string_view path) {
  std::vector<uint32_t> operations;
  for (size_t i = 0; i < List(path).size(); ++i) operations.push_back(Operation(Concat(path, ".", i)));
  return operations;
}

const Op& Facts::At(uint32_t position) const {
  static const Op* const none = new Op;
  return position < history_.size() ? history_[position] : *none;
}

uint32_t Facts::Began(uint32_t position) const {
  const uint32_t pair = position < history_.size() ? history_.pair(position) : History::kNone;
  return std::min(position, pair);
}

std::string Facts::Client(ProcessId process) const {
  const std::string client = ClientOf(process, options_);
  return client.empty() ? Concat("process ", process.value()) : client;
}

std::string Facts::Who(uint32_t position) const {
  const Op& op = At(position);
  if (op.process == kNemesis) return "the nemesis";
  const std::string_view node = NodeOf(op, options_);
  return Concat(Client(op.process), node.empty() ? "" : " at ", node);
}

std::string Facts::When(uint32_t position) const {
  if (positions_ == OpPositions::kOmitted || position >= history_.size()) return "";
  const uint32_t pair = history_.pair(position);
  if (pair == History::kNone) return Concat(" (op ", position, ", ", TimeInWords(history_[position].time), ")");
  const uint32_t first = std::min(position, pair);
  const uint32_t last = std::max(position, pair);
  if (history_.ops().back().time == Instant()) return Concat(" (ops ", first, " to ", last, ")");  // it has no times
  return Concat(" (ops ", first, " to ", last, ", ", TimeInWords(history_[first].time), " to ",
                TimeInWords(history_[last].time), ")");
}

}  // namespace gyre
