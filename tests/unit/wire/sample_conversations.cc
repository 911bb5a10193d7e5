#include "tests/unit/wire/sample_conversations.h"

#include "absl/strings/str_split.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "tools/wire/decode.h"

namespace gyre {
namespace {

using namespace std::string_literals;

std::string OneByte(size_t value) { return {static_cast<char>(value)}; }
std::string PgMessage(const std::string& type, const std::string& content) {
  return type + "\0\0\0"s + OneByte(content.size() + 4) + content;
}
std::string MysqlPacket(size_t sequence, const std::string& content) {
  return OneByte(content.size()) + "\0\0"s + OneByte(sequence) + content;
}
std::string Http2Frame(size_t type, size_t flags, size_t stream, const std::string& content) {
  return "\0\0"s + OneByte(content.size()) + OneByte(type) + OneByte(flags) + "\0\0\0"s + OneByte(stream) + content;
}
// Also enters the dynamic table.
std::string HpackHeader(const std::string& name, const std::string& value) {
  return "@" + OneByte(name.size()) + name + OneByte(value.size()) + value;
}

SampleConversation GrpcSample() {
  const std::string grpc = HpackHeader("content-type", "application/grpc");
  return {"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + Http2Frame(4, 0, 0, "") +
              Http2Frame(1, 4, 1, "\x83" + HpackHeader(":path", "/KV/Put") + grpc) +
              Http2Frame(1, 5, 3, "\x83\xbf\xbe" + HpackHeader("token", "hunter2")) +
              Http2Frame(0, 1, 1, "\0\0\0\0\7\n\1k\x12\2\x08\7"s) + "~~" +
              Http2Frame(1, 5, 3,
                         "\x88" + grpc + HpackHeader("grpc-status", "14") + HpackHeader("grpc-message", "no leader")) +
              Http2Frame(1, 4, 1, "\x88" + grpc) + Http2Frame(0, 0, 1, "\0\0\0\0\0"s) +
              Http2Frame(1, 5, 1, HpackHeader("grpc-status", "0")),
          "http2\ngRPC /KV/Put|{1: \"k\", 2: {1: 7}} => OK|{}\ngRPC /KV/Put|token: *** => UNAVAILABLE: no leader|!"};
}

SampleConversation PostgresqlSample() {
  const std::string ready = PgMessage("Z", "I");
  return {PgMessage("", "\x04\xd2\x16\x2f") + "~~N~~" + PgMessage("", "\0\3\0\0user\0shop\0\0"s) + "~~" +
              PgMessage("R", "\0\0\0\3"s) + "~~" + PgMessage("p", "hunter2\0"s) + "~~" + PgMessage("R", "\0\0\0\0"s) +
              ready + "~~" + PgMessage("P", "s\0SELECT $1, NULL\0\0\1\0\0\0\x15"s) +
              PgMessage("B", "\0s\0\0\1\0\1\0\1\0\0\0\2\0\7\0\0"s) + PgMessage("E", "\0\0\0\0\0"s) +
              PgMessage("S", "") + "~~" + PgMessage("1", "") + PgMessage("2", "") +
              PgMessage("D", "\0\2\0\0\0\0017\xff\xff\xff\xff"s) + PgMessage("C", "SELECT 1\0"s) + ready + "~~" +
              PgMessage("Q", "ALTER ROLE a PASSWORD 'hunter2'\0"s) + "~~" +
              PgMessage("E", "SFATAL\0C57P01\0Mterminating\0\0"s),
          "postgresql\nlog in as shop| => OK|\nSELECT $1, NULL|(7) => SELECT 1|(7, NULL)\n"
          "ALTER ROLE a PASSWORD '***'| => FATAL 57P01: terminating|!"};
}

// `turns` and `decoded` follow a login.
SampleConversation AfterPgLogin(const std::string& turns, const std::string& decoded) {
  return {PgMessage("", "\0\3\0\0user\0shop\0\0"s) + "~~" + PgMessage("R", "\0\0\0\0"s) + PgMessage("Z", "I") + "~~" +
              turns,
          "postgresql\nlog in as shop| => OK|\n" + decoded};
}

// The server ignores the first Sync.
SampleConversation CopySample() {
  const std::string sync = PgMessage("S", "");
  return AfterPgLogin(PgMessage("P", "\0COPY t FROM STDIN\0\0\0"s) + PgMessage("B", std::string(8, '\0')) +
                          PgMessage("E", "\0\0\0\0\0"s) + sync + "~~" + PgMessage("1", "") + PgMessage("2", "") +
                          PgMessage("G", "\0\0\0"s) + "~~" + PgMessage("d", "8\n") + PgMessage("c", "") + sync + "~~" +
                          PgMessage("C", "COPY 1\0"s) + PgMessage("Z", "I") + "~~" + PgMessage("Q", "BEGIN\0"s) + "~~" +
                          PgMessage("C", "BEGIN\0"s) + PgMessage("Z", "T"),
                      "COPY t FROM STDIN| => COPY 1|\nBEGIN| => BEGIN|");
}

// The types come from a description in an earlier exchange. The type of the column is unknown.
SampleConversation PgBinarySample() {
  const std::string column = "c\0"s + std::string(6, '\0') + "\0\1\0\0"s + std::string(8, '\0');
  const std::string value = "\0\1\0\0\0\4dcba"s;
  return AfterPgLogin(PgMessage("P", "s\0SELECT f($1)\0\0\0"s) + PgMessage("D", "Ss\0"s) + PgMessage("H", "") + "~~" +
                          PgMessage("1", "") + PgMessage("t", "\0\1\0\0\0\x17"s) + PgMessage("T", "\0\1"s + column) +
                          "~~" + PgMessage("B", "\0s\0\0\1\0\1"s + value + "\0\1\0\1"s) +
                          PgMessage("E", "\0\0\0\0\0"s) + PgMessage("S", "") + "~~" + PgMessage("2", "") +
                          PgMessage("D", value) + PgMessage("C", "SELECT 1\0"s) + PgMessage("Z", "I"),
                      "prepare SELECT f($1)| => OK|\nSELECT f($1)|(1684234849) => SELECT 1|(0x64636261)");
}

// As JDBC sends a batch. The server skips the rest after an error, and a later Sync fails its own statement.
SampleConversation PgBatchSample() {
  const auto run = [](const std::string& text) {
    return PgMessage("P", "\0"s + text + "\0\0\0"s) + PgMessage("B", std::string(8, '\0')) +
           PgMessage("E", "\0\0\0\0\0"s);
  };
  const std::string bound = PgMessage("1", "") + PgMessage("2", "");
  const std::string failed = PgMessage("E", "SERROR\0\0"s) + PgMessage("Z", "E");
  const std::string done = bound + PgMessage("C", "DONE\0"s);
  return AfterPgLogin(run("BEGIN") + run("a") + run("b") + run("c") + PgMessage("S", "") + "~~" + done + bound +
                          failed + "~~" + run("d") + run("e") + PgMessage("S", "") + "~~" + done + done + failed,
                      "BEGIN| => DONE|\na| => ERROR|!\nb| => skipped after an error|!\n"
                      "c| => skipped after an error|!\nd| => DONE|\ne| => DONE; ERROR|!");
}

// `turns` and `decoded` follow a login.
SampleConversation AfterMysqlLogin(const std::string& turns, const std::string& decoded) {
  return {"~~" + MysqlPacket(0, "\n8.0\0\1\0\0\0saltsalt\0\0\2!\2\0\0\0"s) + "~~" +
              MysqlPacket(1, "\0\2"s + std::string(30, '\0') + "shop\0\7hunter2"s) + "~~" +
              MysqlPacket(2, "\0\0\0\2\0\0\0"s) + "~~" + turns,
          "mysql\nlog in as shop| => OK|\n" + decoded};
}

// The client sends all commands at once, so it names its prepared statement as the last one.
SampleConversation MysqlBatchSample() {
  const std::string ok = MysqlPacket(1, "\0\0\0\2\0\0\0"s);
  return AfterMysqlLogin(MysqlPacket(0, "\3BEGIN") + MysqlPacket(0, "\x16SET password = ?") +
                             MysqlPacket(0, "\xfa\xff\xff\xff\xff\x80\0\xfd\0\0\7hunter2\0\1a"s) + "~~" + ok +
                             MysqlPacket(1, "\0\1\0\0\0\0\0\1\0\0\0\0"s) + MysqlPacket(2, std::string(20, '\0')) +
                             MysqlPacket(3, "\xfe\0\0\2\0"s) + ok,
                         "BEGIN| => OK|\nprepare SET password = ?| => OK|\nSET password = ?|(***) (***) => OK|");
}

SampleConversation MysqlSample() {
  const std::string eof = MysqlPacket(3, "\xfe\0\0\2\0"s);
  const std::string column = MysqlPacket(2, "\3def\0\0\0\1n\0\x0c?\0\1\0\0\0\3\0\0\0\0\0"s) + eof;
  return AfterMysqlLogin(MysqlPacket(0, "\3SELECT n") + "~~" + MysqlPacket(1, "\1") + column + MysqlPacket(4, "\0017") +
                             MysqlPacket(5, "\xfb") + eof + "~~" + MysqlPacket(0, "\x16SELECT ?") + "~~" +
                             MysqlPacket(1, "\0\1\0\0\0\1\0\1\0\0\0\0"s) + column + column + "~~" +
                             MysqlPacket(0, "\x17\1\0\0\0\0\1\0\0\0\0\1\1\0\xfe"s) + "~~" + MysqlPacket(1, "\1") +
                             column + MysqlPacket(4, "\0\0\xfe\xff\xff\xff"s) + eof + "~~" +
                             MysqlPacket(0, "\3COMMIT") + "~~" + MysqlPacket(1, "\xff\xbd\4#40001Deadlock"),
                         "SELECT n| => 2 rows|(7) (NULL)\nprepare SELECT ?| => OK|\n"
                         "SELECT ?|(-2) => 1 row|(-2)\nCOMMIT| => ERROR 1213: Deadlock|!");
}

}  // namespace

std::vector<SampleConversation> SampleConversations() {
  return {
      GrpcSample(),
      MysqlSample(),
      PostgresqlSample(),
      CopySample(),
      PgBinarySample(),
      PgBatchSample(),
      MysqlBatchSample(),
      // The first response has one column less than it announces.
      AfterMysqlLogin(MysqlPacket(0, "\3a") + MysqlPacket(0, "\3b") + "~~" + MysqlPacket(1, "\1") +
                          MysqlPacket(1, "\0\0\0\2\0\0\0"s),
                      "a| => ?"),
      {"SET 1 2\r\n~~+OK\r\n", ""},
      {"*1\r\n+PING\r\n~~+PONG\r\n~~\r\nHSET u password \"hunter2 hunter2\"\nsubscribe a 'b c'\r\n~~:1\r\n"
       "*3\r\n+subscribe\r\n+a\r\n:1\r\n*3\r\n+subscribe\r\n+b c\r\n:2\r\n",
       "redis\nPING| => PONG|\nHSET u password ***| => 1|\nsubscribe a b c| => subscribe a 1; subscribe b c 2|"},
      AfterPgLogin(PgMessage("Q", "a\0"s) + "~~" + PgMessage("2", "") + PgMessage("Z", "I") + "~~" +
                       PgMessage("Q", "b\0"s) + "~~" + PgMessage("C", "B\0"s) + PgMessage("Z", "I"),
                   "a| => ?"),
      {"*2\r\n$5\r\nBLPOP\r\n$11\r\nunsubscribe\r\n~~*2\r\n$11\r\nunsubscribe\r\n$1\r\na\r\n~~*1\r\n$4\r\nPING\r\n~~+"
       "PONG\r\n~~\1\r\n",
       "redis\nBLPOP unsubscribe| => unsubscribe a|\nPING| => PONG|\n| => ?"},
      {"*3\r\n+SUBSCRIBE\r\n+a\r\n+b\r\n*1\r\n+LPOP\r\n~~>3\r\n+subscribe\r\n+a\r\n:1\r\n>3\r\n+subscribe\r\n+b\r\n:"
       "2\r\n"
       "|1\r\n+ttl\r\n:1\r\n*2\r\n+message\r\n=5\r\ntxt:a\r\n",
       "redis\nSUBSCRIBE a b| => subscribe a 1; subscribe b 2|\nLPOP| => message a|"},
      {"*1\r\n+GET\r\n~~+a\r\n+b\r\n~~*1\r\n+GET\r\n~~+c\r\n~~*1\r\n+GET\r\n", "redis\nGET| => a|\nGET| => ?"},
      {"GET /cgi HTTP/1.1\r\n\r\n~~HTTP/1.1 200 OK\r\nA: b\n\nhi", "http\nGET /cgi| => 200 OK|A: b\nhi"},
      {"GET / HTTP/1.1\r\nConnection: upgrade\r\nUpgrade: a\r\n\r\n~~HTTP/1.1 101 Go\r\n\r\n~~GET / HTTP/1.1\r\n\r\n",
       "http\nGET /|Upgrade: a => 101 Go|\n| => ?"},
      {"POST /a?api_key=hunter2&n=1 HTTP/1.1\r\nHost: h\r\nCookie: hunter2\r\nContent-Length: 2\r\n\r\n~~HTTP/1.1 100 "
       "Continue\r\n\r\n~~hi"
       "~~HTTP/1.1 503 Busy\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nn\r\n1\r\no\r\n0\r\n\r\n",
       "http\nPOST /a?api_key=***&n=1|Cookie: ***\nhi => 503 Busy|no!"},
      {"HEAD / HTTP/1.1\r\n\r\nGET / HTTP/1.1\r\n\r\n\1garbage~~HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nHTTP/1.0 "
       "200 OK\r\n\r\n\1\2\3",
       "http\nHEAD /| => 200 OK|\nGET /| => 200 OK|0x010203\n| => ?"},
      {"*2\r\n$4\r\nAUTH\r\n$7\r\nhunter2\r\n*1\r\n$4\r\nEXEC\r\n*1\r\n$4\r\nPING\r\n~~-ERR "
       "no\r\n*2\r\n$-1\r\n%1\r\n+a\r\n:1\r\n",
       "redis\nAUTH ***| => ERR no|!\nEXEC| => (nil) [ a 1 ]|\nPING| => |"},
      {"*2\r\n$9\r\nSUBSCRIBE\r\n$1\r\nc\r\n~~*3\r\n+subscribe\r\n+c\r\n:1\r\n~~*1\r\n$4\r\nPING\r\n~~*3\r\n+"
       "message\r\n+c\r\n+hi\r\n+PONG\r\n",
       "redis\nSUBSCRIBE c| => subscribe c 1|\n| => message c hi|\nPING| => PONG|"},
      {"*4\r\n$4\r\nHSET\r\n$1\r\nu\r\n$8\r\npassword\r\n$7\r\nhunter2\r\n~~:1\r\n",
       "redis\nHSET u password ***| => 1|"},
      {PgMessage("", "\0\3\0\0user\0shop\0\0"s) + "~~" + PgMessage("R", "\0\0\0\0"s) + PgMessage("Z", "I") + "~~" +
           PgMessage("P", "\0UPDATE u SET password = $1\0\0\0"s) + PgMessage("B", "\0\0\0\0\0\1\0\0\0\7hunter2\0\0"s) +
           PgMessage("E", "\0\0\0\0\0"s) + PgMessage("S", "") + "~~" + PgMessage("1", "") + PgMessage("2", "") +
           PgMessage("C", "UPDATE 1\0"s) + PgMessage("Z", "I"),
       "postgresql\nlog in as shop| => OK|\nUPDATE u SET password = $1|(***) => UPDATE 1|"},
      {"*1\r\n$5\r\nPSYNC\r\n~~+FULLRESYNC a "
       "0\r\n\n$5\r\nREDIS~~*1\r\n$8\r\nREPLCONF\r\n~~*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n",
       "redis\nPSYNC| => FULLRESYNC a 0|\n| => snapshot (5 bytes)|\n| => DEL k|\nREPLCONF| => |"},
      {"\x16\3\1\0\1x~~hello~~\x17\3\3\0\2xx~~abc"s, "tls\nTLS handshake| => 5 B|\nTLS, 7 B| => 3 B|"},
      {"GET /key\r\n\r\n~~7\r\n", ""},
      {"*2147483647\r\n$2147483647\r\n", ""},
  };
}

std::vector<std::pair<std::string, WireGap>> SampleGaps() {
  using enum WireGap;
  const std::string get = "GET / HTTP/1.1\r\nHost: h\r\n\r\n";
  const std::string ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
  const std::string hello = "\x16\3\1\0\1x"s;
  const std::string ssl_request = PgMessage("", "\x04\xd2\x16\x2f");
  const std::string query = PgMessage("Q", "BEGIN\0"s);
  const std::string greeting = "~~" + MysqlPacket(0, "\n8.0\0\1\0\0\0saltsalt\0\xff\xff!\2\0\0\0"s) + "~~";
  const std::string mysql_ok = MysqlPacket(1, "\0\0\0\2\0\0\0"s);
  const std::string login = greeting + MysqlPacket(1, "\0\2"s + std::string(32, '\0')) + "~~" + mysql_ok + "~~";
  const std::string http2 = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" +
                            Http2Frame(1, 4, 1, "\x83\x84" + HpackHeader("content-type", "application/grpc"));
  return {
      {GrpcSample().turns, kNone},
      {MysqlSample().turns, kNone},
      {PostgresqlSample().turns, kNone},
      {PgBinarySample().turns, kNone},
      {PgBatchSample().turns, kNone},
      {MysqlBatchSample().turns, kNone},
      {get + "~~" + ok + "~~" + get + "~~" + ok, kNone},
      {"*1\r\n$4\r\nPING\r\n~~+PONG\r\n~~*2\r\n$3\r\nGET\r\n$1\r\nk\r\n~~$1\r\nv\r\n", kNone},
      // Clients give up, and servers close idle connections.
      {get + "~~" + ok + "HTTP/1.1 408 Timeout\r\n\r\n~~" + get, kNone},
      {AfterPgLogin("~~" + PgMessage("E", "SFATAL\0\0"s) + "~~" + query + query, "").turns, kNone},
      {PgMessage("", "\x04\xd2\x16\x2e_pid_key"), kNone},
      {login + MysqlPacket(0, "\3COMMIT") + MysqlPacket(0, "\1") + "~~" + mysql_ok, kNone},
      {login + MysqlPacket(0, "\3COMMIT") + "~~" + mysql_ok + MysqlPacket(0, "\xff\x87\7killed"), kNone},
      {"~~" + Http2Frame(4, 0, 0, ""), kNone},
      {hello, kEncrypted},
      {ssl_request + "~~S~~" + hello, kEncrypted},
      {greeting + MysqlPacket(1, "\0\x0a"s + std::string(30, '\0')) + hello, kEncrypted},
      {greeting + MysqlPacket(1, "\x20\2"s + std::string(32, '\0')), kCompressed},
      {get + "~~HTTP/1.0 200 OK\r\nContent-Encoding: br\r\n\r\n\x0b\1\x80ok\3", kCompressed},
      {http2 + Http2Frame(0, 1, 1, "\1\0\0\0\1x"s), kCompressed},
      {http2 + "~~" + Http2Frame(5, 4, 1, "\0\0\0\2"s), kUndecoded},
      {get + "~~HTTP/1.1 101 Go\r\n\r\n\x81\2hi", kUndecoded},
      {get + "~~" + ok + "more", kUndecoded},
      {"*1\r\n$4\r\nPING\r\n~~+PONG\r\n~~\1\r\n", kUndecoded},
      {"*1\r\n$4\r\nPING\r\n~~+PONG\r\n+more\r\n", kUndecoded},
      {CopySample().turns, kSkipped},
      {login + MysqlPacket(0, "\xfb\1\0\0\0more"s) + "~~" + mysql_ok, kSkipped},
      {get + "~~HTTP/1.0 200 OK\r\n\r\n" + std::string(kMaxWireText + 1, 'x'), kCut},
      {get + "~~HTTP/1.0 200 OK\r\n\r\n" + std::string(17, '\1'), kBinary},
      {"GET /key\r\n", kUnknownProtocol},
      {"\0\0\1\0abcd"s, kUnknownProtocol},
      {"~~INFO {}\r\n", kUnknownProtocol},
  };
}

Conversation ConversationOf(std::string_view turns) {
  Conversation conversation;
  bool is_client = false;
  for (const absl::string_view turn : absl::StrSplit(ToAbsl(turns), "~~")) {
    is_client = !is_client;
    if (!turn.empty()) is_client ? conversation.ClientSends(ToStd(turn)) : conversation.ServerSends(ToStd(turn));
  }
  return conversation;
}

std::string DecodeTurns(std::string_view turns) {
  const Conversation conversation = ConversationOf(turns);
  const DecodedConversation decoded = DecodeConversation(conversation);
  std::string text(decoded.protocol);
  for (const auto& [request, response, is_one_way, is_undecoded, cancel] : decoded.exchanges) {
    CHECK(request.exists() || response.exists());
    CHECK(request.end <= conversation.client().size() && response.end <= conversation.server().size());
    // A mask may be longer than its secret.
    for (const std::string* part : {&request.head, &request.body, &response.head, &response.body})
      CHECK(part->size() < 2 * kMaxWireText);
    text += Concat("\n", request.head, "|", request.body, " => ",
                   is_undecoded ? "?" : Concat(response.head, "|", response.body, response.is_error ? "!" : ""));
  }
  return text;
}

}  // namespace gyre
