#include "tools/wire/http_header.h"

#include <algorithm>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "sim/base/concat.h"
#include "tools/secrets/detection.h"
#include "tools/secrets/masking.h"

namespace gyre {

void AddHttpHeader(std::string_view name, std::string_view value, WireMessage* message) {
  constexpr std::string_view kRoutinePrefixes[] = {":",           "accept",         "access-control-",
                                                   "connection",  "content-length", "content-type",
                                                   "date",        "expect",         "grpc-",
                                                   "host",        "keep-alive",     "last-modified",
                                                   "server",      "trailer",        "transfer-encoding",
                                                   "user-agent",  "vary",           "x-content-type-",
                                                   "x-forwarded-"};
  const std::string lower = absl::AsciiStrToLower(ToAbsl(name));
  if (lower == "content-encoding" && value != "identity") message->is_compressed = true;
  const bool is_key = lower.ends_with("-key") && !absl::StrContains(lower, "idempotency");
  const bool is_secret = IsCredentialName(name) || is_key || absl::StrContains(lower, "auth-") ||
                         absl::StrContains(lower, "session") || value.starts_with("Bearer ");
  const std::string_view shown = is_secret ? message->Mask(value) : value;
  // Other messages have the token without its scheme.
  if (value.starts_with("Bearer ")) message->Mask(value.substr(value.find(' ') + 1));
  const auto matches = [&](std::string_view prefix) { return lower.starts_with(prefix); };
  if (lower == "te" || std::any_of(std::begin(kRoutinePrefixes), std::end(kRoutinePrefixes), matches)) return;
  AppendPart("\n", Concat(name, ": ", shown), &message->body);
  ++message->header_lines;
}

}  // namespace gyre
