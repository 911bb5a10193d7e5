#include "tools/explain/story/call_words.h"

#include "sim/base/concat.h"
#include "tools/base/console.h"

namespace gyre {
namespace {

std::string HeadAndBody(const std::string& head, const std::string& body) {
  return EscapeForTerminal(Concat(JoinedLines(head), head.empty() || body.empty() ? "" : "  ", JoinedLines(body)));
}

}  // namespace

std::string RequestInWords(const ServiceCall& call) { return HeadAndBody(call.request, call.request_body); }

std::string ResponseInWords(const ServiceCall& call) {
  using Outcome = ServiceCall::Outcome;
  std::string response = HeadAndBody(call.response, call.response_body);
  std::string fate = !response.empty() ? Concat("; the server had responded: ", response) : "";
  if (response.empty() && call.protocol != "tcp") {
    fate = call.received == ServiceCall::kNever                                ? "; the request never arrived"
           : call.received > call.ended && call.outcome == Outcome::kAbandoned ? "; the request arrived later"
                                                                               : "";
  }
  if (!response.empty() && call.answered > call.ended) {
    fate = Concat("; the server responded at ", ToString(Instant(call.answered)), ": ", response);
  }
  switch (call.outcome) {
    case Outcome::kOk:
    case Outcome::kError:
      return response;
    case Outcome::kOneWay:
      return "delivered";
    case Outcome::kStreaming:
      return Concat(response, response.empty() ? "" : " ", "(unfinished)");
    case Outcome::kRefused:
      return "connection refused";
    case Outcome::kClosed:
      return Concat("connection closed by the server", fate);
    case Outcome::kAbandoned:
      return Concat("connection closed by the client", fate);
    case Outcome::kLost:
      return "never delivered";
    case Outcome::kNoResponse:
      return Concat("no response", fate);
  }
  return response;
}

}  // namespace gyre
