// Signals as people write them. Any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace gyre {

// "SIGINT", "INT" or "2", as Docker accepts them.
std::optional<uint32_t> ParseSignal(const std::string& text);

}  // namespace gyre
