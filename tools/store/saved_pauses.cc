#include "tools/store/saved_pauses.h"

#include <utility>

namespace gyre {

Json ToJson(const std::vector<SavedPause>& pauses) {
  Json::Array list;
  for (const SavedPause& pause : pauses) {
    list.push_back(Json::ObjectOf({{"key", pause.key},
                                   {"file", pause.line.file},
                                   {"line", pause.line.number},
                                   {"function", pause.line.function},
                                   {"text", pause.text},
                                   {"thread", pause.actor},
                                   {"visit", pause.visit},
                                   {"ns", pause.span}}));
  }
  return list;
}

std::vector<SavedPause> SavedPausesFromJson(const Json* json) {
  std::vector<SavedPause> pauses;
  if (json == nullptr || !json->is_array()) return pauses;
  for (const Json& each : json->AsArray()) {
    const auto text = [&](const char* name) {
      const Json* value = each.Find(name);
      return value != nullptr && value->is_string() ? value->AsString() : "";
    };
    const auto number = [&](const char* name) {
      const Json* value = each.Find(name);
      return value != nullptr && value->is_int() && value->AsInt() > 0 ? value->AsInt() : 0;
    };
    if (pauses.size() == kMaxSavedPauses) break;
    pauses.push_back({text("key"),
                      {text("file"), number("line"), text("function")},
                      text("text"),
                      static_cast<uint64_t>(number("thread")),
                      static_cast<uint64_t>(number("visit")),
                      number("ns")});
  }
  return pauses;
}

}  // namespace gyre
