// gyre's own libvoidstar.so, which is embedded in gyre. Any thread.
#pragma once

#include <string_view>

namespace gyre {

std::string_view SdkLibraryFile();

}  // namespace gyre
