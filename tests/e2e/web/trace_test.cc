// The trace of a journal against what a look at every record says, on drawn journals; windows, chains and what is under
// way likewise.
#include "checkers/witness.h"
#include "tools/trace/trace.h"

#include <doctest/doctest.h>
#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/base/file.h"
#include "sim/base/json.h"
#include "sim/base/rng.h"
#include "tests/e2e/golden/golden.h"
#include "tools/explain/story/phrases.h"
#include "tools/trace/chains.h"
#include "tools/trace/traffic.h"
#include "tools/web/windows.h"

namespace gyre::trace_test {
namespace {

using Kind = JournalRecord::Kind;

class Scratch {
 public:
  Scratch() { REQUIRE(mkdtemp(path_) != nullptr); }
  ~Scratch() { CHECK(system(Concat("rm -rf ", path_).c_str()) == 0); }
  std::string operator/(std::string_view name) const { return Concat(path_, "/", name); }

 private:
  char path_[32] = "/tmp/gyre-index-XXXXXX";
};

JournalRecord Record(Kind kind, int64_t ns, uint32_t node, uint32_t peer, uint64_t message, std::string_view text) {
  JournalRecord record;
  record.kind = kind;
  record.time = Instant(ns);
  record.node = NodeId(node);
  record.peer = NodeId(peer);
  record.message = MessageId(message);
  record.text = text;
  if (kind == Kind::kEndpoint && text[0] == 'c') record.role = NodeRole::kClient;
  return record;
}

std::unique_ptr<Trace> Built(const std::string& path) {
  absl::StatusOr<std::unique_ptr<Trace>> trace = ReadTrace(path);
  REQUIRE_MESSAGE(trace.ok(), std::string(trace.status().message()));
  return *std::move(trace);
}

std::string WriteRecords(const std::string& path, const std::vector<JournalRecord>& records) {
  const absl::StatusOr<std::unique_ptr<JournalWriter>> journal = JournalWriter::Open(path);
  REQUIRE(journal.ok());
  for (const JournalRecord& record : records) (*journal)->Append(record);
  REQUIRE((*journal)->Close().ok());
  return path;
}

// A client's request that n1 passes on to n2, both replies, a message that is lost, one that never ends.
std::string WriteStory(const std::string& path) {
  return WriteRecords(path, {
      Record(Kind::kEndpoint, 0, 0, 0, 0, "n1"),
      Record(Kind::kEndpoint, 0, 1, 0, 0, "n2"),
      Record(Kind::kEndpoint, 0, 2, 0, 0, "c1"),
      Record(Kind::kPhase, 500, 0, 0, 0, "main"),
      Record(Kind::kSend, 1'000, 2, 0, 10, R"({"type":"read","msg_id":1})"),
      Record(Kind::kReceive, 2'000, 0, 2, 10, ""),
      Record(Kind::kSend, 3'000, 0, 1, 11, R"({"type":"ask","msg_id":5})"),
      Record(Kind::kReceive, 4'000, 1, 0, 11, ""),
      Record(Kind::kSend, 5'000, 1, 0, 12, R"({"type":"told","in_reply_to":5})"),
      Record(Kind::kReceive, 6'000, 0, 1, 12, ""),
      Record(Kind::kSend, 7'000, 0, 2, 13, R"({"type":"read_ok","in_reply_to":1})"),
      Record(Kind::kReceive, 8'000, 2, 0, 13, ""),
      Record(Kind::kSend, 9'000'000'000, 1, 0, 14, R"({"type":"tick"})"),
      Record(Kind::kDrop, 9'000'001'000, 0, 1, 14, "partition"),
      Record(Kind::kSend, 9'000'002'000, 1, 0, 15, R"({"type":"tick"})"),
      Record(Kind::kPhase, 9'000'003'000, 0, 0, 0, "end"),
  });
}

TEST_CASE("what a client sends as it has its answer is its next request") {
  const Scratch scratch;
  const std::unique_ptr<Trace> trace = Built(WriteRecords(scratch / "journal", {
      Record(Kind::kEndpoint, 0, 0, 0, 0, "n1"),
      Record(Kind::kEndpoint, 0, 1, 0, 0, "c1"),
      Record(Kind::kSend, 1'000, 1, 0, 10, R"({"type":"read","msg_id":1})"),
      Record(Kind::kReceive, 2'000, 0, 1, 10, ""),
      Record(Kind::kSend, 3'000, 0, 1, 11, R"({"type":"read_ok","in_reply_to":1})"),
      Record(Kind::kReceive, 4'000, 1, 0, 11, ""),
      Record(Kind::kSend, 4'000, 1, 0, 12, R"({"type":"read","msg_id":2})"),
      Record(Kind::kReceive, 5'000, 0, 1, 12, ""),
  }));
  CHECK(ChainOf(*trace, 1, 1'000, 4'000, 4'000) == std::vector<uint32_t>{0, 1});
  CHECK(ChainOf(*trace, 1, 1'000, 4'000, 9'000) == std::vector<uint32_t>{0, 1});
  CHECK(ChainOf(*trace, 1, 4'000, 4'000, 9'000) == std::vector<uint32_t>{2});
}

TEST_CASE("a response is linked to its request, also after a restart") {
  const Scratch scratch;
  const std::vector<JournalRecord> records = {
      Record(Kind::kEndpoint, 0, 0, 0, 0, "n1"),
      Record(Kind::kEndpoint, 0, 1, 0, 0, "n2"),
      Record(Kind::kSend, 1'000, 0, 1, 10, R"({"type":"ask","msg_id":7})"),
      Record(Kind::kDrop, 2'000, 1, 0, 10, "loss"),
      Record(Kind::kReceive, 3'000, 1, 0, 10, ""),  // a duplicate
      Record(Kind::kSend, 4'000, 1, 0, 11, R"({"type":"implied"})"),
      Record(Kind::kSend, 5'000, 1, 0, 12, R"({"type":"timer"})"),
      Record(Kind::kSend, 6'000, 0, 1, 13, R"({"type":"restarted","msg_id":1})"),
      Record(Kind::kSend, 7'000, 1, 0, 14, R"({"type":"new","in_reply_to":1})"),
      Record(Kind::kSend, 8'000, 1, 0, 15, R"({"type":"old","in_reply_to":7})"),
      Record(Kind::kSend, 9'000, 1, 0, 16, R"({"type":"again","in_reply_to":7})"),
  };
  const std::unique_ptr<Trace> trace = Built(WriteRecords(scratch / "journal", records));
  std::string causes;
  for (const TraceMessage& m : trace->messages) causes += m.cause == kNoMessageNumber ? "-" : Concat(m.cause);
  CHECK(causes == "-0--300");
  CHECK(trace->messages[0].fate == Fate::kTaken);
}

TEST_CASE("a small story: fates, causes, chains, bodies") {
  const Scratch scratch;
  const std::unique_ptr<Trace> trace = Built(WriteStory(scratch / "journal"));
  REQUIRE(trace->messages.size() == 6);
  CHECK(trace->records == 16);
  CHECK(trace->end == 9'000'003'000);
  CHECK(trace->damage.empty());
  CHECK(trace->events.size() == 2);
  std::string causes;
  for (const TraceMessage& m : trace->messages) {
    causes += Concat(m.cause == kNoMessageNumber ? "-" : Concat(m.cause), " ", trace->types[m.type], "; ");
  }
  CHECK(causes == "- read; 0 ask; 1 told; 0 read_ok; - tick; - tick; ");
  CHECK(trace->messages[4].fate == Fate::kLost);
  CHECK(trace->reasons[trace->messages[4].lost] == "partition");
  CHECK(trace->messages[5].fate == Fate::kUnderWay);
  CHECK(RootOf(*trace, 2) == 0);
  CHECK(RootOf(*trace, 5) == kNoMessageNumber);
  CHECK(ChainOf(*trace, 2, 1'000, 8'000, 8'000) == std::vector<uint32_t>{0, 1, 2, 3});
  CHECK(ChainOf(*trace, 2, 1'001, 8'000, 8'000).empty());
  CHECK(*trace->Body(2) == R"({"type":"told","in_reply_to":5})");
  CHECK(UnderWayJson(*trace, 3'500) == R"({"count":1,"messages":[1,3000,4000,0,1,1,0]})");
  const Json told = *ParseJson(MessageJson(*trace, 4));
  CHECK(*told.Find("fate") == Json("lost"));
  CHECK(*told.Find("reason") == Json("partition"));
  CHECK(WindowJson(*trace, {2'500, 4'500, 100, {}, {}}) ==
        R"({"from":2500,"to":4500,"total":1,"stride":1,"messages":[1,500,1000,0,1,1,0,0],"density":[16,0,1]})");
  CHECK(WindowJson(*trace, {0, 10'000, 100, {1}, {3}}) ==
        R"({"from":0,"to":10000,"total":1,"stride":1,"messages":[3,7000,1000,0,2,3,0,0],"density":[44,0,1]})");
}

// A client's request that n1 passes on to n2 by TCP, and whose answer waits for that of n2. The packet to n2 is lost at
// first; n3 sends one, which is nobody's concern, and n1 one of its own accord.
std::string WritePackets(const std::string& path) {
  return WriteRecords(path, {
      Record(Kind::kEndpoint, 0, 0, 0, 0, "n1"),
      Record(Kind::kEndpoint, 0, 1, 0, 0, "n2"),
      Record(Kind::kEndpoint, 0, 2, 0, 0, "n3"),
      Record(Kind::kEndpoint, 0, 3, 0, 0, "c1"),
      Record(Kind::kSend, 1'000, 3, 0, 10, R"({"type":"read","msg_id":1})"),
      Record(Kind::kReceive, 2'000, 0, 3, 10, ""),
      Record(Kind::kPacket, 3'000, 0, 1, 11, "data 0.0.1 32770 6379 24 ab *2\r\n$3\r\nGET\r\n$1\r\n6\r\n"),
      Record(Kind::kPacket, 3'500, 2, 0, 12, "data 2.0.1 32770 6379 14 ab *1\r\n$4\r\nPING\r\n"),
      Record(Kind::kHold, 4'000, 1, 0, 11, "partition"),
      Record(Kind::kReceive, 200'004'000, 1, 0, 11, ""),
      Record(Kind::kPacket, 200'004'500, 1, 0, 13, "took 0.0.1 6379 32770 24 ab "),
      Record(Kind::kPacket, 200'005'000, 1, 0, 14, "data 0.0.1 6379 32770 7 ab $1\r\n3\r\n"),
      Record(Kind::kReceive, 200'006'000, 0, 1, 13, ""),
      Record(Kind::kReceive, 200'006'000, 0, 1, 14, ""),
      Record(Kind::kSend, 200'007'000, 0, 3, 15, R"({"type":"read_ok","in_reply_to":1})"),
      Record(Kind::kReceive, 200'008'000, 3, 0, 15, ""),
      Record(Kind::kPacket, 400'000'000, 0, 2, 16, "syn 0.0.2 32771 6379 0 ab "),
  });
}

TEST_CASE("packets: types, fates, what belongs to an operation, and what there is beside") {
  const Scratch scratch;
  const std::unique_ptr<Trace> trace = Built(WritePackets(scratch / "journal"));
  REQUIRE(trace->messages.size() == 6);
  CHECK(trace->has_packets);
  CHECK(trace->events.empty());
  CHECK(trace->types == std::vector<std::string>{"read", "port 6379 GET", "port 6379 PING", "port 6379", "read_ok",
                                                   "port 6379 connect"});
  const TraceMessage& asked = trace->messages[1];
  CHECK(asked.sent_again);
  CHECK(asked.fate == Fate::kTaken);
  CHECK(trace->reasons[asked.lost] == "partition");
  CHECK(ChainOf(*trace, 3, 1'000, 200'008'000, 200'008'000) == std::vector<uint32_t>{0, 1, 3, 4});
  CHECK(KeptBack(*trace, 1, Instant(0), Instant(400'000'000), {0}) == std::vector<uint32_t>{1});
  CHECK(KeptBack(*trace, 0, Instant(0), Instant(400'000'000), {0}).empty());
  const std::vector<Traffic> others = TrafficOf(*trace, Instant(0), Instant(500'000'000), {0, 1, 3, 4});
  REQUIRE(others.size() == 2);
  CHECK(InWords(others[0]) == Golden("@packet-new-connection"));
  CHECK(InWords(others[1]) == Golden("@packet"));
  const std::vector<Traffic> late = TrafficOf(*trace, Instant(0), Instant(3'200), {});
  REQUIRE(late.size() == 1);
  CHECK(InWords(late[0]) == Golden("@packet-lost-first-up"));
  CHECK(ClientOf(ProcessId(10), {.nodes = {}, .concurrency = 5, .keeps_clients = true}) == "c1");
  CHECK(ClientOf(ProcessId(10), {.nodes = {}, .concurrency = 5}) == "c11");
  const Json told = *ParseJson(MessageJson(*trace, 1));
  CHECK(*told.Find("lostAtFirst") == Json("partition"));
  CHECK(told.Find("body")->AsString().starts_with("n1:32770 > n2:6379  data 24 B\n*2\n$3\nGET\n"));
}

TEST_CASE("a torn journal is indexed up to there; what is none is an error") {
  const Scratch scratch;
  const std::string path = WriteStory(scratch / "journal");
  const std::string bytes = *ReadFile(path);
  REQUIRE(WriteFileAtomically(scratch / "torn", std::string_view(bytes).substr(0, bytes.size() - 40)).ok());
  const std::unique_ptr<Trace> torn = Built(scratch / "torn");
  CHECK(torn->damage == GoldenExcerpt("@torn-record-byte-2"));
  CHECK(torn->messages.size() == 5);
  REQUIRE(WriteFileAtomically(scratch / "text", "some text that is no journal").ok());
  CHECK(ReadTrace(scratch / "text").status().message() ==
        Golden("@not-journal-not-begin-2", {{"path", scratch / "text"}}));
  std::string other = bytes;
  other[8] = 9;
  REQUIRE(WriteFileAtomically(scratch / "other", other).ok());
  CHECK(ReadTrace(scratch / "other").status().message() ==
        Golden("@journal-format-version-reads-2", {{"path", scratch / "other"}}));
}

// What a drawn journal's windows must have, from every message.
struct Drawn {
  int64_t sent = 0;
  int64_t ended = 0;
  uint32_t from = 0;
  uint32_t to = 0;
  bool ends = false;
};

std::vector<Drawn> WriteDrawn(const std::string& path, uint64_t seed, size_t count) {
  constexpr uint32_t kEndpoints = 5;
  Draw draw(seed, "journal", 0);
  std::vector<Drawn> messages(count);
  std::multimap<int64_t, std::pair<size_t, bool>> events;  // (message, whether it is sent)
  int64_t now = 0;
  for (size_t i = 0; i < count; ++i) {
    now += draw.Between(0, 2'000);
    Drawn& m = messages[i];
    m.from = static_cast<uint32_t>(draw.Below(kEndpoints));
    m.to = static_cast<uint32_t>(draw.Below(kEndpoints));
    m.sent = now;
    m.ends = !draw.Chance({1, 20});
    m.ended = m.ends ? now + draw.Between(0, draw.Chance({1, 50}) ? 500'000 : 5'000) : now;
    events.insert({m.sent, {i, true}});
  }
  for (size_t i = 0; i < count; ++i) {
    if (messages[i].ends) events.insert({messages[i].ended, {i, false}});
  }
  const absl::StatusOr<std::unique_ptr<JournalWriter>> journal = JournalWriter::Open(path);
  REQUIRE(journal.ok());
  for (uint32_t e = 0; e < kEndpoints; ++e) (*journal)->Append(Record(Kind::kEndpoint, 0, e, 0, 0, Concat("n", e)));
  for (const auto& [time, what] : events) {
    const auto& [i, sent] = what;
    const Drawn& m = messages[i];
    if (sent) (*journal)->Append(Record(Kind::kSend, time, m.from, m.to, i + 1, R"({"type":"x"})"));
    else (*journal)->Append(Record(i % 7 == 0 ? Kind::kDrop : Kind::kReceive, time, m.to, m.from, i + 1, ""));
  }
  REQUIRE((*journal)->Close().ok());
  return messages;
}

constexpr size_t kWindowColumns = 8;
constexpr size_t kUnderWayColumns = 7;

std::set<size_t> NumbersIn(const Json& answer, size_t columns) {
  std::set<size_t> numbers;
  const Json::Array& flat = answer.Find("messages")->AsArray();
  for (size_t at = 0; at < flat.size(); at += columns) numbers.insert(flat[at].AsUint());
  return numbers;
}

TEST_CASE("windows of drawn journals have the messages that a look at all of them finds") {
  for (uint64_t seed = 1; seed <= 6; ++seed) {
    CAPTURE(seed);
    const Scratch scratch;
    const std::vector<Drawn> messages = WriteDrawn(scratch / "journal", seed, 3'000);
    const std::unique_ptr<Trace> trace = Built(scratch / "journal");
    REQUIRE(trace->messages.size() == messages.size());
    Draw draw(seed, "windows", 0);
    for (int i = 0; i < 60; ++i) {
      Window window;
      window.from = draw.Between(-1'000, 3'100'000);
      window.to = window.from + draw.Between(1, draw.Chance({1, 2}) ? 10'000 : 3'000'000);
      window.most = draw.Chance({1, 2}) ? 100'000 : 50;
      if (draw.Chance({1, 2})) window.hidden_nodes = {static_cast<uint32_t>(draw.Below(5))};
      std::set<size_t> wanted;
      for (size_t m = 0; m < messages.size(); ++m) {
        const Drawn& each = messages[m];
        const bool hidden = !window.hidden_nodes.empty() &&
                            (each.from == window.hidden_nodes[0] || each.to == window.hidden_nodes[0]);
        if (!hidden && each.sent < window.to && each.ended >= window.from) wanted.insert(m);
      }
      const Json json = *ParseJson(WindowJson(*trace, window));
      const uint64_t stride = json.Find("stride")->AsUint();
      CHECK(json.Find("total")->AsUint() == wanted.size());
      CHECK(wanted.size() / stride <= window.most);
      std::erase_if(wanted, [&](size_t m) { return uint64_t{1} << SampleLevel(m) < stride; });
      CHECK(NumbersIn(json, kWindowColumns) == wanted);

      std::set<size_t> under_way;
      for (size_t m = 0; m < messages.size(); ++m) {
        if (messages[m].ends && messages[m].sent <= window.from && messages[m].ended > window.from) under_way.insert(m);
      }
      CHECK(NumbersIn(*ParseJson(UnderWayJson(*trace, window.from)), kUnderWayColumns) == under_way);
    }
  }
}

// A tile of a run, and of its messages how many are in a sample.
struct Tile {
  Json json;
  uint64_t stride = 0;
  uint64_t sent = 0;  // by its density

  size_t SampledAt(uint64_t common_stride) const {
    const std::set<size_t> numbers = NumbersIn(json, kWindowColumns);
    return static_cast<size_t>(std::count_if(numbers.begin(), numbers.end(), [&](size_t number) {
      return uint64_t{1} << SampleLevel(number) >= common_stride;
    }));
  }
};

Tile TileOf(const Trace& trace, const Window& window) {
  Tile tile{*ParseJson(WindowJson(trace, window))};
  tile.stride = tile.json.Find("stride")->AsUint();
  const Json::Array& density = tile.json.Find("density")->AsArray();
  for (size_t at = 2; at < density.size(); at += 3) tile.sent += density[at].AsUint();
  return tile;
}

// Eight tiles of messages, of two types in turn, that end at once: every second tile has 6% more.
void WriteUniform(const std::string& path, int64_t width) {
  const absl::StatusOr<std::unique_ptr<JournalWriter>> journal = JournalWriter::Open(path);
  REQUIRE(journal.ok());
  (*journal)->Append(Record(Kind::kEndpoint, 0, 0, 0, 0, "n1"));
  (*journal)->Append(Record(Kind::kEndpoint, 0, 1, 0, 0, "n2"));
  uint64_t id = 0;
  for (int64_t tile = 0; tile < 8; ++tile) {
    const int64_t count = tile % 2 == 0 ? 680 : 720;
    for (int64_t i = 0; i < count; ++i) {
      const int64_t time = tile * width + i * width / count;
      const uint32_t from = static_cast<uint32_t>(i % 2);
      const char* body = from == 0 ? R"({"type":"a"})" : R"({"type":"b"})";
      (*journal)->Append(Record(Kind::kSend, time, from, 1 - from, ++id, body));
      (*journal)->Append(Record(Kind::kReceive, time, 1 - from, from, id, ""));
    }
  }
  REQUIRE((*journal)->Close().ok());
}

TEST_CASE("a uniform run looks uniform over tiles of several strides, and nothing is counted twice") {
  const Scratch scratch;
  constexpr int64_t kWidth = 1 << 20;
  WriteUniform(scratch / "journal", kWidth);
  const std::unique_ptr<Trace> trace = Built(scratch / "journal");
  // All messages, and those of one type, which are every second.
  const std::vector<uint32_t> filters[] = {{}, {0}, {1}};
  for (const std::vector<uint32_t>& types : filters) {
    const size_t most = types.empty() ? 700 : 350;
    std::vector<Tile> tiles;
    for (int64_t i = 0; i < 8; ++i) tiles.push_back(TileOf(*trace, {i * kWidth, (i + 1) * kWidth, most, {}, types}));
    CHECK(tiles[0].stride == 1);
    CHECK(tiles[1].stride == 2);
    const Tile whole = TileOf(*trace, {0, 8 * kWidth, most, {}, types});
    CHECK(whole.stride == 8);
    uint64_t sent = 0;
    for (const Tile& tile : tiles) sent += tile.sent;
    CHECK(sent == whole.sent);
    CHECK(sent == (types.empty() ? 5'600 : 2'800));
    for (const uint64_t stride : {2, 4, 8}) {
      CAPTURE(stride);
      for (const Tile& tile : tiles) {
        const double wanted = static_cast<double>(tile.sent) / static_cast<double>(stride);
        CHECK(std::abs(static_cast<double>(tile.SampledAt(stride)) - wanted) <= 4);
      }
    }
  }
}

// A journal of `count` messages from n0 to n0 whose bodies have `size` bytes, all but the first few of them a hole in
// the file: it takes no room on disk.
void WriteHuge(const std::string& path, uint32_t count, size_t size) {
  const auto varint = [](uint64_t value) {
    std::string out;
    for (; value >= 0x80; value >>= 7) out.push_back(static_cast<char>(value | 0x80));
    return out + static_cast<char>(value);
  };
  {
    const absl::StatusOr<std::unique_ptr<JournalWriter>> journal = JournalWriter::Open(path);
    REQUIRE(journal.ok());
    (*journal)->Append(Record(Kind::kEndpoint, 0, 0, 0, 0, "n0"));
    REQUIRE((*journal)->Close().ok());
  }
  const int fd = open(path.c_str(), O_WRONLY);
  REQUIRE(fd >= 0);
  off_t at = lseek(fd, 0, SEEK_END);
  std::string payload;
  for (uint32_t i = 1; i <= count; ++i) {
    // kSend, a microsecond later, from endpoint 0 to endpoint 0, message i.
    std::string head = Concat(std::string{1}, varint(2'000), std::string(3, '\0'), varint(i));
    head += Concat("{\"type\":\"big\",\"msg_id\":", i, ",\"data\":\"");
    payload.assign(head).resize(size, '\0');
    const uint64_t hash = Hash64(payload);
    std::string frame = varint(size);
    for (int shift = 0; shift < 32; shift += 8) frame.push_back(static_cast<char>(hash >> shift));
    frame += head;
    REQUIRE(pwrite(fd, frame.data(), frame.size(), at) == static_cast<ssize_t>(frame.size()));
    at += static_cast<off_t>(frame.size() - head.size() + size);
  }
  REQUIRE(ftruncate(fd, at) == 0);
  close(fd);
}

TEST_CASE("a journal of 5 GB is indexed whole, and costs memory by its messages, not by its size") {
  constexpr uint32_t kCount = 10'000;
  constexpr size_t kSize = 512 << 10;
  const Scratch scratch;
  WriteHuge(scratch / "journal", kCount, kSize);
  struct rusage before {};
  getrusage(RUSAGE_SELF, &before);
  const std::unique_ptr<Trace> trace = Built(scratch / "journal");
  struct rusage after {};
  getrusage(RUSAGE_SELF, &after);
  CHECK(trace->damage.empty());
  REQUIRE(trace->messages.size() == kCount);
  CHECK(trace->messages.back().position > 5'000'000'000);
  CHECK(trace->types == std::vector<std::string>{"big"});
  const std::string body = *trace->Body(kCount - 1);
  CHECK(body.starts_with("{\"type\":\"big\",\"msg_id\":10000,"));
  CHECK(body.size() > kSize - 20);
  CHECK(after.ru_maxrss - before.ru_maxrss < 32 << 10);  // KiB
}

}  // namespace
}  // namespace gyre::trace_test
