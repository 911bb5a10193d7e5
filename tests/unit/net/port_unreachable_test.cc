#include "sim/base/hex.h"
#include "sim/net/port_unreachable.h"

#include <doctest/doctest.h>

#include <string>

#include "absl/strings/escaping.h"

namespace gyre {
namespace {

std::string Answer(const char* packet) {
  return absl::BytesToHexString(PortUnreachable(BytesOfHex(packet).value()));
}

// From 10.0.0.1:40000 to port 7000 of 10.0.0.2, with the byte "x".
constexpr char kDatagram[] = "4500001d000040004011e6cd0a0000010a0000029c401b580009000078";

TEST_CASE("a datagram for a closed port comes back in an ICMP packet, as Linux sends it") {
  CHECK(Answer(kDatagram) ==
        "4500003900000000400166c20a0000020a000001"  // the addresses are exchanged
        "03030d5b00000000"                          // destination unreachable, port unreachable
        "4500001d000040004011e6cd0a0000010a0000029c401b580009000078");
  const std::string six =
      "6000000000091140fd000000000000000000000000000001fd000000000000000000000000000002"
      "9c401b580009000078";
  const std::string answer = Answer(six.c_str());
  CHECK(answer.substr(0, 80) == "6000000000393a40fd000000000000000000000000000002fd000000000000000000000000000001");
  CHECK(answer.substr(80, 16) == "0104699300000000");
  CHECK(answer.substr(96) == six);
}

TEST_CASE("groups, other protocols and what is no packet get no answer") {
  CHECK(Answer("") == "");
  CHECK(Answer("6c617465") == "");
  CHECK(Answer("4500001d000040004006e6cd0a0000010a0000029c401b580009000078") == "");  // TCP
  CHECK(Answer("4500001d000040004011e6cd0a0000010a0000ff9c401b580009000078") == "");  // to all
  CHECK(Answer("4500001d000040004011e6cd0a000001e00000019c401b580009000078") == "");  // to a group
}

}  // namespace
}  // namespace gyre
