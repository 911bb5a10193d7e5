#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/escaping.h"
#include "sim/base/hex.h"
#include "tests/unit/wire/sample_conversations.h"
#include "tools/secrets/detection.h"
#include "tools/secrets/masking.h"
#include "tools/secrets/value_masker.h"
#include "tools/wire/decode.h"
#include "tools/wire/postgresql_values.h"
#include "tools/wire/sql_comments.h"

namespace gyre {
namespace {

TEST_CASE("each protocol is decoded") {
  for (const SampleConversation& sample : SampleConversations()) CHECK(DecodeTurns(sample.turns) == sample.decoded);
}

TEST_CASE("a connection that ends anywhere shows no credentials") {
  for (const SampleConversation& sample : SampleConversations()) {
    for (size_t size = 0; size < sample.turns.size(); ++size)
      CHECK(DecodeTurns(sample.turns.substr(0, size)).find("hunt") == std::string::npos);
  }
}

TEST_CASE("a connection has a gap unless all of it was decoded") {
  for (const auto& [turns, gap] : SampleGaps()) {
    const std::string shown = absl::CEscape(turns.substr(0, 300));
    CHECK_MESSAGE(DecodeConversation(ConversationOf(turns)).gap == gap, shown);
  }
}

TEST_CASE("a connection that ends anywhere after its first message has no gap") {
  for (const auto& [turns, gap] : SampleGaps()) {
    // A protocol is recognized by the first message of each side.
    const size_t known = turns.find("~~", turns.starts_with("~~") ? turns.find("~~", 2) + 2 : 0);
    for (size_t size = known; gap == WireGap::kNone && size < turns.size(); ++size) {
      const std::string start = turns.substr(0, size);
      const std::string shown = absl::CEscape(start);
      if (!start.ends_with('~')) CHECK_MESSAGE(DecodeConversation(ConversationOf(start)).gap == gap, shown);
    }
  }
}

TEST_CASE("values keep their bounds, and show no credentials") {
  const std::vector<WireExchange> redis =
      DecodeConversation(
          ConversationOf("*3\r\n$4\r\nMGET\r\n$3\r\na b\r\n$0\r\n\r\n~~*4\r\n$5\r\n(nil)\r\n$-1\r\n*0\r\n*1\r\n:7\r\n"))
          .exchanges;
  CHECK(redis[0].request.values == R"(["MGET","a b",""])");
  CHECK(redis[0].response.values == R"json(["(nil)",null,[],["7"]])json");
  WireMessage message;
  WireRow row(&message);
  for (const WireValue& value : {WireValue("a, b"), WireValue("NULL"), WireValue(), WireValue("")}) row.Add("", value);
  row.Add("password", "hunter2");
  row.Finish();
  CHECK(message.body == "(a, b, NULL, NULL, '', ***)");
  CHECK(message.values == R"(["a, b","NULL",null,"","***"])");
}

TEST_CASE("a compressed body is shown, unless it is damaged") {
  for (const char* hex : {"1f8b08000000000002032b48cc4c512829cf4c4e05006f2d9e270a000000",
                          "28b52ffd0458510000706169642074776963659e49fece"}) {
    const std::string start = "GET / HTTP/1.0\r\n\r\n~~HTTP/1.0 200 OK\r\nContent-Encoding: x\r\n\r\n";
    const std::string body = BytesOfHex(hex).value();
    const DecodedConversation decoded = DecodeConversation(ConversationOf(start + body));
    CHECK(decoded.gap == WireGap::kNone);
    CHECK(decoded.exchanges[0].response.body.ends_with("\npaid twice"));
    CHECK(DecodeConversation(ConversationOf(start + body.substr(0, 15))).gap == WireGap::kCompressed);
  }
}

TEST_CASE("the output is bounded") {
  CHECK(DecodeTurns("GET / HTTP/1.0\r\n\r\n~~HTTP/1.0 200 OK\r\n\r\n" + std::string(1 << 20, 'x'))
            .ends_with("x... (truncated)"));
  std::string nested;
  std::string many;
  for (size_t i = 0; i <= kMaxWireMessages; ++i) {
    nested += "*1\r\n";
    many += "*1\r\n+x\r\n";
  }
  CHECK(DecodeTurns(nested + "+x\r\n").empty());
  const std::string lines = DecodeTurns(many);
  CHECK(static_cast<size_t>(std::count(lines.begin(), lines.end(), '\n')) == kMaxWireMessages);
}

TEST_CASE("PostgreSQL's binary values read as the server prints them, or as bytes") {
  const struct {
    uint64_t type;
    const char* hex;
    const char* text;
  } rows[] = {
      {23, "ffffffff", "-1"},
      {23, "ffff", "0xffff"},
      {701, "3fd3333333333334", "0.30000000000000004"},
      {1082, "000022b7", "2024-05-01"},
      {1082, "7fffffff", "0x7fffffff"},
      {1114, "fffffffffff48e50", "1999-12-31 23:59:59.25"},
      {1700, "0000000000000002", "0.00"},
      {1700, "0003000140000003000109291a7c", "-12345.678"},
      {1700, "0001fffe0000000503e8", "0.00001"},
      {3802, "017b7d", "{}"},
      {1007, "0000000100000001000000170000000200000001ffffffff0000000400000007", "{NULL,7}"},
      {1007, "000000010000000000000017ffffffff00000001", "(20 bytes)"},
  };
  for (const auto& row : rows) CHECK(PgBinaryText(row.type, BytesOfHex(row.hex).value()) == row.text);
}

TEST_CASE("comments are removed from SQL, except in quotes") {
  CHECK(WithoutSqlComments("-- name: Get :one\nSELECT a FROM t") == "SELECT a FROM t");
  CHECK(WithoutSqlComments("/* it's from x */UPDATE/**/t /*route='/a'*/") == "UPDATE t");
  CHECK(WithoutSqlComments("SELECT '--', 'a''/*', \"--\" -- the end") == "SELECT '--', 'a''/*', \"--\"");
  CHECK(WithoutSqlComments("SELECT 1 /* cut of") == "SELECT 1");
  CHECK(WithoutSqlComments("SELECT 'cut of") == "SELECT 'cut of");
}

TEST_CASE("a name is a credential by its words") {
  for (const char* name : {"Authorization", "newPassword2", "X-Api-Key", "db_secret"}) CHECK(IsCredentialName(name));
  for (const char* name : {"GetAuthor", "author", "key", "passenger"}) CHECK_FALSE(IsCredentialName(name));
}

TEST_CASE("known values are masked wherever they are") {
  ValueMasker masker;
  for (const char* value : {"invented-1", "invented-12", "short", "1234567890"}) masker.Add(value);
  std::string text = "invented-12 xinvented-1 short 1234567890 invented-";
  std::string in_place = text;
  CHECK(masker.Mask(&text));
  CHECK(text == "*** x*** short 1234567890 invented-");
  CHECK_FALSE(masker.Mask(&text));
  CHECK(masker.Mask(&in_place, MaskStyle::kSameLength));
  CHECK(in_place == "*********** x********** short 1234567890 invented-");
}

TEST_CASE("a secret is masked in its escaped forms and its parts") {
  struct Row {
    const char *secret, *text, *masked;
  };
  const Row rows[] = {
      {R"(In"ven/ted\7 é)", R"(a In\"ven\/ted\\7 \u00e9 b)", "a *** b"},
      {R"(In"ven/ted 7)", R"(a In\\\"ven/ted 7 b In%22ven%2fted+7)", "a *** b ***"},
      {"Invented55LongWord", "cut: Invented55L... ed55LongWord, Invented", "cut: ***... ***, Invented"},
      {"development-key", "development, development-k", "development, ***"},
      {"postgres://app:Invented%2F55@localhost/db", "postgres://app:Invented%2F55@localhost/db", "***"},
      {"postgres://app:Invented%2F55@localhost/db", "Invented/55 at localhost/db", "*** at localhost/db"},
      {"jdbc:mysql://db?password=Invented55&ssl=true", "jdbc:mysql://db Invented55", "jdbc:mysql://db ***"},
      {"Server=db;Password=Invented55;Encrypt=true", "Invented55;Encrypt=true", "***;Encrypt=true"},
      {"https://localhost:8080/Invented55", "https://localhost:8080/a Invented55", "https://localhost:8080/a ***"},
      {"-----A\nInvented55First\nInvented55Other\n", "Invented55Other", "***"},
      {"Invented55", "SW52ZW50ZWQ1NQ== YXBwOkludmVudGVkNTU= dXNlcjpJbnZlbnRlZDU1", "***Q== YXBwOk***U= dXNlcjp***"},
      {"Invented55", "100% \\u12 \\x \\", "100% \\u12 \\x \\"},
  };
  for (const Row& row : rows) {
    ValueMasker masker;
    masker.AddSecret(row.secret);
    std::string text = row.text;
    masker.Mask(&text);
    CHECK(text == row.masked);
  }
}

TEST_CASE("masks can keep values apart") {
  ValueMasker masker;
  for (const char* secret : {"Invented55First", "Invented55Other", "signature"}) masker.AddSecret(secret);
  Json json = *ParseJson(R"({"signature": ["Invented55First", "Invented55Other", "Invented55Oth", "signature"]})");
  CHECK(masker.Mask(&json, MaskStyle::kDistinct));
  CHECK(json.Dump() == R"json({"signature":["***","***(2)","***(2:13)","***(3)"]})json");
}

TEST_CASE("credentials are masked") {
  const std::pair<std::string, std::string> rows[] = {
      {R"({"accessToken": "a\"b", "n": 1})", R"({"accessToken": "***", "n": 1})"},
      {"user=a&db_password=b", "user=a&db_password=***"},
      {"redis://a:b@c:1/0 http://c:1/a@b", "redis://a:***@c:1/0 http://c:1/a@b"},
      {"CREATE USER a IDENTIFIED BY 'b'", "CREATE USER a IDENTIFIED BY '***'"},
      {"SET password = 'b", "SET password = '***"},
      {R"({"password" : "b", "pin": 1})", R"({"password" : "***", "pin": 1})"},
      {R"({"password": 1234, "n": 1})", R"({"password": ***, "n": 1})"},
      {R"({"body": "{\"password\": \"b\"}"})", R"({"body": "{\"password\": \"***\"}"})"},
      {"user[password]=b&user%5Bpassword%5D=b&password1=b", "user[password]=***&user%5Bpassword%5D=***&password1=***"},
      {"--x\r\nContent-Disposition: form-data; name=\"password\"\r\n\r\nb\r\n--x--",
       "--x\r\nContent-Disposition: form-data; name=\"password\"\r\n\r\n***\r\n--x--"},
      {"<user>a</user><password>b</password>", "<user>a</user><password>***</password>"},
      {"user: a\npassword: b c\nn: 1", "user: a\npassword: ***\nn: 1"},
      {"token=33 key=a author='b' SELECT password FROM t", "token=33 key=a author='b' SELECT password FROM t"},
  };
  for (const auto& row : rows) {
    std::string text = row.first;
    CHECK(MaskCredentials(&text) == (row.first != row.second));
    CHECK(text == row.second);
  }
}

}  // namespace
}  // namespace gyre
