#include "tools/explain/connection_table.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <string_view>

#include "sim/base/concat.h"
#include "sim/history/journal.h"
#include "sim/history/packet.h"
#include "tests/unit/tools/golden.h"
#include "tools/explain/journal_text.h"

namespace gyre::connections_test {
namespace {

using Kind = Packet::Kind;
using RecordKind = JournalRecord::Kind;

// Writes the journal of two nodes, a and b, which send each other packets.
class Wire {
 public:
  explicit Wire(const std::string& path) : journal_(*JournalWriter::Open(path)) {
    Append(RecordKind::kEndpoint, 0, 0, "a");
    Append(RecordKind::kEndpoint, 1, 0, "b");
  }
  ~Wire() { REQUIRE(journal_->Close().ok()); }

  void Wait(int64_t ms) { now_ = now_ + Milliseconds(ms); }
  void Die(uint32_t node, std::string_view how) { Append(RecordKind::kDeath, node, 0, how); }
  // A packet of connection `count`, which a made from its port 40000 + count to b's port 80. `becomes` of it: "" if it
  // arrives, "-" if it is under way at the end, else the reason for its loss.
  void Send(uint32_t count, uint32_t src, Kind kind, std::string bytes = "", std::string_view becomes = "") {
    Packet packet;
    packet.kind = kind;
    packet.src = src;
    packet.dest = 1 - src;
    packet.connection = {0, 0, count};
    const auto high = static_cast<uint16_t>(40'000 + count);
    packet.src_port = src == 0 ? high : 80;
    packet.dest_port = src == 0 ? 80 : high;
    packet.bytes = std::move(bytes);
    Append(RecordKind::kPacket, src, ++last_, ToText(Summarize(packet)));
    if (becomes == "-") return;
    Wait(1);
    Append(becomes.empty() ? RecordKind::kReceive : RecordKind::kDrop, 1 - src, last_, becomes);
  }

 private:
  void Append(RecordKind kind, uint32_t node, uint64_t message, std::string_view text) {
    JournalRecord record;
    record.kind = kind;
    record.time = now_;
    record.node = NodeId(node);
    record.peer = NodeId(1 - node);
    record.message = MessageId(message);
    record.text = text;
    journal_->Append(record);
  }

  std::unique_ptr<JournalWriter> journal_;
  Instant now_;
  uint64_t last_ = 0;
};

// A datagram: the header of IP, 20 bytes of which the tenth is the protocol, then 8 of UDP or ICMP.
std::string Datagram(char protocol, std::string_view content) {
  std::string packet(28, '\0');
  packet[0] = 0x45;
  packet[9] = protocol;
  return packet += content;
}

void WriteConnections(const std::string& path) {
  Wire wire(path);
  wire.Send(1, 0, Kind::kSyn);
  wire.Send(1, 1, Kind::kAccept);
  wire.Send(1, 0, Kind::kData, "GET / HTTP/1.0\r\nHost: b\r\n\r\n");
  wire.Send(1, 1, Kind::kData, "HTTP/1.0 200 OK\r\n\r\nhello");
  wire.Send(1, 1, Kind::kFin);
  wire.Send(1, 0, Kind::kFin);
  wire.Send(2, 0, Kind::kSyn);
  wire.Send(2, 1, Kind::kRefuse);
  wire.Send(3, 0, Kind::kSyn, "", "time-out");
  wire.Send(4, 0, Kind::kSyn);
  wire.Send(4, 1, Kind::kAccept);
  wire.Send(4, 1, Kind::kData, std::string("\0\1\x1b[2J\xff", 7));
  wire.Send(4, 0, Kind::kFin);
  wire.Send(4, 1, Kind::kReset);
  wire.Send(5, 0, Kind::kSyn);
  wire.Send(5, 1, Kind::kAccept);
  wire.Send(5, 0, Kind::kFin);  // b goes on sending
  wire.Send(6, 0, Kind::kDatagram, Datagram(17, "question"));
  wire.Send(6, 1, Kind::kDatagram, Datagram(17, "the answer"));
  wire.Send(6, 0, Kind::kDatagram, Datagram(17, "question"), "loss");
  wire.Send(7, 0, Kind::kSyn);
  wire.Send(7, 1, Kind::kAccept);
  wire.Wait(1);
  // The kernel of a node that is killed closes what is open.
  wire.Send(7, 1, Kind::kFin, "", "-");
  wire.Die(1, "killed by the nemesis");
  wire.Send(7, 0, Kind::kFin);
  wire.Send(8, 0, Kind::kSyn, "", "-");
}

std::string Table(const std::string& path, const ConnectionFilter& filter) {
  std::string text;
  const auto print = [&](std::string_view line) { text += Concat(line, "\n"); };
  REQUIRE(PrintConnections(path, filter, print).ok());
  return text;
}

TEST_CASE("the connections of a run, and the packets that they are made from") {
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/journal";
  WriteConnections(path);
  std::string packets;
  JournalFilter sent;
  sent.type = "packet";
  REQUIRE(PrintJournal(path, sent, [&](std::string_view line) { packets += Concat(line, "\n"); }).ok());
  ConnectionFilter middle;
  middle.from = middle.to = Instant() + Milliseconds(8);
  ConnectionFilter nothing;
  nothing.node = "c";
  CheckGolden("connections.txt", Concat("all\n", Table(path, {}), "\nat 0.008\n", Table(path, middle),
                                        "\nof a node that is not there\n", Table(path, nothing), "\npackets\n",
                                        packets));
}

}  // namespace
}  // namespace gyre::connections_test
