// Decompresses the bodies of HTTP and the messages of gRPC. Any thread.
#pragma once

#include <string>
#include <string_view>

namespace gyre {

// Returns the content of gzip or zstd data, up to a little more than MaxWireText. Returns any other or damaged data
// unchanged, and notes a gap.
std::string Decompressed(std::string_view bytes);

}  // namespace gyre
