#include "workloads/rpc_client.h"

#include <optional>
#include <string>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

class RpcClient : public Client {
 public:
  RpcClient(std::shared_ptr<const RpcClientTable> table, std::string node)
      : table_(std::move(table)), node_(std::move(node)) {}

  ClientAction Invoke(const Op& op) override {
    const OpCodec& codec = CodecOf(op);
    Json::Object body{{"type", table_->protocol->rpcs[codec.rpc].request.type}};
    for (Json::Member& member : codec.request(op.value)) body.push_back(std::move(member));
    return Rpc{std::move(body), ""};
  }

  ClientAction OnReply(const Op& op, const Json& request, Json reply) override {
    const OpCodec& codec = CodecOf(op);
    const RpcShape& shape = table_->protocol->rpcs[codec.rpc];
    std::optional<ReplyFault> fault = FindFault(*table_->protocol, codec.rpc, request, reply, table_->census.get());
    const bool is_error = IsErrorReply(reply);
    if (!is_error) table_->census->Count(node_, shape.request.type, fault.has_value());
    if (!fault.has_value() && !is_error && codec.compare != nullptr) fault = codec.compare(shape, request, reply);
    if (fault.has_value() && table_->forgives) fault->invalidates = false;
    if (fault.has_value() && !is_error) return MalformedReply(op.value, node_, *std::move(fault));
    if (is_error) {
      const Json code = reply.Find("code") == nullptr ? Json() : *reply.Find("code");
      if (table_->throws) return Thrown(op, "error-reply", reply.Dump());
      if (codec.answer != nullptr && code.is_int()) {
        std::optional<Json> answer = codec.answer(op.value, code.AsInt());
        if (answer.has_value()) return Completion{OpType::kOk, *std::move(answer), Json(), Json()};
      }
      Completion completion = ErrorCompletion(reply, op.value, codec.repeatable == Repeatable::kIdempotent);
      completion.fault = std::move(fault);
      if (codec.may_be_missing && code == Json(kNotSupported)) {
        Json facts = Json::ObjectOf({{"what", "not-supported"}, {"request", shape.request.type}});
        completion.fault = ReplyFault{"not-supported", std::move(facts), false};
        completion.answer = Answer::kServed;
      }
      return completion;
    }
    std::optional<ReplyFault> hint = FillNullLists(shape, &reply);
    if (table_->forgives) hint.reset();
    if (!hint.has_value()) hint = FindRounding(shape, request, reply);
    return Completion{OpType::kOk, codec.result(op.value, std::move(reply)), Json(), Json(), std::move(hint)};
  }

  ClientAction OnTimeout(const Op& op, const Json&) override {
    if (table_->throws) return Thrown(op, "net-timeout", "no reply within the time-out");
    return TimeoutCompletion(op.value, CodecOf(op).repeatable == Repeatable::kIdempotent);
  }

 private:
  const OpCodec& CodecOf(const Op& op) const {
    for (const OpCodec& codec : table_->codecs) {
      if (codec.f == op.f) return codec;
    }
    CHECK_THAT(false, Concat("no codec for ", op.f.text()));
  }

  // As Jepsen records an operation whose client threw.
  static Completion Thrown(const Op& op, const char* type, std::string message) {
    const std::string first_line = message.substr(0, message.find('\n'));
    return {OpType::kInfo, op.value, Json(Concat("indeterminate: ", first_line)),
            Json::ObjectOf({{"class", type}, {"message", std::move(message)}})};
  }

  const std::shared_ptr<const RpcClientTable> table_;
  const std::string node_;
};

}  // namespace

std::unique_ptr<Client> MakeRpcClient(std::shared_ptr<const RpcClientTable> table, const ClientContext& context) {
  return std::make_unique<RpcClient>(std::move(table), context.node);
}

}  // namespace gyre
