// RESP2 and RESP3. Responses have no IDs, and most commands get exactly one. The exceptions follow from the commands
// that the client has sent: subscriptions, MONITOR, CLIENT REPLY, and the stream from a primary to its replica.
#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/secrets/detection.h"
#include "tools/secrets/masking.h"
#include "tools/wire/decode.h"
#include "tools/wire/wire_reader.h"

namespace gyre {
namespace {

constexpr int kMaxRespDepth = 16;
constexpr std::string_view kRespLineEnd = "\r\n";

// A script or a JSON document that mentions a password is not the name of the next argument.
bool IsRedisName(std::string_view word) { return word.find_first_of(" \"'=") == std::string_view::npos; }

void AddRedisValue(const WireValue& value, WireMessage* message) {
  if (message->head.size() <= MaxWireText()) AppendValue(value, &message->values);
  AppendPart(" ", !value.has_value() ? "(nil)" : value->empty() ? "\"\"" : std::string_view(*value), &message->head);
}

// `last` is the string before this one, which may be its key or field: HSET user password VALUE.
void AddRedisString(std::string_view value, std::string_view* last, WireMessage* message) {
  const bool is_secret = IsRedisName(*last) && IsCredential(*last, value);
  AddRedisValue(is_secret && !UnmaskedDecoding::is_active() ? std::string(message->Mask(value)) : TextOrSize(value),
                message);
  *last = is_secret ? "" : value;
}

// An inline command is a line of words, which may be quoted. Returns the number of words, or -1 for other data.
int64_t ReadInlineCommand(WireReader* reader, WireMessage* message) {
  const std::string_view text = reader->Until("\n");
  if (!reader->ok() || !IsPlainText(text)) return -1;
  std::string_view last;
  int64_t words = 0;
  for (WireReader line(text); line.has_more();) {
    const size_t begin = line.offset();
    const auto first = static_cast<char>(line.Byte());
    if (absl::ascii_isspace(static_cast<unsigned char>(first))) continue;
    const bool is_quoted = first == '"' || first == '\'';
    const std::string_view ends = is_quoted ? text.substr(begin, 1) : " \t\r";
    while (line.has_more() && !ends.contains(line.rest()[0])) line.Take(is_quoted && line.rest()[0] == '\\' ? 2 : 1);
    const std::string_view word = text.substr(begin, line.offset() - begin);
    // Redis replaces escapes, so its string differs from this text.
    if (is_quoted && word.contains('\\')) NoteGap(WireGap::kSkipped);
    AddRedisString(word.substr(is_quoted ? 1 : 0), &last, message);
    line.Byte();
    ++words;
  }
  return words;
}

// Appends one value to the message's head. Only nested lists get brackets. Returns false if the value is malformed.
bool ReadRespValue(WireReader* reader, int depth, std::string_view* last, WireMessage* message) {
  const auto type = static_cast<char>(reader->Byte());
  const auto is_one_of = [&](std::string_view types) { return types.contains(type); };
  const std::string_view line = reader->Until(kRespLineEnd);
  if (!reader->ok() || depth > kMaxRespDepth) return false;
  message->is_error |= is_one_of("-!");
  if (is_one_of("+-:,(#_")) {
    AddRedisValue(type == '_' ? WireValue() : std::string(line), message);
    return true;
  }
  int32_t size = 0;
  if (!is_one_of("$=!*~>%|") || !absl::SimpleAtoi(ToAbsl(line), &size)) return false;
  if (type == '|') {  // attributes, which precede the value
    WireMessage ignored;
    for (int64_t left = 2 * int64_t{size}; left > 0; --left) {
      if (!ReadRespValue(reader, depth + 1, last, &ignored)) return false;
    }
    return !reader->rest().starts_with('|') && ReadRespValue(reader, depth, last, message);
  }
  if (size < 0) {
    AddRedisValue(std::nullopt, message);
    return true;
  }
  if (is_one_of("$=!")) {
    std::string_view value = reader->Take(static_cast<uint64_t>(size));
    if (type == '=') value.remove_prefix(std::min<size_t>(value.size(), 4));  // its format, "txt:"
    AddRedisString(value, last, message);
    return reader->Take(2) == kRespLineEnd;
  }
  AppendPart(" ", size == 0 ? "(empty)" : depth > 0 ? "[" : "", &message->head);
  if (depth > 0) AppendElement("[", &message->values);
  for (int64_t left = int64_t{size} * (type == '%' ? 2 : 1); left > 0; --left) {
    if (!ReadRespValue(reader, depth + 1, last, message)) return false;
  }
  if (depth > 0 && size > 0) AppendPart(" ", "]", &message->head);
  if (depth > 0) message->values += ']';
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
  NoteGap(WireGap::kBinary);
  message->head = Concat("snapshot (", size, " bytes)");
  return reader->ok();
}

// Masks all that follows AUTH, which is also an option of HELLO and MIGRATE, or the name of a password setting.
void MaskRedisLogin(WireMessage* message) {
  constexpr std::string_view kWords[] = {"auth", "auth-pass", "auth2", "masterauth", "requirepass", "setuser"};
  if (UnmaskedDecoding::is_active()) return;
  const std::string lower = absl::AsciiStrToLower(message->head);
  for (const absl::string_view word : absl::StrSplit(lower, ' ')) {
    if (std::find(std::begin(kWords), std::end(kWords), ToStd(word)) == std::end(kWords)) continue;
    message->Mask(message->head.substr(message->head.rfind(' ') + 1));
    message->head.resize(static_cast<size_t>(word.data() - lower.data()) + word.size());
    AppendPart(" ", kMasked, &message->head);
    return;
  }
}

// Masks the response of a command that reads a credential, such as HGET user password.
void MaskRedisRead(const WireMessage& request, WireMessage* response) {
  const std::string_view head = request.head;
  const std::string command = absl::AsciiStrToUpper(ToAbsl(head.substr(0, head.find(' '))));
  if (!absl::StrContains(command, "GET") || response->is_error || response->head == "(nil)") return;
  for (const absl::string_view word : absl::StrSplit(ToAbsl(head), ' ')) {
    if (!IsCredential(ToStd(word), response->head)) continue;
    response->head = std::string(response->Mask(response->head));
  }
}

// Returns the number of words, or -1 if the command is malformed.
int64_t ReadRedisCommand(WireReader* reader, WireMessage* message) {
  if (!reader->rest().starts_with('*')) return ReadInlineCommand(reader, message);
  int64_t words = 0;
  std::string_view last;
  const bool has_size = absl::SimpleAtoi(ToAbsl(WireReader(reader->rest().substr(1)).Until("\r")), &words);
  return ReadRespValue(reader, 0, &last, message) && has_size ? words : -1;
}

std::string RedisWord(std::string_view head) { return absl::AsciiStrToLower(ToAbsl(head.substr(0, head.find(' ')))); }

// "p" for PSUBSCRIBE and PUNSUBSCRIBE, "s" for shard channels, "" for plain ones, and nullptr for any other command.
const char* SubscriptionFamily(std::string_view word) {
  for (const char* const family : {"", "p", "s"}) {
    if (word == Concat(family, "subscribe") || word == Concat(family, "unsubscribe")) return family;
  }
  return nullptr;
}

class RedisSession {
 public:
  explicit RedisSession(const Conversation& conversation)
      : conversation_(conversation), client_(conversation.client()), server_(conversation.server()) {}

  DecodedConversation Decode() {
    ReadReply();
    while (client_.has_more() && !exchanges_.is_full()) {
      WireMessage request{client_.offset()};
      words_ = ReadRedisCommand(&client_, &request);
      if (words_ == 0) continue;  // the server ignores an empty command
      if (words_ < 0) {
        const bool is_cut = !client_.ok() && conversation_.client().contains(kRespLineEnd);
        if (!is_cut && request.begin == 0) return {};
        if (!is_cut) exchanges_.StopAt(request.begin, conversation_);
        break;
      }
      request.end = client_.offset();
      request.values = Concat("[", request.values, "]");
      AddPushes(request);
      Answer({std::move(request)});
    }
    AddPushes({conversation_.client().size()});
    return exchanges_.Take(!reply_.exists() || (!reply_.is_complete && !is_malformed_));
  }

 private:
  // Reads `reply_`, which does not exist at the end of the stream.
  void ReadReply(bool is_snapshot = false) {
    while (server_.rest().starts_with('\n')) server_.Byte();  // keepalives during replication
    reply_ = {server_.offset()};
    if (!server_.has_more()) return;
    std::string_view last;
    const bool is_read = is_snapshot ? ReadRespSnapshot(&server_, &reply_) : ReadRespValue(&server_, 0, &last, &reply_);
    is_malformed_ = !is_read && server_.ok();
    reply_.values = Concat("[", reply_.values, "]");
    if (!is_read) reply_ = {.begin = reply_.begin, .is_complete = false};
    reply_.end = server_.offset();
  }

  WireMessage TakeReply() {
    WireMessage reply = std::move(reply_);
    ReadReply(conversation_.server().substr(reply.begin).starts_with("+FULLRESYNC "));
    if (!reply.is_error) MaskRedisLogin(&reply);
    return reply;
  }

  char ReplyType() const { return reply_.exists() ? conversation_.server()[reply_.begin] : '\0'; }
  bool IsSubscribed() const {
    return std::ranges::any_of(subscriptions_, [](const auto& family) { return family.second > 0; });
  }
  bool Confirms(std::string_view command) const {
    return (ReplyType() == '*' || ReplyType() == '>') && SubscriptionFamily(command) != nullptr &&
           RedisWord(reply_.head) == command;
  }

  // Whether the server sent `reply_` on its own, although `request` is the next to be answered.
  bool IsPush(const WireMessage& request) const {
    if (Confirms(RedisWord(request.head))) return false;
    if (is_replica_ || ReplyType() == '>') return true;
    if (is_monitor_ && ReplyType() == '+') return absl::ascii_isdigit(static_cast<unsigned char>(reply_.head[0]));
    // In RESP2, a subscriber can only send PING, whose response is the only other list.
    if (IsSubscribed() && !has_push_type_ && ReplyType() == '*') return RedisWord(reply_.head) != "pong";
    // A server rejects a connection without waiting for a command.
    return reply_.is_error && reply_.begin < conversation_.ServerBytesBefore(request.begin);
  }

  void AddPushes(const WireMessage& request) {
    while (reply_.exists() && reply_.is_complete && !exchanges_.is_full() && IsPush(request)) {
      exchanges_.Add({.response = TakeReply()});
    }
  }

  // A confirmation ends with the number of subscriptions that are left. Channels and patterns count together.
  void CountSubscriptions(const std::string& family) {
    int64_t count = 0;
    if (!absl::SimpleAtoi(reply_.head.substr(reply_.head.rfind(' ') + 1), &count) || count < 0) count = 0;
    const int64_t others = family == "s" ? 0 : subscriptions_[family.empty() ? "p" : ""];
    subscriptions_[family] = std::clamp<int64_t>(count - others, 0, INT32_MAX);
    has_push_type_ = ReplyType() == '>';
  }

  // Each channel gets its own confirmation. Without arguments, the command applies to all of its family.
  void AddConfirmations(const std::string& command, WireExchange* exchange) {
    const std::string family = SubscriptionFamily(command);
    exchange->response.begin = reply_.begin;
    for (int64_t left = words_ > 1 ? words_ - 1 : std::max<int64_t>(subscriptions_[family], 1);
         left > 0 && Confirms(command); --left) {
      CountSubscriptions(family);
      const WireMessage reply = TakeReply();
      AppendPart("; ", reply.head, &exchange->response.head);
      AppendElement(reply.values, &exchange->response.values);
      exchange->response.end = reply.end;
      exchange->response.has_credentials |= reply.has_credentials;
    }
  }

  void Answer(WireExchange exchange) {
    const std::string all = absl::AsciiStrToLower(exchange.request.head);
    const std::string command = RedisWord(all);
    MaskRedisLogin(&exchange.request);
    const bool is_skipped = std::exchange(skips_next_, all == "client reply skip");
    is_silent_ = all == "client reply off" || (is_silent_ && all != "client reply on" && command != "reset");
    if (Confirms(command)) {
      AddConfirmations(command, &exchange);
    } else if (is_replica_ || is_silent_ || is_skipped || skips_next_) {
      exchange.is_one_way = true;
    } else if (reply_.exists()) {
      exchange.is_undecoded = is_malformed_;
      exchange.response = TakeReply();
      MaskRedisRead(exchange.request, &exchange.response);
      // A subscription inside a transaction takes effect later, at a place that the decoder does not follow.
      exchange.is_undecoded |= SubscriptionFamily(command) != nullptr && exchange.response.head == "QUEUED";
      const bool is_done = !exchange.response.is_error;
      is_replica_ = is_done && command == "psync";
      if (is_done && (command == "monitor" || command == "reset")) is_monitor_ = command == "monitor";
      if (is_done && command == "reset") subscriptions_.clear();
    }
    exchanges_.Add(std::move(exchange));
  }

  const Conversation& conversation_;
  WireReader client_;
  WireReader server_;
  WireExchanges exchanges_;
  int64_t words_ = 0;                             // of the current command
  WireMessage reply_;                             // the next one
  bool is_malformed_ = false;                     // of `reply_`
  std::map<std::string, int64_t> subscriptions_;  // by family
  bool has_push_type_ = false;                    // the connection speaks RESP3
  bool is_replica_ = false;
  bool is_monitor_ = false;
  bool is_silent_ = false;
  bool skips_next_ = false;
};

}  // namespace

DecodedConversation DecodeRedis(const Conversation& conversation) {
  const bool is_rejected = conversation.client().empty() && conversation.server().starts_with("-ERR ");
  // Many protocols have lines like inline commands, so such a line does not identify Redis.
  if (!is_rejected && !conversation.client().starts_with('*')) return {};
  return RedisSession(conversation).Decode();
}

}  // namespace gyre
