#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <utility>

#include "tests/wire/sample_conversations.h"
#include "tools/wire/credentials.h"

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

TEST_CASE("a name is a credential by its words") {
  for (const char* name : {"Authorization", "newPassword2", "X-Api-Key", "db_secret"}) CHECK(IsCredentialName(name));
  for (const char* name : {"GetAuthor", "author", "key", "passenger"}) CHECK_FALSE(IsCredentialName(name));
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
