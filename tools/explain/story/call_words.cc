#include "tools/explain/story/call_words.h"

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/time_words.h"

namespace gyre {
namespace {

std::string HeadAndBody(const std::string& head, const std::string& body) {
  return EscapeForTerminal(Concat(JoinedLines(head), head.empty() || body.empty() ? "" : "  ", JoinedLines(body)));
}

}  // namespace

std::string RequestInWords(const ServiceCall& call) {
  return call.request.empty() ? "(unknown request)" : HeadAndBody(call.request, call.request_body);
}

std::string ResponseInWords(const ServiceCall& call) {
  using Outcome = ServiceCall::Outcome;
  std::string response = HeadAndBody(call.response, call.response_body);
  const char* const had = call.is_unfinished ? "; the server had begun to respond: " : "; the server had responded: ";
  std::string fate = !response.empty() ? Concat(had, response) : "";
  if (response.empty() && call.protocol != "tcp") {
    fate = call.received == ServiceCall::kNever                                ? "; the request never arrived"
           : call.received > call.ended && call.outcome == Outcome::kAbandoned ? "; the request arrived later"
                                                                               : "";
  }
  if (!response.empty() && call.answered > call.ended) {
    fate = Concat("; the server responded at ", TimeInWords(Instant(call.answered)), ": ", response);
  }
  switch (call.outcome) {
    case Outcome::kOk:
    case Outcome::kError:
      return response;
    case Outcome::kOneWay:
      return "delivered";
    case Outcome::kStreaming:
      return Concat(response, response.empty() ? "" : " ", "(unfinished)");
    case Outcome::kUndecoded:
      return "not decoded, and neither is the rest of this connection";
    case Outcome::kRefused:
      return "connection refused";
    case Outcome::kClosed:
      return Concat("connection closed by the server", fate);
    case Outcome::kAbandoned:
      return Concat(call.is_cancelled ? "cancelled" : "connection closed", " by the client", fate);
    case Outcome::kLost:
      return "never delivered";
    case Outcome::kNoResponse:
      return Concat("no response", fate);
  }
  return response;
}

}  // namespace gyre
