// What the nodes for transactions share.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "node.h"

constexpr int kNoKey = 20;
constexpr int kNoMatch = 22;
constexpr int kConflict = 30;
constexpr Node::Milliseconds kTxnTimeout{2000};

// Has `run` fill in the reads of each transaction.
inline void ServeTxns(Node& node, std::function<json(const json& txn)> run) {
  node.On("txn", [run = std::move(run)](const json& request) -> json {
    return {{"type", "txn_ok"}, {"txn", run(request.at("body").at("txn"))}};
  });
}

// The value of a key in a service, or `absent` if it has none.
inline json ReadKey(Node& node, const std::string& service, const json& key, const json& absent = nullptr) {
  try {
    return node.Rpc(service, {{"type", "read"}, {"key", key}}, kTxnTimeout).at("value");
  } catch (const RpcError& error) {
    if (error.code != kNoKey) throw;
    return absent;
  }
}

inline void WriteKey(Node& node, const std::string& service, const json& key, const json& value) {
  node.Rpc(service, {{"type", "write"}, {"key", key}, {"value", value}}, kTxnTimeout);
}

// Whether the key had the old value, or none, and now has the new one.
inline bool CasKey(Node& node, const std::string& service, const json& key, const json& from, const json& to) {
  try {
    node.Rpc(service, {{"type", "cas"}, {"key", key}, {"from", from}, {"to", to}, {"create_if_not_exists", true}},
             kTxnTimeout);
    return true;
  } catch (const RpcError& error) {
    if (error.code != kNoMatch) throw;
    return false;
  }
}

// The node whose name is the least: the same everywhere.
inline std::string FirstNode(const Node& node) {
  std::string first = node.id();
  for (const std::string& peer : node.peers()) first = std::min(first, peer);
  return first;
}

// [[key, value], ...]
inline json Pairs(const std::map<json, json>& values) {
  json pairs = json::array();
  for (const auto& [key, value] : values) pairs.push_back(json::array({key, value}));
  return pairs;
}

// What a key is after a write of `f`, "append" or "w"; `old` is null where it had no value.
inline json After(const std::string& f, json old, const json& value) {
  if (f == "w") return value;
  if (old.is_null()) old = json::array();
  old.push_back(value);
  return old;
}
