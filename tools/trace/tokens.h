// Tokens: the words, numbers and identifiers of a text. They let gyre find one value in an assertion, a URL, a JSON
// body and an SQL statement without parsing any of them. Pure functions, any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace gyre {

// "order-13", "10.0.0.1", "12:30:05" and a UUID are one token each, and "stock:7" is two. The tokens point into `text`.
std::vector<std::string_view> TokensOf(std::string_view text);

// The first `words` tokens without digits. Two lines from one statement of a program usually have the same shape.
std::string ShapeOfText(std::string_view text, size_t words = 16);

// Leaves only the two ends of each long token with digits, such as a hash.
std::string WithShortIds(std::string_view text);

inline bool HasDigit(std::string_view token) { return token.find_first_of("0123456789") != std::string_view::npos; }

}  // namespace gyre
