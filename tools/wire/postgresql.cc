// PostgreSQL's protocol, version 3. A request is the login, a simple query, or all messages up to a Sync. The server
// ends its response to each of these with ReadyForQuery.
#include <map>
#include <string>
#include <utility>

#include "sim/base/concat.h"
#include "tools/wire/decode.h"
#include "tools/wire/wire_reader.h"

namespace gyre {
namespace {

constexpr uint64_t kPgSslRequest = 80877103;
constexpr uint64_t kPgGssRequest = 80877104;

// A counted list of parameters or columns: "(7, paid, NULL)".
std::string ReadPgValues(WireReader* reader) {
  std::string text;
  for (uint64_t count = reader->BigEndian(2); count > 0 && reader->ok(); --count) {
    const uint64_t size = reader->BigEndian(4);
    const std::string_view value = size == UINT32_MAX ? "NULL" : size == 0 ? "''" : reader->Take(size);
    // Text has no zero byte, so this is the binary format of a small integer.
    const bool is_integer = value.starts_with('\0') && (size == 2 || size == 4 || size == 8);
    AppendPart(", ", is_integer ? Concat(WireReader(value).BigEndian(size)) : TextOrSize(value), &text);
  }
  return text.empty() ? "" : Concat("(", text, ")");
}

std::string ReadPgError(WireReader fields) {
  std::string text;
  while (const uint8_t field = fields.Byte()) {
    const std::string_view value = fields.CString();
    if (field == 'S' || field == 'C' || field == 'M' || field == 'D')
      AppendPart(field == 'C' ? " " : ": ", value, &text);
  }
  return text;
}

// REQUIRES: `requests` has the login.
void ReadPgRequests(WireReader reader, WireMessages* requests) {
  std::map<std::string_view, std::string_view> statements;  // by name
  std::string_view parsed;
  WireMessage request;
  while (reader.has_more() && !requests->is_full() && statements.size() < kMaxWireMessages) {
    if (!request.exists()) request.begin = reader.offset();
    const auto type = static_cast<char>(reader.Byte());
    WireReader content(reader.Take(reader.BigEndian(4) - 4));
    if (!reader.ok() || std::string_view("BCDEFHPQScdfp").find(type) == std::string_view::npos) return;
    if (type == 'p' && requests->all().size() == 1) requests->all().back().end = reader.offset();
    if (type >= 'a') continue;  // a password, or the data of COPY
    request.end = reader.offset();
    if (type == 'Q') AppendPart("; ", content.CString(), &request.head);
    if (type == 'P') {
      const std::string_view name = content.CString();
      statements[name] = parsed = content.CString();
    }
    if (type == 'B') {
      content.CString();  // the portal
      AppendPart("; ", statements[content.CString()], &request.head);
      content.Take(2 * content.BigEndian(2));  // the formats
      AppendPart(" ", ReadPgValues(&content), &request.body);
    }
    if (type != 'Q' && type != 'S' && type != 'F') continue;
    if (request.head.empty()) {
      request.head = !parsed.empty() ? "prepare" : type == 'F' ? "function call" : "sync";
      AppendPart(" ", parsed, &request.head);
    }
    parsed = {};
    requests->Add(std::exchange(request, {}));
  }
}

WireMessages ReadPgResponses(WireReader reader) {
  WireMessages responses;
  WireMessage response{reader.offset()};
  while (reader.has_more() && !responses.is_full()) {
    const auto type = static_cast<char>(reader.Byte());
    WireReader content(reader.Take(reader.BigEndian(4) - 4));
    if (!reader.ok()) break;
    response.end = reader.offset();
    response.has_credentials |= type == 'R';
    response.is_error |= type == 'E';
    if (type == 'C') AppendPart("; ", content.CString(), &response.head);
    if (type == 'D') AppendPart(" ", ReadPgValues(&content), &response.body);
    if (type == 'E') AppendPart("; ", ReadPgError(content), &response.head);
    if (type != 'Z' && type != 'W') continue;
    if (response.head.empty()) response.head = "OK";
    responses.Add(std::exchange(response, {reader.offset()}));
    if (type == 'W') break;  // a replication stream follows
  }
  response.is_complete = response.is_error;  // a fatal error ends the connection
  if (response.exists()) responses.Add(std::move(response));
  return responses;
}

}  // namespace

std::vector<WireExchange> DecodePostgresql(const Conversation& conversation) {
  WireReader client(conversation.client());
  WireReader server(conversation.server());
  WireReader startup(client.Take(client.BigEndian(4) - 4));
  uint64_t version = startup.BigEndian(4);
  while ((version == kPgSslRequest || version == kPgGssRequest) && server.Byte() == 'N') {
    startup = WireReader(client.Take(client.BigEndian(4) - 4));
    version = startup.BigEndian(4);
  }
  if (version >> 16 != 3) return {};
  WireMessage login{.end = client.offset(), .has_credentials = true};
  while (startup.has_more()) {
    const std::string_view name = startup.CString();
    const std::string_view value = startup.CString();
    if (name == "user") AppendPart(" ", Concat("log in as ", value), &login.head);
  }
  if (login.head.empty()) return {};
  WireMessages requests;
  requests.Add(std::move(login));
  ReadPgRequests(client, &requests);
  return PairInOrder(std::move(requests), ReadPgResponses(server));
}

}  // namespace gyre
