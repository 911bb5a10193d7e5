// The OIDs of built-in types are the same in every version. Those of enums, domains and extensions differ between
// databases, so their values stay bytes.
#include "tools/wire/postgresql_values.h"

#include <algorithm>
#include <bit>
#include <chrono>
#include <optional>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "tools/wire/exchange.h"
#include "tools/wire/wire_reader.h"

namespace gyre {
namespace {

using PgText = std::optional<std::string>;

constexpr int64_t kMicrosPerDay = 86'400'000'000;

int64_t PgSigned(std::string_view bytes) {
  const size_t unused = 64 - 8 * bytes.size();
  return static_cast<int64_t>(WireReader(bytes).BigEndian(bytes.size()) << unused) >> unused;
}

PgText PgBool(std::string_view bytes) { return bytes[0] == 0 ? "f" : "t"; }
PgText PgInteger(std::string_view bytes) { return Concat(PgSigned(bytes)); }
PgText PgOid(std::string_view bytes) { return Concat(WireReader(bytes).BigEndian(4)); }
PgText PgFloat(std::string_view bytes) {
  return FloatText(std::bit_cast<float>(static_cast<uint32_t>(PgSigned(bytes))));
}
PgText PgDouble(std::string_view bytes) { return FloatText(std::bit_cast<double>(PgSigned(bytes))); }
PgText PgString(std::string_view bytes) { return TextOrSize(bytes); }
PgText PgJsonb(std::string_view bytes) { return bytes.starts_with('\1') ? PgString(bytes.substr(1)) : std::nullopt; }
PgText PgBytea(std::string_view bytes) {
  return Concat("\\x", absl::BytesToHexString(ToAbsl(bytes.substr(0, MaxWireText()))));
}

PgText PgUuid(std::string_view bytes) {
  std::string text = absl::BytesToHexString(ToAbsl(bytes));
  for (const size_t at : {8, 13, 18, 23}) text.insert(at, "-");
  return text;
}

// `days` count from 2000-01-01.
PgText PgDay(int64_t days) {
  constexpr int64_t kFirstDay = -730'119;  // 0001-01-01
  constexpr int64_t kLastDay = 2'921'939;  // 9999-12-31
  if (days < kFirstDay || days > kLastDay) return std::nullopt;
  const std::chrono::sys_days epoch = std::chrono::year(2000) / 1 / 1;
  const std::chrono::year_month_day date = epoch + std::chrono::days(days);
  return absl::StrFormat("%04d-%02d-%02d", static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                         static_cast<unsigned>(date.day()));
}

std::string PgClock(int64_t micros) {
  const int64_t seconds = micros / 1'000'000;
  std::string text =
      absl::StrFormat("%02d:%02d:%02d.%06d", seconds / 3600, seconds / 60 % 60, seconds % 60, micros % 1'000'000);
  text.resize(text.find_last_not_of('0') + 1);
  if (text.back() == '.') text.pop_back();
  return text;
}

PgText PgDate(std::string_view bytes) { return PgDay(PgSigned(bytes)); }
PgText PgTime(std::string_view bytes) { return PgSigned(bytes) < 0 ? PgText() : PgClock(PgSigned(bytes)); }

PgText PgTimestamp(std::string_view bytes) {
  const int64_t rest = PgSigned(bytes) % kMicrosPerDay;
  const PgText day = PgDay(PgSigned(bytes) / kMicrosPerDay - (rest < 0 ? 1 : 0));
  return day.has_value() ? Concat(*day, " ", PgClock(rest < 0 ? rest + kMicrosPerDay : rest)) : day;
}

PgText PgTimestampInUtc(std::string_view bytes) {
  const PgText text = PgTimestamp(bytes);
  return text.has_value() ? *text + "+00" : text;
}

// The digits have base 10,000. `weight` is the exponent of the first one, and `scale` the number of decimals.
PgText PgNumeric(std::string_view bytes) {
  constexpr uint64_t kNegative = 0x4000;
  WireReader reader(bytes);
  const auto count = static_cast<int64_t>(reader.BigEndian(2));
  const int64_t weight = static_cast<int16_t>(reader.BigEndian(2));
  const uint64_t sign = reader.BigEndian(2);
  const size_t scale = reader.BigEndian(2);
  if (!reader.ok() || std::ssize(reader.rest()) != 2 * count) return std::nullopt;
  if (sign == 0xc000 || sign == 0xd000 || sign == 0xf000) {
    return sign == 0xc000 ? "NaN" : sign == 0xd000 ? "Infinity" : "-Infinity";
  }
  // Eight bytes can stand for thousands of zeros.
  constexpr int64_t kMaxDigits = 400;
  if ((sign & ~kNegative) != 0 || 4 * weight > kMaxDigits || scale > kMaxDigits) return std::nullopt;
  const auto digit = [&](int64_t i) {
    return i < 0 || i >= count ? 0 : WireReader(reader.rest().substr(static_cast<size_t>(2 * i))).BigEndian(2);
  };
  std::string text = Concat(sign == kNegative ? "-" : "", weight < 0 ? 0 : digit(0));
  for (int64_t i = 1; i <= weight; ++i) absl::StrAppendFormat(&text, "%04d", digit(i));
  std::string decimals;
  for (int64_t i = weight + 1; decimals.size() < scale; ++i) absl::StrAppendFormat(&decimals, "%04d", digit(i));
  return scale == 0 ? text : Concat(text, ".", decimals.substr(0, scale));
}

struct PgType {
  uint64_t oid;
  uint64_t array_oid;
  size_t size;  // bytes; 0 if it varies
  PgText (*text)(std::string_view bytes);
};

constexpr PgType kPgTypes[] = {
    {16, 1000, 1, PgBool},              // bool
    {17, 1001, 0, PgBytea},             // bytea
    {18, 1002, 1, PgString},            // char
    {19, 1003, 0, PgString},            // name
    {20, 1016, 8, PgInteger},           // int8
    {21, 1005, 2, PgInteger},           // int2
    {23, 1007, 4, PgInteger},           // int4
    {25, 1009, 0, PgString},            // text
    {26, 1028, 4, PgOid},               // oid
    {114, 199, 0, PgString},            // json
    {142, 143, 0, PgString},            // xml
    {700, 1021, 4, PgFloat},            // float4
    {701, 1022, 8, PgDouble},           // float8
    {1042, 1014, 0, PgString},          // bpchar
    {1043, 1015, 0, PgString},          // varchar
    {1082, 1182, 4, PgDate},            // date
    {1083, 1183, 8, PgTime},            // time
    {1114, 1115, 8, PgTimestamp},       // timestamp
    {1184, 1185, 8, PgTimestampInUtc},  // timestamptz
    {1700, 1231, 0, PgNumeric},         // numeric
    {2950, 2951, 16, PgUuid},           // uuid
    {3802, 3807, 0, PgJsonb},           // jsonb
};

PgText PgScalar(const PgType& type, std::string_view bytes) {
  return type.size == 0 || bytes.size() == type.size ? type.text(bytes) : std::nullopt;
}

// Reads the elements of the dimensions from `level` on.
PgText PgElements(const PgType& type, const std::vector<uint64_t>& lengths, size_t level, WireReader* reader) {
  if (level == lengths.size()) {
    const uint64_t size = reader->BigEndian(4);
    if (size == UINT32_MAX) return "NULL";
    PgText text = PgScalar(type, reader->Take(size));
    if (!text.has_value() || !reader->ok()) return std::nullopt;
    const bool is_bare = !text->empty() && text->find_first_of("{},\"\\ \t\r\n") == std::string::npos &&
                         !absl::EqualsIgnoreCase(*text, "null");
    return is_bare ? text : Concat("\"", absl::StrReplaceAll(*text, {{"\\", "\\\\"}, {"\"", "\\\""}}), "\"");
  }
  if (lengths[level] == 0) return std::nullopt;  // an empty array has no dimensions
  std::string text;
  for (uint64_t i = 0; i < lengths[level]; ++i) {
    const PgText element = PgElements(type, lengths, level + 1, reader);
    if (!element.has_value()) return std::nullopt;
    AppendPart(",", *element, &text);
  }
  return Concat("{", text, "}");
}

PgText PgArray(const PgType& type, std::string_view bytes) {
  constexpr uint64_t kMaxDimensions = 6;
  WireReader reader(bytes);
  const uint64_t dimensions = reader.BigEndian(4);
  reader.Take(4);  // whether it has nulls
  if (reader.BigEndian(4) != type.oid || dimensions > kMaxDimensions) return std::nullopt;
  std::vector<uint64_t> lengths;
  while (lengths.size() < dimensions) {
    lengths.push_back(reader.BigEndian(4));
    reader.Take(4);  // the first index
  }
  return dimensions == 0 ? "{}" : PgElements(type, lengths, 0, &reader);
}

}  // namespace

std::string PgBinaryText(uint64_t type, std::string_view bytes) {
  for (const PgType& known : kPgTypes) {
    if (type != known.oid && type != known.array_oid) continue;
    if (const PgText text = (type == known.oid ? PgScalar : PgArray)(known, bytes)) return *text;
  }
  return BytesText(bytes);
}

}  // namespace gyre
