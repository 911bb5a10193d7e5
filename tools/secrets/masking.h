// Masks credentials in decoded text, because reports get attached to public issues. Pure functions, any thread.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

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

// The credentials inside a setting, such as the password of a URL or of a connection string.
std::vector<std::string> PasswordsIn(std::string_view setting);
// Whether one of them is long enough to search for.
bool HasPassword(std::string_view setting);

}  // namespace gyre
