#include "tools/wire/grpc.h"

#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "sim/base/hex.h"
#include "tools/wire/compression.h"
#include "tools/wire/exchange.h"
#include "tools/wire/wire_reader.h"

namespace gyre {
namespace {

constexpr int kMaxProtobufDepth = 8;

enum ProtobufType { kProtobufVarint = 0, kProtobufFixed64 = 1, kProtobufBytes = 2, kProtobufFixed32 = 5 };

uint64_t ReadVarint(WireReader* reader) {
  uint64_t value = 0;
  for (int shift = 0; shift < 64; shift += 7) {
    const uint8_t byte = reader->Byte();
    value |= uint64_t{byte & 0x7fu} << shift;
    if (byte < 0x80) break;
  }
  return value;
}

std::optional<std::string> ProtobufText(std::string_view bytes, int depth);

std::string ProtobufOrBytes(std::string_view bytes, int depth) {
  std::optional<std::string> text = ProtobufText(bytes, depth);
  return text.has_value() ? *std::move(text) : TextOrSize(bytes);
}

// A string, a nested message and binary data have the same wire type. The tag of field 1 is a line feed.
std::string ProtobufBytesText(std::string_view bytes, int depth) {
  if (IsPlainText(bytes) && !bytes.starts_with('\n')) return Concat("\"", TextOrSize(bytes), "\"");
  return ProtobufOrBytes(bytes, depth);
}

std::optional<std::string> ProtobufText(std::string_view bytes, int depth) {
  if (depth > kMaxProtobufDepth) return std::nullopt;
  std::string text;
  for (WireReader reader(bytes); reader.has_more() && text.size() <= MaxWireText();) {
    const uint64_t tag = ReadVarint(&reader);
    const uint64_t type = tag & 7;
    std::string value;
    if (type == kProtobufVarint) value = Concat(ReadVarint(&reader));
    // These are integers or floating-point numbers, and only the schema says which.
    if (type == kProtobufFixed64) value = absl::StrFormat("0x%016x", reader.LittleEndian(8));
    if (type == kProtobufFixed32) value = absl::StrFormat("0x%08x", reader.LittleEndian(4));
    if (type == kProtobufBytes) value = ProtobufBytesText(reader.Take(ReadVarint(&reader)), depth + 1);
    if (value.empty() || tag >> 3 == 0 || !reader.ok()) return std::nullopt;
    AppendPart(", ", Concat(tag >> 3, ": ", value), &text);
  }
  return Concat("{", text, "}");
}

}  // namespace

std::string GrpcStatusName(std::string_view code) {
  // Abseil's status codes are those of gRPC.
  uint32_t number = 0;
  if (absl::SimpleAtoi(ToAbsl(code), &number) && number <= static_cast<uint32_t>(absl::StatusCode::kUnauthenticated)) {
    return absl::StatusCodeToString(static_cast<absl::StatusCode>(number));
  }
  return "UNKNOWN";
}

std::string GrpcStatusMessage(std::string_view encoded) { return TextOrSize(PercentDecoded(encoded)); }

std::string GrpcMessagesText(std::string_view bytes) {
  std::string text;
  for (WireReader reader(bytes); reader.has_more() && text.size() <= MaxWireText();) {
    const bool is_compressed = reader.Byte() != 0;
    const std::string_view message = reader.Take(reader.BigEndian(4));
    if (!reader.ok()) break;
    AppendPart("\n", is_compressed ? ProtobufOrBytes(Decompressed(message), 0) : ProtobufOrBytes(message, 0), &text);
  }
  return text;
}

}  // namespace gyre
