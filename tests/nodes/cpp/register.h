// The effect of lin-kv's requests on the value of one key.
#pragma once

#include <string>

#include "node.h"

inline json ErrorBody(int code, const std::string& text) { return {{"type", "error"}, {"code", code}, {"text", text}}; }

// Carries out a read, write or cas, and returns the reply. Null stands for no value.
inline json ApplyToRegister(const json& body, json& value) {
  if (body.at("type") == "write") {
    value = body.at("value");
    return {{"type", "write_ok"}};
  }
  if (value.is_null()) return ErrorBody(20, "there is no such key");
  if (body.at("type") == "read") return {{"type", "read_ok"}, {"value", value}};
  if (value != body.at("from")) return ErrorBody(22, "the value is another one");
  value = body.at("to");
  return {{"type", "cas_ok"}};
}
