// Escapes text for XML and HTML. Pure, any thread.
#pragma once

#include <string>
#include <string_view>

namespace gyre {

// For an element or a quoted attribute. U+FFFD replaces invalid UTF-8, and each character that XML 1.0 forbids.
std::string XmlText(std::string_view text);

}  // namespace gyre
