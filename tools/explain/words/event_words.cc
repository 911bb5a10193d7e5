#include "tools/explain/words/event_words.h"

#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"

namespace gyre {

std::string EventInWords(const Json& event, size_t columns) {
  const auto text = [&](const char* field) { return event.StringField(field); };
  const auto brief = [&](const std::string& whole) {
    return Shortened(absl::StrReplaceAll(whole, {{"\n", " "}}), columns);
  };
  const std::string kind = text("kind");
  const std::string body = brief(text("body"));
  if (kind == "send") return Concat(text("from"), " sends ", text("to"), " ", body);
  if (kind == "receive") return Concat(text("to"), " receives from ", text("from"), " ", body);
  if (kind == "drop")
    return Concat("A message from ", text("from"), " to ", text("to"), " is lost (", text("reason"), "): ", body);
  if (kind == "log") return Concat(text("node"), " logs: ", brief(text("text")));
  if (kind == "fault") return Concat("Fault: ", body);
  if (kind == "start") return Concat(text("node"), " starts");
  if (kind == "exit") return Concat(text("node"), " ends: ", text("text"));
  const std::string outcome = text("outcome");
  const bool has_response = outcome == "ok" || outcome == "error";
  return Concat(
      text("from"), " sends ", text("to"), " ",
      brief(Concat(text("request"), text("request_body").empty() ? "" : " ", text("request_body"))),
      has_response ? Concat(", and gets ", brief(text("response"))) : Concat(", without a response (", outcome, ")"));
}

}  // namespace gyre
