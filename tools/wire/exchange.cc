#include "tools/wire/exchange.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/escaping.h"
#include "sim/base/concat.h"
#include "sim/base/utf8.h"
#include "tools/wire/credentials.h"

namespace gyre {

void Conversation::ClientSends(std::string_view bytes) {
  turns_.emplace_back(client_.size(), server_.size());
  client_.append(bytes);
}

size_t Conversation::ServerBytesBefore(size_t offset) const {
  if (offset >= client_.size()) return server_.size();
  return std::prev(std::upper_bound(turns_.begin(), turns_.end(), std::pair(offset, SIZE_MAX)))->second;
}

void WireMessages::Add(WireMessage message) {
  if (is_full()) return;
  bytes_ += message.head.size() + message.body.size();
  all_.push_back(std::move(message));
}

std::vector<WireExchange> PairInOrder(WireMessages requests, WireMessages responses) {
  std::vector<WireExchange> exchanges(requests.all().size());
  for (size_t i = 0; i < exchanges.size(); ++i) {
    exchanges[i].request = std::move(requests.all()[i]);
    if (i < responses.all().size()) exchanges[i].response = std::move(responses.all()[i]);
  }
  return exchanges;
}

void AppendPart(std::string_view separator, std::string_view part, std::string* text) {
  if (part.empty() || text->size() > kMaxWireText) return;
  if (!text->empty()) text->append(separator);
  text->append(part.substr(0, kMaxWireText + 1));
  if (text->size() <= kMaxWireText) return;
  text->resize(kMaxWireText);
  text->append("... (truncated)");
}

void AppendValue(std::string_view name, std::string_view value, std::string* text, WireMessage* message) {
  const bool is_secret = !name.empty() && IsCredential(name, value);
  message->has_credentials |= is_secret;
  AppendPart(", ", is_secret ? kMasked : value, text);
}

bool IsPlainText(std::string_view bytes) {
  const auto is_control = [](unsigned char c) { return c < ' ' && c != '\n' && c != '\r' && c != '\t'; };
  return std::none_of(bytes.begin(), bytes.end(), is_control) && FirstInvalidUtf8(bytes) == bytes.size();
}

std::string TextOrSize(std::string_view bytes) {
  constexpr size_t kMaxHexBytes = 16;
  if (IsPlainText(bytes)) return std::string(bytes.substr(0, kMaxWireText + 1));
  if (bytes.size() <= kMaxHexBytes) return Concat("0x", absl::BytesToHexString(ToAbsl(bytes)));
  return Concat("(", bytes.size(), " bytes)");
}

}  // namespace gyre
