// PostgreSQL's protocol, version 3. A request is the login, a simple query, or all messages up to a Sync. The server
// ends its response to each of these with ReadyForQuery.
#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/base/concat.h"
#include "tools/wire/credentials.h"
#include "tools/wire/decode.h"
#include "tools/wire/wire_reader.h"

namespace gyre {
namespace {

constexpr uint64_t kPgSslRequest = 80877103;
constexpr uint64_t kPgGssRequest = 80877104;

using PgNames = std::vector<std::string_view>;  // of columns; empty for a column that is not a credential

// Appends a counted list of parameters or columns to the body: "(7, paid, NULL)". The last name applies to the rest.
void ReadPgValues(WireReader* reader, const PgNames& names, WireMessage* message) {
  std::string text;
  for (uint64_t i = 0, count = reader->BigEndian(2); i < count && reader->ok(); ++i) {
    const uint64_t size = reader->BigEndian(4);
    const std::string_view value = size == UINT32_MAX ? "NULL" : size == 0 ? "''" : reader->Take(size);
    // Text has no zero byte, so this is the binary format of a small integer.
    const bool is_integer = value.starts_with('\0') && (size == 2 || size == 4 || size == 8);
    const std::string_view name = names.empty() ? "" : names[std::min<size_t>(i, names.size() - 1)];
    AppendValue(name, is_integer ? Concat(WireReader(value).BigEndian(size)) : TextOrSize(value), &text, message);
  }
  if (!text.empty()) AppendPart(" ", Concat("(", text, ")"), &message->body);
}

PgNames ReadPgDescription(WireReader reader) {
  constexpr size_t kBytesAfterName = 18;
  PgNames names;
  for (uint64_t count = reader.BigEndian(2); count > 0 && reader.ok(); --count, reader.Take(kBytesAfterName)) {
    const std::string_view name = reader.CString();
    names.push_back(IsCredentialName(name) ? name : "");
  }
  return names;
}

std::string ReadPgError(WireReader fields) {
  std::string text;
  while (const uint8_t field = fields.Byte()) {
    const std::string_view value = fields.CString();
    // This detail has a whole row, without the names of its columns.
    if (field == 'D' && value.starts_with("Failing row contains")) continue;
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
      const std::string_view statement = statements[content.CString()].substr(0, kMaxWireText + 1);
      AppendPart("; ", statement, &request.head);
      content.Take(2 * content.BigEndian(2));  // the formats
      ReadPgValues(&content, {CredentialInSql(statement)}, &request);
    }
    if (type != 'Q' && type != 'S' && type != 'F') continue;
    if (request.head.empty()) {
      request.head = !parsed.empty() ? "prepare" : type == 'F' ? "function call" : "sync";
      AppendPart(" ", parsed, &request.head);
    }
    parsed = {};
    request.has_credentials |= MaskSqlLiterals(&request.head);
    requests->Add(std::exchange(request, {}));
  }
}

WireMessages ReadPgResponses(WireReader reader) {
  WireMessages responses;
  WireMessage response{reader.offset()};
  std::optional<PgNames> columns;  // of the current result
  // A prepared statement is described only once. Its rows get the credential columns of all descriptions of their
  // width.
  std::map<size_t, PgNames> by_width;
  while (reader.has_more() && !responses.is_full()) {
    const auto type = static_cast<char>(reader.Byte());
    WireReader content(reader.Take(reader.BigEndian(4) - 4));
    if (!reader.ok()) break;
    response.end = reader.offset();
    response.has_credentials |= type == 'R';
    response.is_error |= type == 'E';
    if (type == 'C') AppendPart("; ", content.CString(), &response.head);
    if (type == 'C' || type == 'Z') columns.reset();
    if (type == 'T') {
      columns = ReadPgDescription(content);
      PgNames& all = by_width.try_emplace(columns->size(), *columns).first->second;
      for (size_t i = 0; i < all.size(); ++i) all[i] = all[i].empty() ? (*columns)[i] : all[i];
    }
    if (type == 'D') ReadPgValues(&content, columns ? *columns : by_width[WireReader(content).BigEndian(2)], &response);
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
