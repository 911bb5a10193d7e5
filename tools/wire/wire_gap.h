// WireGap: why the decoded requests of a connection do not show all that was sent. Plain values.
#pragma once

#include <cstdint>

namespace gyre {

// A connection with several gaps has the last one in this order.
enum class WireGap : uint8_t {
  kNone,
  kBinary,     // a value shows only as its size
  kCut,        // a text exceeds MaxWireText
  kSkipped,    // the decoder kept its place, but does not show a part, such as the data of COPY
  kUndecoded,  // the decoder stopped before the end
  kTooMuch,    // the connection or the run exceeds a limit on memory
  kCompressed,
  kEncrypted,
  kUnknownProtocol,
  kDatagram,
};

}  // namespace gyre
