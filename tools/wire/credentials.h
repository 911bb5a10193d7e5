// Masks credentials in decoded text, because reports get attached to public issues. Pure functions, any thread.
#pragma once

#include <string>
#include <string_view>

namespace gyre {

inline constexpr std::string_view kMasked = "***";

// Whether a header, parameter or field with this name holds a credential: "Authorization", "db_password".
bool IsCredentialName(std::string_view name);

// Masks the values in password=x, "api_key": "x", PASSWORD 'x', IDENTIFIED BY 'x' and scheme://user:x@host. Returns
// whether there were any.
bool MaskCredentials(std::string* text);

}  // namespace gyre
