// `gyre-fault`, with which a test injects and heals faults. It is the init program under another name. It passes its
// arguments to gyre through getrandom, with flags that Linux rejects, so it needs no socket and no file.
#pragma once

#include <cstddef>

namespace gyre {

inline constexpr char kFaultCommandName[] = "gyre-fault";

// getrandom(text, size, kRequestFaultFlags) submits a request and returns its number.
inline constexpr unsigned kRequestFaultFlags = 0x67797300;
// getrandom(buffer, number, kFaultResponseFlags) writes the error text and returns its size, which is 0 on success. It
// fails with EAGAIN until gyre has handled the request.
inline constexpr unsigned kFaultResponseFlags = 0x67797400;
inline constexpr size_t kMaxFaultTextBytes = 16384;  // of a request or a response

// Returns the exit status.
int RunFaultCommand(int argc, char** argv);

}  // namespace gyre
