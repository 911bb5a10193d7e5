#include "sim/clients/client.h"

#include <algorithm>

namespace gyre {
namespace {

// By code; the names and the column `definite` are Maelstrom's.
constexpr ErrorCode kErrorCodes[] = {
    {0, "timeout", false, Answer::kNone},
    {1, "node-not-found", true, Answer::kRefused},
    {kNotSupported, "not-supported", true, Answer::kRefused},
    {kTemporarilyUnavailable, "temporarily-unavailable", true, Answer::kRefused},
    {12, "malformed-request", true, Answer::kRefused},
    {13, "crash", false, Answer::kNone},
    {14, "abort", true, Answer::kRefused, true},
    {kKeyDoesNotExist, "key-does-not-exist", true, Answer::kDeclined, true},
    {21, "key-already-exists", true, Answer::kDeclined, true},
    {22, "precondition-failed", true, Answer::kDeclined, true},
    {30, "txn-conflict", true, Answer::kRefused, true},
};

}  // namespace

const ErrorCode* FindErrorCode(int64_t code) {
  const auto* found = std::find_if(std::begin(kErrorCodes), std::end(kErrorCodes),
                                   [code](const ErrorCode& known) { return known.code == code; });
  return found == std::end(kErrorCodes) ? nullptr : found;
}

Completion ErrorCompletion(const Json& reply, const Json& value, bool idempotent) {
  const Json* code = reply.Find("code");
  const Json* text = reply.Find("text");
  const bool has_code = code != nullptr && code->is_int();
  const ErrorCode* known = has_code ? FindErrorCode(code->AsInt()) : nullptr;
  Json name = known != nullptr ? Json(known->name) : code != nullptr ? *code : Json("unknown");
  const bool definite = known != nullptr && known->definite;
  Completion completion;
  completion.type = definite || idempotent ? OpType::kFail : OpType::kInfo;
  completion.value = value;
  if (has_code) completion.answer = known != nullptr ? known->answer : Answer::kRefused;
  completion.error = Json(Json::Array{std::move(name), text != nullptr ? *text : Json()});
  return completion;
}

bool IsAnswered(const Op& completion) {
  if (completion.type != OpType::kFail) return completion.type == OpType::kOk;
  if (!completion.error.is_array() || completion.error.AsArray().empty()) return false;
  const Json& name = completion.error.AsArray()[0];
  return name == Json("key-does-not-exist") || name == Json("key-already-exists") ||
         name == Json("precondition-failed");
}

bool IsRejection(const Op& completion) {
  if (completion.type != OpType::kFail || !completion.error.is_array() || completion.error.AsArray().empty()) {
    return false;
  }
  return std::ranges::any_of(kErrorCodes, [&](const ErrorCode& known) {
    return known.is_rejection && completion.error.AsArray()[0] == Json(known.name);
  });
}

Completion MalformedReply(const Json& value, const std::string& node, ReplyFault fault) {
  Json exception = Json::ObjectOf({{"class", "malformed-reply"}, {"node", node}, {"facts", fault.facts}});
  return {OpType::kInfo, value, Json(), std::move(exception), std::move(fault)};
}

Completion TimeoutCompletion(const Json& value, bool idempotent) {
  return {idempotent ? OpType::kFail : OpType::kInfo, value, Json("net-timeout"), Json()};
}

}  // namespace gyre
