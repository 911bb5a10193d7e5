#include "sim/base/colors.h"

namespace gyre {

std::string WithoutColors(std::string_view text, std::string_view commands) {
  std::string plain;
  plain.reserve(text.size());
  for (size_t i = 0; i < text.size(); ++i) {
    const size_t end = text.substr(i, 2) == "\x1b[" ? text.find_first_not_of("0123456789;", i + 2) : text.size();
    if (end < text.size() && commands.contains(text[end])) {
      i = end;
    } else {
      plain.push_back(text[i]);
    }
  }
  return plain;
}

}  // namespace gyre
