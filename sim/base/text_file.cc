#include "sim/base/text_file.h"

#include <algorithm>

#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/utf8.h"

namespace gyre {

std::string NormalizeText(std::string bytes) {
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
  if (bytes.starts_with(kByteOrderMark)) bytes.erase(0, kByteOrderMark.size());
  absl::StrReplaceAll({{"\r\n", "\n"}, {"\r", "\n"}}, &bytes);
  return bytes;
}

absl::Status CheckText(std::string_view text) {
  const size_t wrong = std::min(FirstInvalidUtf8(text), text.find('\0'));
  if (wrong >= text.size()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      Concat("line ", 1 + std::ranges::count(text.substr(0, wrong), '\n'),
             " is not UTF-8 text; unpack the file if it is compressed, or convert it with a command such as "
             "`iconv -f utf-16 -t utf-8`"));
}

absl::StatusOr<std::string> DecodeText(std::string bytes) {
  std::string text = NormalizeText(std::move(bytes));
  if (const absl::Status status = CheckText(text); !status.ok()) return status;
  return text;
}

absl::StatusOr<std::string> ReadTextFile(const std::string& path) {
  absl::StatusOr<std::string> text = ReadFile(path);
  if (!text.ok()) return text;
  text = DecodeText(*std::move(text));
  if (text.ok()) return text;
  return absl::InvalidArgumentError(Concat("cannot read ", path, ": ", text.status().message()));
}

}  // namespace gyre
