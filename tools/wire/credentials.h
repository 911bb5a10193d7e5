// Masks credentials in decoded text, because reports get attached to public issues. Pure functions, any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace gyre {

inline constexpr std::string_view kMasked = "***";

// The words of a name, in lower case and without digits: "user[newPassword2]" has "user", "new" and "password".
std::vector<std::string> WordsOfName(std::string_view name);

// Whether a header, parameter, column or field with this name holds a credential: "Authorization", "password1".
bool IsCredentialName(std::string_view name);
// Whether that field's value must be masked. A numeric "token" is a fencing token, which a report needs.
bool IsCredential(std::string_view name, std::string_view value);

// Masks the values of credential fields in JSON (also inside a JSON string), forms, multipart bodies, XML and YAML.
// Also masks PASSWORD 'x', IDENTIFIED BY 'x' and scheme://user:x@host. The text may be cut off anywhere, or be a log
// line that quotes such a body. Returns whether there were any.
bool MaskCredentials(std::string* text);

// The name of a credential among the identifiers of an SQL statement, or "". Only a parser of the server's dialect
// could tell which value goes into that column, so all values of such a statement count as credentials.
std::string_view CredentialInSql(std::string_view statement);
// Masks the string literals of such a statement. Returns whether there were any.
bool MaskSqlLiterals(std::string* statement);

}  // namespace gyre
