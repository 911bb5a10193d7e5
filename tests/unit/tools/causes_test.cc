#include "tools/search/cause/delivery_gap.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>

#include "sim/base/concat.h"
#include "sim/history/journal.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/tools/golden.h"
#include "tools/explain/story/cause_words.h"

namespace gyre::causes_test {
namespace {

using Kind = JournalRecord::Kind;

// What is said of element 5, which n1 was given, when the journal has `records` of n1 and n2, after a client's request.
std::string SaidOf5(const std::vector<JournalRecord>& records) {
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/journal";
  const absl::StatusOr<std::unique_ptr<JournalWriter>> journal = JournalWriter::Open(path);
  REQUIRE(journal.ok());
  JournalRecord record;
  record.kind = Kind::kEndpoint;
  for (const char* const name : {"n1", "n2", "c1"}) {
    record.text = name;
    record.role = name[0] == 'c' ? NodeRole::kClient : NodeRole::kServer;
    (*journal)->Append(record);
    record.node = NodeId(record.node.value() + 1);
  }
  for (const JournalRecord& each : records) (*journal)->Append(each);
  REQUIRE((*journal)->Close().ok());
  RunConfig config;
  config.nodes = ServersNamed({"n1", "n2"});
  const Anomaly lost{"lost", Json::ObjectOf({{"element", 5}})};
  const std::optional<DeliveryGap> gap = FindDeliveryGap(lost, config, History(), **ReadTrace(path));
  return gap.has_value() ? InWords(*gap) : "";
}

JournalRecord Message(Kind kind, uint32_t node, uint32_t peer, std::string_view text) {
  JournalRecord record;
  record.kind = kind;
  record.node = NodeId(node);
  record.peer = NodeId(peer);
  record.message = MessageId(7);
  record.text = text;
  return record;
}

TEST_CASE("why an element was lost") {
  const JournalRecord to_client = Message(Kind::kSend, 0, 2, R"({"type":"read_ok","messages":[5]})");
  CHECK(SaidOf5({to_client}) == Golden("@nodes-sent-no-messages"));
  const JournalRecord other = Message(Kind::kSend, 0, 1, R"({"type":"learn","msg_id":5,"values":[15]})");
  CHECK(SaidOf5({other}) == Golden("@until-end-run-no"));
  const JournalRecord drop = Message(Kind::kDrop, 1, 0, "loss");
  const JournalRecord send = Message(Kind::kSend, 0, 1, R"({"type":"learn","values":[5]})");
  CHECK(SaidOf5({send, drop}) == Golden("@message-lost-loss-send"));
  // What may have it in another form is not said to lack it.
  for (const char* const body : {R"({"values":[5]})", R"({"values":"4,5,6"})", R"({"values":{"5":true}})"}) {
    CHECK(SaidOf5({Message(Kind::kSend, 0, 1, body)}).empty());
  }
}

}  // namespace
}  // namespace gyre::causes_test
