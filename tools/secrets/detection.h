// Decides what looks like a secret: a field of a message, an environment variable, or a file. These rules are lists,
// so they miss secrets. They decide what gets masked and what needs --include, but never what is safe to share.
// Pure functions, any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace gyre {

// The words of a name, in lower case and without digits: "user[newPassword2]" has "user", "new" and "password".
std::vector<std::string> WordsOfName(std::string_view name);

// Whether a header, parameter, column or field with this name holds a credential: "Authorization", "password1".
bool IsCredentialName(std::string_view name);
// Whether that field's value must be masked. A numeric "token" is a fencing token, which a report needs.
bool IsCredential(std::string_view name, std::string_view value);

// For an environment variable. Decides by the words of the name (API_TOKEN, PGPASSWORD) and by the value
// (a URL with a login, a known token format).
bool LooksSecret(std::string_view name, std::string_view value);

// Whether the path names a well-known file of credentials, such as ~/.netrc.
bool IsCredentialPath(const std::string& path);
// Whether a text has a private key in PEM format, also as a JSON string or with CRLF line ends.
bool HasPrivateKey(std::string_view text);

}  // namespace gyre
