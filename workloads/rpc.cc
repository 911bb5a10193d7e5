#include "workloads/rpc.h"

#include <algorithm>
#include <cmath>
#include <string_view>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/float64.h"
#include "sim/services/services.h"

namespace gyre {
namespace {

// In the order of FieldType.
constexpr const char* kTypeNames[] = {"any", "[any, ...]", "integer", "{key: [[offset, message], ...], ...}",
                                      "[[f, key, value], ...]", "{node: [node, ...], ...}", "offset",
                                      "{key: offset, ...}", "string", "[string, ...]"};

const char* NameOf(FieldType type) { return kTypeNames[static_cast<size_t>(type)]; }

Json Sort(const char* what) { return Json::ObjectOf({{"what", what}}); }

// What a member should be: facts, or the pattern of a list or object.
Json Wanted(FieldType type) {
  switch (type) {
    case FieldType::kInteger: return Sort("is-integer");
    case FieldType::kOffset: return Sort("is-offset");
    case FieldType::kString: return Sort("is-string");
    default: return NameOf(type);
  }
}

bool IsInteger(const Json& value) {
  if (!value.is_number()) return false;
  return value.kind() != Json::Kind::kDouble || std::trunc(value.AsDouble()) == value.AsDouble();
}

bool IsNodeLists(const Json& value) {
  if (!value.is_object()) return false;
  for (const auto& [node, neighbours] : value.AsObject()) {
    if (!neighbours.is_array()) return false;
    for (const Json& neighbour : neighbours.AsArray()) {
      if (!neighbour.is_string()) return false;
    }
  }
  return true;
}

// An integer of 64 bits.
bool IsOffset(const Json& value) {
  if (value.is_int()) return true;
  return value.kind() == Json::Kind::kDouble && IsInteger(value) && std::fabs(value.AsDouble()) < 0x1p63;
}

bool IsOffsets(const Json& value) {
  if (!value.is_object()) return false;
  const Json::Object& offsets = value.AsObject();
  return std::all_of(offsets.begin(), offsets.end(), [](const auto& member) { return IsOffset(member.second); });
}

bool IsMessages(const Json& value) {
  const auto is_message = [](const Json& message) {
    return message.is_array() && message.AsArray().size() == 2 && IsOffset(message.AsArray()[0]);
  };
  if (!value.is_object()) return false;
  for (const auto& [key, messages] : value.AsObject()) {
    if (messages.is_null()) continue;
    if (!messages.is_array()) return false;
    if (!std::all_of(messages.AsArray().begin(), messages.AsArray().end(), is_message)) return false;
  }
  return true;
}

bool IsStrings(const Json& value) {
  if (!value.is_array()) return false;
  return std::all_of(value.AsArray().begin(), value.AsArray().end(), [](const Json& item) { return item.is_string(); });
}

bool Fits(const Json& value, FieldType type) {
  switch (type) {
    case FieldType::kAny: return true;
    case FieldType::kArray: return value.is_array() || value.is_null();  // FillNullLists
    case FieldType::kMicroOps: return value.is_array();
    case FieldType::kInteger: return IsInteger(value);
    case FieldType::kMessages: return IsMessages(value);
    case FieldType::kNodeLists: return IsNodeLists(value);
    case FieldType::kOffset: return IsOffset(value);
    case FieldType::kOffsets: return IsOffsets(value);
    case FieldType::kString: return value.is_string();
    case FieldType::kStrings: return IsStrings(value);
  }
  CHECK(false);
}

// {"type": "read_ok", "messages": [any, ...]}
std::string Pattern(const BodyShape& shape) {
  std::string text = Concat("{\"type\": \"", shape.type, "\"");
  for (const Field& field : shape.fields) {
    text += Concat(", \"", field.name, "\": ", NameOf(field.type),
                   field.presence == Presence::kOptional ? " (optional)" : "");
  }
  return text + "}";
}

}  // namespace

Json SortOf(const Json& value) {
  switch (value.kind()) {
    case Json::Kind::kNull: return Sort("is-null");
    case Json::Kind::kBool: return Sort("is-boolean");
    case Json::Kind::kInt:
    case Json::Kind::kUint:
    case Json::Kind::kBigInteger: return Sort("is-integer");
    case Json::Kind::kDouble: return Sort("is-number");
    case Json::Kind::kString: return Sort("is-string");
    case Json::Kind::kArray: return Sort("is-list");
    case Json::Kind::kObject: return Sort("is-object");
  }
  CHECK(false);
}

namespace {

// What is wrong with a reply: a kind and facts.
struct Misfit {
  const char* kind;
  Json facts;
};

Misfit MissingField(const char* name) {
  return {"missing-field", Json::ObjectOf({{"what", "no-field"}, {"field", name}})};
}

const char* KindOfMisfit(const Json& value, FieldType type) {
  if (type == FieldType::kMicroOps && value.is_null()) return "null-list";
  const bool integer = type == FieldType::kInteger || type == FieldType::kOffset;
  return integer && value.is_number() && !IsInteger(value) ? "fractional-integer" : "wrong-type";
}

// Of a value that does not fit: its sort or, where only a part is wrong, the part.
Misfit WrongField(const char* name, const Json& value, FieldType type) {
  Misfit misfit{KindOfMisfit(value, type),
                Json::ObjectOf({{"what", "wrong-field"}, {"field", name}, {"wanted", Wanted(type)}})};
  if (value.is_object() && (type == FieldType::kMessages || type == FieldType::kOffsets)) {
    for (const auto& [key, part] : value.AsObject()) {
      const Json alone = Json::ObjectOf({{key, part}});
      if (Fits(alone, type)) continue;
      misfit.facts.Set("what", "wrong-part");
      misfit.facts.Set("part", alone.Dump());
      return misfit;
    }
  }
  misfit.facts.Set("found", value.kind() == Json::Kind::kDouble ? Json(value.Dump()) : SortOf(value));
  return misfit;
}

std::optional<Misfit> MisfitInMembers(const BodyShape& shape, const Json& body) {
  for (const Field& field : shape.fields) {
    const Json* value = body.Find(field.name);
    if (value == nullptr) {
      if (field.presence == Presence::kRequired) return MissingField(field.name);
    } else if (!Fits(*value, field.type)) {
      return WrongField(field.name, *value, field.type);
    }
  }
  return std::nullopt;
}

// What a reply of another type than expected is, as far as the protocol knows it.
Misfit OtherType(const Protocol& protocol, const BodyShape& expected, const std::string& type) {
  Json facts = Json::ObjectOf({{"what", "other-type"}, {"type", type}, {"expected", expected.type}});
  for (const RpcShape& rpc : protocol.rpcs) {
    if (type == rpc.reply.type) facts.Set("answers", rpc.request.type);
    if (type == rpc.request.type) facts.Set("what", "type-of-request");
    if (type == rpc.reply.type || type == rpc.request.type) break;
  }
  return {"wrong-reply", std::move(facts)};
}

std::optional<Misfit> MisfitIn(const Protocol& protocol, const BodyShape& expected, const Json& reply) {
  if (!reply.is_object()) {
    return Misfit{"wrong-type", Json::ObjectOf({{"what", "reply-no-object"}, {"found", SortOf(reply)}})};
  }
  const Json* type = reply.Find("type");
  if (type == nullptr) return MissingField("type");
  if (!type->is_string()) {
    Json facts = Json::ObjectOf(
        {{"what", "wrong-field"}, {"field", "type"}, {"wanted", Sort("is-string")}, {"found", SortOf(*type)}});
    return Misfit{"wrong-type", std::move(facts)};
  }
  if (type->AsString() == ErrorShape().type) return MisfitInMembers(ErrorShape(), reply);
  if (type->AsString() != expected.type) return OtherType(protocol, expected, type->AsString());
  return MisfitInMembers(expected, reply);
}

void CountExtraMembers(const BodyShape& shape, const Json& reply, ReplyCensus* census) {
  for (const auto& [name, value] : reply.AsObject()) {
    bool known = name == "type" || name == "msg_id" || name == "in_reply_to";
    for (const Field& field : shape.fields) known = known || name == field.name;
    if (!known) ++census->extra_members[Concat(shape.type, ".", name)];
  }
}

// The first number of `value` that is a float64 to which integers are rounded; nullptr when there is none.
const Json* FirstRounded(const Json& value) {
  if (IsBeyondFloat64(value)) return &value;
  if (value.is_array()) {
    for (const Json& item : value.AsArray()) {
      if (const Json* found = FirstRounded(item)) return found;
    }
  }
  if (value.is_object()) {
    for (const auto& [name, member] : value.AsObject()) {
      if (const Json* found = FirstRounded(member)) return found;
    }
  }
  return nullptr;
}

}  // namespace

const BodyShape& ErrorShape() {
  static const BodyShape* const shape = new BodyShape{
      "error",
      {{"code", FieldType::kInteger, Presence::kRequired, "one of the codes below"},
       {"text", FieldType::kString, Presence::kOptional, "a human-readable message"}}};
  return *shape;
}

bool IsErrorReply(const Json& reply) {
  return reply.Field("type") == Json(ErrorShape().type);
}

ReplyFault MakeFault(const RpcShape& rpc, const char* kind, Json misfit, const Json& request, const Json& reply,
                     const char* to_do) {
  return {kind, Json::ObjectOf({{"what", "misfit"},
                                {"request", rpc.request.type},
                                {"expected", rpc.reply.type},
                                {"misfit", std::move(misfit)},
                                {"sent", request.Dump()},
                                {"shape", Pattern(rpc.reply)},
                                {"error_shape", Pattern(ErrorShape())},
                                {"received", reply.Dump()},
                                {"to_do", Sort(to_do)}})};
}

std::optional<ReplyFault> FindFault(const Protocol& protocol, size_t rpc, const Json& request, const Json& reply,
                                    ReplyCensus* census) {
  CHECK(rpc < protocol.rpcs.size());
  const RpcShape& shape = protocol.rpcs[rpc];
  std::optional<Misfit> misfit = MisfitIn(protocol, shape.reply, reply);
  if (!misfit.has_value()) {
    // An error may carry whatever helps its author; it is kept in the history.
    if (IsErrorReply(reply)) return std::nullopt;
    CountExtraMembers(shape.reply, reply, census);
    return std::nullopt;
  }
  // The reply to another request is not a mistake of form: the node has mixed up two requests.
  const bool is_mixed_up = misfit->facts.Find("answers") != nullptr;
  ReplyFault fault = MakeFault(shape, misfit->kind, std::move(misfit->facts), request, reply, "keep-shape");
  if (IsErrorReply(reply)) fault.facts.Set("expected", ErrorShape().type);
  fault.invalidates = is_mixed_up;
  return fault;
}

std::optional<ReplyFault> FindRounding(const RpcShape& rpc, const Json& request, const Json& reply) {
  for (const auto& [name, value] : reply.AsObject()) {
    const Json* sent = request.Find(name);
    const bool changed = sent != nullptr && ChangedByFloat64(*sent, value);
    const Json* rounded = changed ? &value : FirstRounded(value);
    if (rounded == nullptr) continue;
    const char* const what = changed ? "rounded-echo" : rounded == &value ? "rounded-field" : "rounded-part";
    Json facts = Json::ObjectOf({{"what", what},
                                 {"request", rpc.request.type},
                                 {"field", name},
                                 {"number", rounded->Dump()},
                                 {"received", reply.Dump()}});
    if (changed) facts.Set("sent", sent->Dump());
    return ReplyFault{"float64-integer", std::move(facts), false};
  }
  return std::nullopt;
}

std::optional<ReplyFault> FillNullLists(const RpcShape& rpc, Json* reply) {
  std::optional<ReplyFault> fault;
  for (const Field& field : rpc.reply.fields) {
    if (field.type != FieldType::kArray || !reply->Find(field.name)->is_null()) continue;
    fault = ReplyFault{"null-list",
                       Json::ObjectOf({{"what", "null-list"},
                                       {"request", rpc.request.type},
                                       {"field", field.name},
                                       {"received", reply->Dump()}}),
                       false};
    reply->Set(field.name, Json::Array());
  }
  return fault;
}

namespace {

void DescribeFields(const BodyShape& shape, std::string* doc) {
  for (const Field& field : shape.fields) {
    *doc += Concat("- `", shape.type, ".", field.name, "`: ", field.meaning, "\n");
  }
}

void DescribeRpc(const RpcShape& rpc, std::string* doc) {
  *doc += Concat("`", rpc.request.type, "`: ", rpc.meaning, "\n\n    ", Pattern(rpc.request), "\n    ",
                 Pattern(rpc.reply), "\n\n");
  DescribeFields(rpc.request, doc);
  DescribeFields(rpc.reply, doc);
  if (!rpc.request.fields.empty() || !rpc.reply.fields.empty()) *doc += "\n";
}

}  // namespace

std::string MakeProtocolDoc(const std::vector<const Protocol*>& protocols) {
  std::string doc =
      "Each request and each reply is the `body` of a message. A request also has a\n"
      "`msg_id`, which the reply returns as `in_reply_to`. Extra fields are allowed.\n"
      "The first request gives a node its name:\n\n"
      "    {\"type\": \"init\", \"node_id\": string, \"node_ids\": [string, ...]}\n"
      "    {\"type\": \"init_ok\"}\n\n";
  for (const Protocol* protocol : protocols) {
    doc += Concat("### ", protocol->workload, "\n\n", protocol->meaning, "\n\n");
    for (const RpcShape& rpc : protocol->rpcs) DescribeRpc(rpc, &doc);
  }
  doc += "### Services\n\nTo use a service, a node sends requests to the service's name:\n\n";
  for (const ServiceRow& service : Services()) doc += Concat("- `", service.name, "`: ", service.meaning, "\n");
  doc +=
      "\nThe key-value services accept `read {key}`, `write {key, value}` and\n"
      "`cas {key, from, to, create_if_not_exists}`. They reply as in the lin-kv\n"
      "workload. `create_if_not_exists: true` creates a missing key.\n\n";
  doc += Concat("### Errors\n\nA node may reply to any request with an error:\n\n    ", Pattern(ErrorShape()), "\n\n");
  doc +=
      "A definite error means that the operation did not take effect and never will.\n"
      "The history records it as `fail`. After an indefinite error, the operation may\n"
      "still take effect, so the history records it as `info`. Unlisted codes are\n"
      "indefinite.\n\n"
      "| code | name | definite |\n|---|---|---|\n";
  constexpr int kLastNamedCode = 30;
  for (int code = 0; code <= kLastNamedCode; ++code) {
    const ErrorCode* error = FindErrorCode(code);
    if (error != nullptr) doc += Concat("| ", code, " | ", error->name, " | ", error->definite ? "yes" : "no", " |\n");
  }
  return doc;
}

}  // namespace gyre
