// RESP2 and RESP3, including subscriptions and the stream of commands from a primary to its replica.
#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/wire/credentials.h"
#include "tools/wire/decode.h"
#include "tools/wire/wire_reader.h"

namespace gyre {
namespace {

constexpr int kMaxRespDepth = 16;
constexpr std::string_view kRespLineEnd = "\r\n";

// A script or a JSON document that mentions a password is not the name of the next argument.
bool IsRedisName(std::string_view word) { return word.find_first_of(" \"'=") == std::string_view::npos; }

// Appends one value to the message's head. Only nested lists get brackets. Returns false if the value is malformed.
// `last` is the string before it, which may be its key or field: HSET user password VALUE.
bool ReadRespValue(WireReader* reader, int depth, std::string_view* last, WireMessage* message) {
  const auto type = static_cast<char>(reader->Byte());
  const auto is_one_of = [&](std::string_view types) { return types.find(type) != std::string_view::npos; };
  const auto add = [&](std::string_view word) { AppendPart(" ", word.empty() ? "\"\"" : word, &message->head); };
  const std::string_view line = reader->Until(kRespLineEnd);
  if (!reader->ok() || depth > kMaxRespDepth) return false;
  message->is_error |= is_one_of("-!");
  if (is_one_of("+-:,(#_")) {
    add(type == '_' ? "(nil)" : line);
    return true;
  }
  int32_t size = 0;
  if (!is_one_of("$=!*~>%") || !absl::SimpleAtoi(ToAbsl(line), &size)) return false;
  if (size < 0 || (size == 0 && is_one_of("*~>%"))) {
    add(size < 0 ? "(nil)" : "(empty)");
    return true;
  }
  if (is_one_of("$=!")) {
    const std::string_view value = reader->Take(static_cast<uint64_t>(size));
    const bool is_secret = IsRedisName(*last) && IsCredential(*last, value);
    message->has_credentials |= is_secret;
    add(is_secret ? std::string(kMasked) : TextOrSize(value));
    *last = is_secret ? "" : value;
    return reader->Take(2) == kRespLineEnd;
  }
  if (depth > 0) add("[");
  for (int64_t left = int64_t{size} * (type == '%' ? 2 : 1); left > 0; --left) {
    if (!ReadRespValue(reader, depth + 1, last, message)) return false;
  }
  if (depth > 0) add("]");
  return true;
}

// The snapshot after FULLRESYNC is a bulk string without a line end, or ends with a random mark.
bool ReadRespSnapshot(WireReader* reader, WireMessage* message) {
  const std::string_view line = reader->Until(kRespLineEnd);
  uint64_t size = 0;
  if (line.starts_with("$EOF:")) {
    size = reader->Until(line.substr(5)).size();
  } else if (line.starts_with('$') && absl::SimpleAtoi(ToAbsl(line.substr(1)), &size)) {
    reader->Take(size);
  }
  message->head = Concat("snapshot (", size, " bytes)");
  return reader->ok();
}

// Masks all that follows AUTH, which is also an option of HELLO and MIGRATE, or the name of a password setting.
void MaskRedisLogin(WireMessage* message) {
  constexpr std::string_view kWords[] = {"auth", "auth-pass", "auth2", "masterauth", "requirepass", "setuser"};
  const std::string lower = absl::AsciiStrToLower(message->head);
  for (const absl::string_view word : absl::StrSplit(lower, ' ')) {
    if (std::find(std::begin(kWords), std::end(kWords), ToStd(word)) == std::end(kWords)) continue;
    message->head.resize(static_cast<size_t>(word.data() - lower.data()) + word.size());
    AppendPart(" ", kMasked, &message->head);
    message->has_credentials = true;
    return;
  }
}

std::vector<WireMessage> ReadRespStream(std::string_view bytes) {
  WireMessages messages;
  bool is_snapshot = false;
  for (WireReader reader(bytes); reader.has_more() && !messages.is_full();) {
    while (reader.rest().starts_with('\n')) reader.Byte();  // keepalives during replication
    WireMessage message{reader.offset()};
    std::string_view last;
    if (!(is_snapshot ? ReadRespSnapshot(&reader, &message) : ReadRespValue(&reader, 0, &last, &message))) break;
    is_snapshot = bytes.substr(message.begin).starts_with("+FULLRESYNC ");
    message.end = reader.offset();
    if (!message.is_error) MaskRedisLogin(&message);
    messages.Add(std::move(message));
  }
  return std::move(messages.all());
}

// Masks the response of a command that reads a credential, such as HGET user password.
void MaskRedisRead(const WireMessage& request, WireMessage* response) {
  const std::string_view head = request.head;
  const std::string command = absl::AsciiStrToUpper(ToAbsl(head.substr(0, head.find(' '))));
  if (!absl::StrContains(command, "GET") || response->is_error || response->head == "(nil)") return;
  for (const absl::string_view word : absl::StrSplit(ToAbsl(head), ' ')) {
    if (!IsCredential(ToStd(word), response->head)) continue;
    response->head = kMasked;
    response->has_credentials = true;
  }
}

// Whether the server sent `reply` on its own, although `request` was waiting for a response.
bool IsRedisPush(const WireMessage& reply, const WireMessage& request, const Conversation& conversation) {
  if (reply.begin < conversation.ServerBytesBefore(request.begin)) return true;
  const char type = conversation.server()[reply.begin];
  const std::string kind = reply.head.substr(0, reply.head.find(' ') + 1);
  if (kind.ends_with("subscribe ") && type != '$') return !absl::StartsWithIgnoreCase(request.head + " ", kind);
  return type == '>';
}

}  // namespace

std::vector<WireExchange> DecodeRedis(const Conversation& conversation) {
  if (!conversation.client().starts_with('*')) return {};
  std::vector<WireMessage> replies = ReadRespStream(conversation.server());
  auto reply = replies.begin();
  std::vector<WireExchange> exchanges;
  bool is_replica = false;
  bool is_subscriber = false;
  for (WireMessage& request : ReadRespStream(conversation.client())) {
    for (; reply != replies.end(); ++reply) {
      const bool is_published = reply->head.starts_with("message ") || reply->head.starts_with("pmessage ");
      if (!(is_subscriber && is_published) && !IsRedisPush(*reply, request, conversation)) break;
      exchanges.push_back({.response = std::move(*reply)});
    }
    WireExchange& exchange =
        exchanges.emplace_back(WireExchange{.request = std::move(request), .is_one_way = is_replica});
    if (is_replica || reply == replies.end()) continue;
    exchange.response = std::move(*reply++);
    MaskRedisRead(exchange.request, &exchange.response);
    const std::string command = absl::AsciiStrToUpper(exchange.request.head.substr(0, exchange.request.head.find(' ')));
    is_replica = command == "PSYNC" && !exchange.response.is_error;
    is_subscriber |= command.ends_with("SUBSCRIBE");
  }
  for (; reply != replies.end() && (is_replica || is_subscriber); ++reply) {
    exchanges.push_back({.response = std::move(*reply)});
  }
  return exchanges;
}

}  // namespace gyre
