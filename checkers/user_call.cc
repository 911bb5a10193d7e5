#include "checkers/user_call.h"

#include <utility>

#include "checkers/witness.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

bool IsKeyAndValue(const Json& value) { return value.is_array() && value.AsArray().size() == 2; }

}  // namespace

Json UserOpOf(std::string_view f, const Json& invoked) {
  Json op = Json::ObjectOf({{"f", f}});
  if (!invoked.is_object()) {
    op.Set("value", invoked);
    return op;
  }
  for (const auto& [name, value] : invoked.AsObject()) {
    if (name != "f" && name != "result") op.Set(name, value);
  }
  return op;
}

const Json& UserResultOf(const Json& invoked, const Json& completed) {
  const Json* result = invoked.is_object() ? completed.Find("result") : nullptr;
  return result == nullptr ? completed : *result;
}

std::vector<UserCall> UserCallsIn(const History& history, bool keyed) {
  std::vector<UserCall> calls;
  for (uint32_t i = 0; i < history.size(); ++i) {
    const Op& invoked = history[i];
    if (invoked.process == kNemesis || invoked.type != OpType::kInvoke) continue;
    UserCall call{i, history.pair(i), OpType::kInfo, UserOpOf(invoked.f.text(), invoked.value)};
    if (call.completion != History::kNone) call.outcome = history[call.completion].type;
    const bool has_key = keyed && IsKeyAndValue(invoked.value);
    if (has_key) {
      call.op.Set("key", invoked.value.AsArray()[0]);
      call.op.Set("value", invoked.value.AsArray()[1]);
    }
    if (call.outcome == OpType::kOk) {
      const Json& result = UserResultOf(invoked.value, history[call.completion].value);
      call.op.Set("result", has_key && IsKeyAndValue(result) ? result.AsArray()[1] : result);
    }
    calls.push_back(std::move(call));
  }
  return calls;
}

Json TimeSpanOf(const History& history, const UserCall& call) {
  const auto seconds = [&](uint32_t position) { return Json(static_cast<double>(history[position].time.ns()) / 1e9); };
  return Json::Array{seconds(call.invoke), call.outcome == OpType::kInfo ? Json() : seconds(call.completion)};
}

std::string CallText(std::string_view f, const Json& invoked) {
  constexpr size_t kMaxValueBytes = 60;
  if (!invoked.is_object()) return Concat(f, "(", invoked.is_null() ? "" : Quoted(invoked, kMaxValueBytes), ")");
  std::string arguments;
  for (const auto& [name, value] : invoked.AsObject()) {
    arguments += Concat(arguments.empty() ? "" : ", ", name, "=", Quoted(value, kMaxValueBytes));
  }
  return Concat(f, "(", arguments, ")");
}

}  // namespace gyre
