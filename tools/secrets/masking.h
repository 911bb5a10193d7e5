// Masks credentials in decoded text, because reports get attached to public issues. Pure functions, any thread.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"

namespace gyre {

inline constexpr std::string_view kMasked = "***";
// A shorter value, such as "postgres", occurs in other texts by chance. So gyre does not search for it.
inline constexpr size_t kMinSearchedSecretBytes = 9;

// Masks the values of credential fields in JSON (also inside a JSON string), forms, multipart bodies, XML and YAML.
// Also masks PASSWORD 'x', IDENTIFIED BY 'x' and scheme://user:x@host. The text may be cut off anywhere, or be a log
// line that quotes such a body. Returns whether there were any.
// `values` gets the masked values, unless it is nullptr.
bool MaskCredentials(std::string* text, std::vector<std::string>* values = nullptr);

// The name of a credential among the identifiers of an SQL statement, or "". Only a parser of the server's dialect
// could tell which value goes into that column, so all values of such a statement count as credentials.
std::string_view CredentialInSql(std::string_view statement);
// Masks the string literals of such a statement. Returns whether there were any.
bool MaskSqlLiterals(std::string* statement, std::vector<std::string>* values);

// Masks known values wherever they occur. It compares a text only with the values that start alike.
class ValueMasker {
 public:
  // Ignores a value that is too short to be told from ordinary text, and a number.
  void Add(std::string_view value);
  bool empty() const { return by_start_.empty(); }
  // Both return whether they masked a value. MaskInPlace keeps the length, for a file with an index.
  bool Mask(std::string* text) const { return Replace(text, kMasked); }
  bool MaskInPlace(std::string* text) const { return Replace(text, ""); }

 private:
  bool Replace(std::string* text, std::string_view mask) const;

  absl::flat_hash_map<std::string, std::vector<std::string>> by_start_;  // the longest value first
};

}  // namespace gyre
