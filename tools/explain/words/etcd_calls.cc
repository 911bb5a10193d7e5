#include "tools/explain/words/etcd_calls.h"

#include <initializer_list>
#include <string_view>

#include "checkers/witness.h"
#include "sim/base/concat.h"

namespace gyre {
namespace etcd_calls {
namespace {

// Returns null for a missing field. etcd omits fields with zero values.
const Json& At(const Json& json, std::initializer_list<std::string_view> path) {
  static const Json* const none = new Json;
  const Json* found = &json;
  for (const std::string_view name : path) found = found == nullptr ? nullptr : found->Find(name);
  return found == nullptr ? *none : *found;
}

template <typename Words>
std::string Each(const Json& list, Words words) {
  constexpr size_t kMaxShown = 4;
  std::string text;
  for (size_t i = 0; list.is_array() && i < list.AsArray().size(); ++i) {
    if (i == kMaxShown) return Concat(text, " and ", list.AsArray().size() - i, " more");
    text += Concat(i == 0 ? "" : ", ", words(list.AsArray()[i]));
  }
  return text;
}

// Large values are recorded by their hash.
std::string Pair(const Json& pair) {
  const Json& value = At(pair, {"Value", "Value"});
  const Json& hash = At(pair, {"Value", "Hash"});
  return Concat(Quoted(At(pair, {"Key"})), !value.is_null() ? Concat("=", Quoted(value))
                                           : hash.is_null() ? ""
                                                            : Concat("=#", hash.Dump()));
}

std::string Get(const Json& range) {
  const Json& end = At(range, {"End"});
  const Json& revision = At(range, {"Revision"});
  return Concat("get ", Quoted(At(range, {"Start"})), end.is_null() ? "" : Concat(" to ", Quoted(end)),
                revision.is_null() ? "" : Concat(" at revision ", revision.Dump()));
}

std::string Step(const Json& step) {
  if (At(step, {"Type"}) == Json("put-operation")) return Concat("put ", Pair(At(step, {"Put"})));
  if (At(step, {"Type"}) == Json("delete-operation")) return Concat("delete ", Quoted(At(step, {"Delete", "Key"})));
  return Get(At(step, {"Range"}));
}

std::string Request(const Json& request) {
  const Json& type = At(request, {"Type"});
  if (type == Json("range")) return Get(At(request, {"Range"}));
  if (type != Json("txn")) return Quoted(request);
  const Json& txn = At(request, {"Txn"});
  const std::string conditions = Each(At(txn, {"Conditions"}), [](const Json& each) { return Quoted(each); });
  const std::string otherwise = Each(At(txn, {"OperationsOnFailure"}), Step);
  return Concat(conditions.empty() ? "" : Concat("if ", conditions, " then "),
                Each(At(txn, {"OperationsOnSuccess"}), Step), otherwise.empty() ? "" : Concat(" else ", otherwise));
}

std::string Response(const Json& request, const Json& response) {
  if (const Json& error = At(response, {"ClientError"}); !error.is_null()) return Quoted(error);
  std::string read = Each(At(response, {"Range", "KVs"}), Pair);
  if (const Json& results = At(response, {"Txn", "Results"}); results.is_array()) {
    for (const Json& result : results.AsArray()) {
      const std::string pairs = Each(At(result, {"KVs"}), Pair);
      if (!pairs.empty()) read += Concat(read.empty() ? "" : ", ", pairs);
    }
  }
  if (read.empty() && At(request, {"Type"}) == Json("range")) read = "nothing";
  return Concat(At(response, {"Txn", "Failure"}).is_null() ? "" : "condition failed, ", read, read.empty() ? "" : ", ",
                "revision ", At(response, {"Revision"}).Dump());
}

}  // namespace
}  // namespace etcd_calls

std::string EtcdCallInWords(const Json& call, bool is_answered) {
  using etcd_calls::At;
  const Json& request = At(call, {"request"});
  return Concat(etcd_calls::Request(request),
                is_answered ? Concat(" -> ", etcd_calls::Response(request, At(call, {"response"}))) : "");
}

}  // namespace gyre
