// Packets in words, by what real servers send.
#include "sim/history/packet_text.h"

#include <doctest/doctest.h>

#include <string>

namespace gyre::packet_text_test {
namespace {

using namespace std::string_view_literals;

struct Row {
  std::string_view bytes;
  std::string_view text;   // that is in them
  std::string_view label;  // beside the arrow
  std::string_view type;
};

TEST_CASE("what packets of known protocols carry") {
  const Row kRows[] = {
      {"GET /version HTTP/1.1\r\nHost: n0:2380\r\nUse"sv, "GET /version", "GET /version", "port 2380 GET"},
      {"HTTP/1.1 200 OK\r\nContent-Type: app"sv, "200 OK", "200 OK", "port 2380 200"},
      {"*3\r\n$3\r\nset\r\n$1\r\n6\r\n$1\r\n3\r\n"sv, "set 6 3", "set 6 3", "port 2380 SET"},
      {"$1\r\n3\r\n"sv, "3", "3", "port 2380"},
      {"+OK\r\n"sv, "+OK", "+OK", "port 2380"},
      {"PUB log.9 _R.1 5\r\nhello\r\n"sv, "PUB log.9 _R.1 5 hello", "PUB log.9 _R.1 5 hello", "port 2380 PUB"},
      {"RMSG $SYS $NRG.R.a 17\r\n\1\0\0\0"sv, "RMSG $SYS $NRG.R.a 17", "RMSG $SYS $NRG.R.a 17", "port 2380 RMSG"},
      {"Q\0\0\0\012BEGIN\0"sv, "BEGIN", "BEGIN", "port 2380 BEGIN"},
      {"Q\0\0\0jINSERT INTO lists VALUES ("sv, "INSERT INTO lists VALUES (", "INSERT INTO lists VALUES (",
       "port 2380 INSERT"},
      {"C\0\0\0\017INSERT 0 1\0Z\0\0\0\005T"sv, "INSERT 0 1", "INSERT 0 1", "port 2380 INSERT"},
      // PostgreSQL's row with the values 5 and 12; ZooKeeper's path and data.
      {"D\0\0\0\021\0\002\0\0\0\0015\0\0\0\00212"sv, "5 12", "18 B: 5 12", "port 2380"},
      {"\0\0\0\005\0\0\0\001\0\0\0\007/gyre/6\0\0\0\0013"sv, "/gyre/6 3", "/gyre/6 3", "port 2380"},
      // etcd's stream: a chunk with an entry that sets 2 to 4, and one of which nothing is text.
      {"55\r\n\0\0\0\0\0\0\0M\x08\x02\x10\xc2\xd8\"\x06\n\x01" "2\x12\x01" "4\xa2\x06\n"sv, "2 4", "28 B: 2 4",
       "port 2380"},
      {"11\r\n\x01\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\xc3\r\n"sv, "", "23 B", "port 2380"},
      {"gr\xc3\xbc\xc3\x9f \xe2\x82"sv, "gr\xc3\xbc\xc3\x9f ", "gr\xc3\xbc\xc3\x9f ", "port 2380"},
  };
  for (const Row& row : kRows) {
    CAPTURE(std::string(row.bytes));
    PacketSummary packet;
    packet.connection = {1, 0, 7};
    packet.src_port = 2380;
    packet.dest_port = 32773;
    packet.start = row.bytes;
    packet.size = row.bytes.size();
    CHECK(TextIn(row.bytes) == row.text);
    CHECK(PacketInWords(packet) == row.label);
    CHECK(PacketType(packet, 0) == row.type);
  }
}

TEST_CASE("packets without content, and sizes") {
  PacketSummary packet;
  packet.kind = Packet::Kind::kSyn;
  packet.connection = {1, 0, 7};
  packet.src_port = 32773;
  packet.dest_port = 2380;
  CHECK(PacketType(packet, 1) == "port 2380 connect");
  CHECK(PacketInWords(packet) == "connect");
  packet.kind = Packet::Kind::kData;
  CHECK(PacketInWords(packet) == "probe");
  CHECK(SizeInWords(999) == "999 B");
  CHECK(SizeInWords(1'250) == "1.2 kB");
  CHECK(SizeInWords(48'499) == "48 kB");
  CHECK(SizeInWords(9'990'000) == "9.9 MB");
}

}  // namespace
}  // namespace gyre::packet_text_test
