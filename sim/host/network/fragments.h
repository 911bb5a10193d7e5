// Fragments: reassembles a datagram that the sender's kernel has fragmented, so that it travels as one packet.
// Otherwise the receiver's kernel would keep a partial datagram for 30 s of real time. One thread.
#pragma once

#include <string>
#include <string_view>

namespace gyre {

class Fragments {
 public:
  // Takes the IP packets of one interface, in the order in which they were sent. Returns the whole packet, valid until
  // the next call, or an empty one while fragments are missing.
  std::string_view Join(std::string_view packet);

 private:
  std::string joined_;
};

}  // namespace gyre
