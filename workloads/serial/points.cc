#include "workloads/serial/points.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

// The ends of the first words, because a byte of a length prefix may look like a letter. Hexadecimal words are ids.
std::string FirstWordsOf(std::string_view text) {
  constexpr size_t kLetters = 4;
  constexpr size_t kWords = 4;
  std::string words;
  const bool is_tls = text.starts_with("\x17\x03");
  for (size_t at = 0; at < text.size() && words.size() < kWords * kLetters && !is_tls;) {
    const size_t end = std::min(text.find_first_not_of("abcdefghijklmnopqrstuvwxyz", at), text.size());
    if (end - at >= kLetters && text.find_first_not_of("abcdef", at) < end)
      words += text.substr(end - kLetters, kLetters);
    at = end + 1;
  }
  return words;
}

SendPoint::Effect EffectOfSend(std::string_view text) {
  const auto first = [&](std::initializer_list<std::string_view> verbs) {
    size_t at = std::string_view::npos;
    for (const std::string_view verb : verbs) at = std::min(at, text.find(verb));
    return at;
  };
  const size_t write = first({"commit", "delete", "insert", "post ", "put ", "set\r", "update", "write"});
  const size_t read = first({"get", "pop\r", "read", "select"});
  if (write != read) return write < read ? SendPoint::Effect::kWrite : SendPoint::Effect::kRead;
  return FirstWordsOf(text).empty() ? SendPoint::Effect::kRead : SendPoint::Effect::kUnknown;
}

}  // namespace

SendPoint PointNamer::Next(const DataSend& send, bool is_in_flight) {
  constexpr size_t kHeadBytes = 80;
  const std::string head = absl::AsciiStrToLower(ToAbsl(send.bytes.substr(0, kHeadBytes)));
  const std::string kind = Concat(send.src, " ", send.dest, " ", send.is_from_client ? "" : FirstWordsOf(head));
  has_response_ = has_response_ || send.is_to_client;
  const bool is_rest_of_request = send.is_from_client && std::exchange(has_request_, true) && !has_response_;
  const bool is_inner = !send.is_from_client && !send.is_to_client;
  return {Concat(kind, " ", ++counts_[kind]), std::string(send.src), std::string(send.dest),
          is_inner ? EffectOfSend(head) : SendPoint::Effect::kRead, is_in_flight && (is_inner || is_rest_of_request)};
}

std::vector<SendPoint> ChoosePoints(std::vector<SendPoint> points, size_t count, Draw& draw) {
  if (points.empty()) return points;
  const std::string first = std::ranges::min(points, {}, &SendPoint::effect).name;
  Shuffle(points, draw);
  std::ranges::stable_sort(points, {},
                           [&](const SendPoint& point) { return std::pair(point.name != first, point.effect); });
  if (points.size() <= count) return points;
  std::swap(points[count - 1], points[count - 1 + draw.Below(points.size() - count + 1)]);
  points.resize(count);
  return points;
}

}  // namespace gyre
