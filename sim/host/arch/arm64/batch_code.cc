// arm64 has no snapshots. A thread there has several more register sets, and its own pointer authentication keys.
#include "sim/host/arch/batch_code.h"

#include <elf.h>

namespace gyre {

absl::Span<const uint8_t> BatchCode() { return {}; }

int ExtendedRegisterSet() { return NT_FPREGSET; }

}  // namespace gyre
