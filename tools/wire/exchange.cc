#include "tools/wire/exchange.h"

#include <algorithm>
#include <charconv>
#include <iterator>

#include "absl/strings/escaping.h"
#include "sim/base/concat.h"
#include "sim/base/json.h"
#include "sim/base/utf8.h"
#include "tools/secrets/detection.h"
#include "tools/secrets/masking.h"

namespace gyre {

void Conversation::ClientSends(std::string_view bytes) {
  turns_.emplace_back(client_.size(), server_.size());
  client_.append(bytes);
}

size_t Conversation::ServerBytesBefore(size_t offset) const {
  if (offset >= client_.size()) return server_.size();
  return std::prev(std::upper_bound(turns_.begin(), turns_.end(), std::pair(offset, SIZE_MAX)))->second;
}

static thread_local bool is_decoding_unmasked = false;
UnmaskedDecoding::UnmaskedDecoding() { is_decoding_unmasked = true; }
UnmaskedDecoding::~UnmaskedDecoding() { is_decoding_unmasked = false; }
bool UnmaskedDecoding::is_active() { return is_decoding_unmasked; }

static thread_local size_t max_text = kMaxWireText;
UncutDecoding::UncutDecoding() { max_text = kMaxWireOutput; }
UncutDecoding::~UncutDecoding() { max_text = kMaxWireText; }
size_t MaxWireText() { return max_text; }

static thread_local WireGap noted_gap = WireGap::kNone;
void NoteGap(WireGap gap) { noted_gap = std::max(noted_gap, gap); }
WireGap TakeNotedGap() { return std::exchange(noted_gap, WireGap::kNone); }

void WireMessage::MaskStatement() {
  if (!is_decoding_unmasked) has_credentials |= MaskSqlLiterals(&head, &masked_values);
}

std::string_view WireMessage::Mask(std::string_view value) {
  if (is_decoding_unmasked) return value;
  has_credentials = true;
  masked_values.emplace_back(value.substr(0, kMaxWireText));
  return kMasked;
}

void WireExchanges::Add(WireExchange exchange) {
  if (is_full()) return;
  for (const WireMessage* message : {&exchange.request, &exchange.response}) {
    bytes_ += message->head.size() + message->body.size();
  }
  if (all_.size() + 1 == kMaxWireMessages || bytes_ >= kMaxWireOutput) {
    exchange.is_undecoded = true;
    NoteGap(WireGap::kTooMuch);
  }
  all_.push_back(std::move(exchange));
}

DecodedConversation WireExchanges::Take(bool is_whole) {
  if (!is_whole && all_.empty()) return {};
  const WireGap gap = is_whole && !is_full() ? WireGap::kNone : WireGap::kUndecoded;
  return {.exchanges = std::move(all_), .gap = gap};
}

void WireExchanges::StopAt(size_t offset, const Conversation& conversation) {
  if (offset < conversation.client().size()) Add({.request = {offset, offset + 1}, .is_undecoded = true});
}

void AppendPart(std::string_view separator, std::string_view part, std::string* text) {
  if (part.empty() || text->size() > max_text) return;
  if (!text->empty()) text->append(separator);
  text->append(part.substr(0, max_text + 1));
  if (text->size() <= max_text) return;
  text->resize(max_text);
  text->append("... (truncated)");
  NoteGap(WireGap::kCut);
}

void AppendElement(std::string_view json, std::string* list) {
  if (!list->empty() && !list->ends_with('[')) *list += ',';
  *list += json;
}

void AppendValue(const WireValue& value, std::string* list) {
  AppendElement(value.has_value() ? "" : "null", list);
  if (value.has_value()) AppendJsonString(*value, *list);
}

void WireRow::Add(std::string_view name, WireValue value) {
  if (value.has_value() && !name.empty() && IsCredential(name, *value)) value = std::string(message_.Mask(*value));
  if (text_.size() <= max_text) AppendValue(value, &values_);
  AppendPart(", ", !value.has_value() ? "NULL" : value->empty() ? "''" : std::string_view(*value), &text_);
}

void WireRow::Finish() {
  if (text_.empty() || message_.body.size() > max_text) return;
  AppendPart(" ", Concat("(", text_, ")"), &message_.body);
  AppendElement(Concat("[", values_, "]"), &message_.values);
}

bool IsPlainText(std::string_view bytes) {
  const auto is_control = [](unsigned char c) { return c < ' ' && c != '\n' && c != '\r' && c != '\t'; };
  return std::none_of(bytes.begin(), bytes.end(), is_control) && FirstInvalidUtf8(bytes) == bytes.size();
}

std::string BytesText(std::string_view bytes) {
  constexpr size_t kMaxHexBytes = 16;
  if (bytes.size() <= kMaxHexBytes) return Concat("0x", absl::BytesToHexString(ToAbsl(bytes)));
  NoteGap(WireGap::kBinary);
  return Concat("(", bytes.size(), " bytes)");
}

std::string TextOrSize(std::string_view bytes) {
  return IsPlainText(bytes) ? std::string(bytes.substr(0, max_text + 1)) : BytesText(bytes);
}

std::string FloatText(float value) {
  char text[32];
  return {text, std::to_chars(text, std::end(text), value).ptr};
}

std::string FloatText(double value) {
  char text[32];
  return {text, std::to_chars(text, std::end(text), value).ptr};
}

}  // namespace gyre
