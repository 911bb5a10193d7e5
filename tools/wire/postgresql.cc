// PostgreSQL's protocol, version 3. Responses have no IDs, and their number depends on the server's state: it skips to
// the next Sync after an error, and ignores a Sync during COPY. So the decoder steps through both directions together,
// as the server does. Each message of the client allows only certain responses, and any other one stops the decoder.
//
// An exchange is the login, a simple query, or all messages up to an Execute, a Sync or a Flush. A Sync belongs to the
// Execute before it, because it commits that statement, which can still fail then.
#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/base/concat.h"
#include "tools/secrets/detection.h"
#include "tools/secrets/masking.h"
#include "tools/wire/decode.h"
#include "tools/wire/postgresql_values.h"
#include "tools/wire/wire_reader.h"

namespace gyre {
namespace {

constexpr uint64_t kPgCancelRequest = 80877102;
constexpr uint64_t kPgSslRequest = 80877103;
constexpr uint64_t kPgGssRequest = 80877104;

// A parameter or a column.
struct PgField {
  uint64_t type = 0;                 // an OID; 0 if unknown
  std::string_view credential = {};  // the name by which its values are masked, or empty
};

// Parameters, or the columns of a result.
struct PgFields {
  std::vector<PgField> all = {};
  std::vector<bool> is_binary = {};  // none: all are text; one: it applies to all
};

struct PgStatement {
  std::string_view text;
  std::vector<PgField> parameters = {};
  std::vector<PgField> columns = {};  // empty until the client asks for a description
};

struct PgPortal {
  std::string_view statement;        // its name
  std::vector<bool> is_binary = {};  // of the result
};

struct PgFrame {
  char type = 0;  // 0 at the end of the stream
  WireReader content{""};
};

// The client's messages, each with the server's messages that end its response, and those that may come before them.
struct PgRule {
  char request;
  std::string_view last;
  std::string_view before;
};
constexpr PgRule kPgRules[] = {
    {'B', "2E", ""},           // Bind
    {'C', "3E", ""},           // Close
    {'D', "TnE", "t"},         // Describe
    {'E', "CIsE", "DGHcd"},    // Execute
    {'F', "Z", "VE"},          // FunctionCall
    {'H', "", ""},             // Flush
    {'P', "1E", ""},           // Parse
    {'Q', "ZW", "TDCIEGHcd"},  // Query
    {'S', "Z", "E"},           // Sync
};
constexpr PgRule kPgLogin = {0, "Z", "RKvE"};

bool IsPgOneOf(char type, std::string_view types) { return types.contains(type); }

PgFrame ReadPgFrame(WireReader* stream) {
  const auto type = static_cast<char>(stream->Byte());
  const WireReader content(stream->Take(stream->BigEndian(4) - 4));
  return stream->ok() ? PgFrame{type, content} : PgFrame{};
}

std::vector<bool> ReadPgFormats(WireReader* reader) {
  std::vector<bool> is_binary;
  for (uint64_t count = reader->BigEndian(2); count > 0 && reader->ok(); --count) {
    is_binary.push_back(reader->BigEndian(2) != 0);
  }
  return is_binary;
}

std::vector<PgField> ReadPgTypes(WireReader reader, std::string_view statement) {
  const std::string_view credential = CredentialInSql(statement);
  std::vector<PgField> fields;
  for (uint64_t count = reader.BigEndian(2); count > 0 && reader.ok(); --count) {
    fields.push_back({reader.BigEndian(4), credential});
  }
  return fields;
}

PgFields ReadPgColumns(WireReader reader) {
  PgFields columns;
  for (uint64_t count = reader.BigEndian(2); count > 0 && reader.ok(); --count) {
    const std::string_view name = reader.CString();
    reader.Take(6);  // the table and the column's number
    columns.all.push_back({reader.BigEndian(4), IsCredentialName(name) ? name : ""});
    reader.Take(6);  // the size and the modifier
    columns.is_binary.push_back(reader.BigEndian(2) != 0);
  }
  return columns;
}

// Appends a counted list of values to the message. `unknown` stands for a field without a description.
void ReadPgValues(WireReader* reader, const std::vector<PgField>& fields, const std::vector<bool>& is_binary,
                  PgField unknown, WireMessage* message) {
  WireRow row(message);
  for (uint64_t i = 0, count = reader->BigEndian(2); i < count && reader->ok(); ++i) {
    const uint64_t size = reader->BigEndian(4);
    const PgField& field = i < fields.size() ? fields[i] : unknown;
    WireValue value;
    if (size != UINT32_MAX) {
      const std::string_view bytes = reader->Take(size);
      const bool is_text = is_binary.empty() || !is_binary[std::min<size_t>(i, is_binary.size() - 1)];
      value = is_text ? TextOrSize(bytes) : PgBinaryText(field.type, bytes);
    }
    row.Add(field.credential, std::move(value));
  }
  row.Finish();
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

class PgSession {
 public:
  // Both readers are behind the startup message.
  PgSession(const Conversation& conversation, WireReader client, WireReader server)
      : conversation_(conversation), client_(client), server_(server) {}

  DecodedConversation Decode(WireMessage login) {
    exchange_.request = std::move(login);
    while (client_.rest().starts_with('p') && ReadPgFrame(&client_).type != 0) exchange_.request.end = client_.offset();
    ReadResponse(kPgLogin);
    EndExchange();
    while (client_.has_more() && !is_lost_ && !exchanges_.is_full() && !is_replicating_) {
      const size_t begin = client_.offset();
      const PgFrame frame = ReadPgFrame(&client_);
      if (frame.type == 'X' || (!client_.ok() && IsPgOneOf(conversation_.client()[begin], "BCDEFHPQSXcdf"))) break;
      if (IsPgOneOf(frame.type, "cdf")) continue;  // the rest of a COPY that has failed
      const auto* rule = std::ranges::find(kPgRules, frame.type, &PgRule::request);
      if (rule == std::end(kPgRules) || statements_.size() + portals_.size() > kMaxWireMessages) {
        EndExchange();
        exchanges_.StopAt(begin, conversation_);
        break;
      }
      if (has_executed_ && !IsPgOneOf(frame.type, "CHS")) EndExchange();
      if (!exchange_.request.exists()) exchange_.request.begin = begin;
      exchange_.request.end = client_.offset();
      Step(*rule, frame.content);
    }
    EndExchange();
    // These messages belong to no request. An error among them closes the connection.
    while (server_.has_more() && IsPgOneOf(server_.rest()[0], "AENSZ")) ReadPgFrame(&server_);
    return exchanges_.Take(!client_.has_more() && !server_.has_more());
  }

 private:
  void Step(const PgRule& rule, WireReader content) {
    WireMessage& request = exchange_.request;
    has_failed_ &= rule.request != 'S';
    if (rule.request == 'Q') {
      *(statement_ = &statements_[""]) = {content.CString()};
      AppendPart("; ", statement_->text, &request.head);
    }
    if (rule.request == 'P') Parse(content);
    if (rule.request == 'B') Bind(content);
    if (rule.request == 'D' && content.Byte() == 'S') {
      statement_ = &statements_[content.CString()];
    } else if (rule.request == 'D' || rule.request == 'E') {
      const PgPortal& portal = portals_[content.CString()];
      statement_ = &statements_[portal.statement];
      is_binary_ = portal.is_binary;
    }
    if (rule.request == 'E' && request.head.empty()) AppendPart("", statement_->text, &request.head);
    if (rule.request == 'F') {
      request.head = "function call";
      NoteGap(WireGap::kSkipped);
    }
    if (!has_failed_ && !rule.last.empty()) ReadResponse(rule);
    if (rule.request == 'E') EndStatement();
    if (IsPgOneOf(rule.request, "FHQS")) EndExchange();
  }

  // A statement that the server skips after an earlier one's error has no response. The response to the Sync ends it.
  void EndStatement() {
    has_executed_ = true;
    if (!has_failed_ || exchange_.response.exists()) return;
    exchange_.response.is_complete = false;
    if (server_.has_more())
      exchange_.response = {server_.offset(), server_.offset() + 1, "skipped after an error", "", true};
  }

  void Parse(WireReader content) {
    const std::string_view name = content.CString();
    parsed_ = content.CString().substr(0, MaxWireText() + 1);
    // The server rejects a second statement with the same name, unless the first one was closed or deallocated.
    replaced_ = {name, std::exchange(statements_[name], {parsed_, ReadPgTypes(content, parsed_)})};
  }

  void Bind(WireReader content) {
    PgPortal& portal = portals_[content.CString()];
    portal.statement = content.CString();
    const PgStatement& statement = statements_[portal.statement];
    const std::string_view text = statement.text.substr(0, MaxWireText() + 1);
    AppendPart("; ", text.empty() ? Concat("execute ", portal.statement) : text, &exchange_.request.head);
    const std::vector<bool> is_binary = ReadPgFormats(&content);
    ReadPgValues(&content, statement.parameters, is_binary, {0, CredentialInSql(text)}, &exchange_.request);
    portal.is_binary = ReadPgFormats(&content);
  }

  void ReadResponse(const PgRule& rule) {
    WireMessage& response = exchange_.response;
    response.is_complete = false;
    for (bool is_first = true; server_.has_more();) {
      const size_t begin = server_.offset();
      const PgFrame frame = ReadPgFrame(&server_);
      if (IsPgOneOf(frame.type, "ANS")) continue;  // notifications, notices and settings come at any time
      // If a COPY fails before it reads anything, the server does respond to the Sync before the data.
      if (frame.type == 'Z' && is_first && rule.request != 'S' && std::exchange(has_copied_, false)) continue;
      is_first = false;
      if (!response.exists()) response.begin = begin;
      response.end = server_.offset();
      if (!server_.ok()) return;
      is_lost_ = !IsPgOneOf(frame.type, rule.last) && !IsPgOneOf(frame.type, rule.before);
      if (is_lost_) return;
      Add(frame, rule);
      response.is_complete = IsPgOneOf(frame.type, rule.last);
      if (response.is_complete) return;
    }
  }

  void Add(PgFrame frame, const PgRule& rule) {
    WireMessage& response = exchange_.response;
    response.has_credentials |= frame.type == 'R';
    is_replicating_ |= frame.type == 'W';
    if (frame.type == 'C') AppendPart("; ", frame.content.CString(), &response.head);
    if (IsPgOneOf(frame.type, "GHW")) NoteGap(WireGap::kSkipped);
    if (frame.type == 'G') SkipCopyData();
    if (frame.type == 't') statement_->parameters = ReadPgTypes(frame.content, statement_->text);
    if (frame.type == 'T') {
      PgFields columns = ReadPgColumns(frame.content);
      statement_->columns = std::move(columns.all);
      is_binary_ = std::move(columns.is_binary);
    }
    if (frame.type == 'D') {
      const std::string_view credential = statement_->columns.empty() ? CredentialInSql(statement_->text) : "";
      ReadPgValues(&frame.content, statement_->columns, is_binary_, {0, credential}, &response);
    }
    if (frame.type != 'E') return;
    AppendPart("; ", ReadPgError(frame.content), &response.head);
    response.is_error = true;
    has_failed_ = IsPgOneOf('E', rule.last);
    if (rule.request == 'P' && !replaced_.first.empty()) statements_[replaced_.first] = replaced_.second;
  }

  // Up to CopyDone or CopyFail. The server ignores Flush and Sync until then.
  void SkipCopyData() {
    has_copied_ = true;
    while (client_.has_more() && IsPgOneOf(client_.rest()[0], "HScdf")) {
      const char type = ReadPgFrame(&client_).type;
      exchange_.request.end = client_.offset();
      if (type == 'c' || type == 'f') return;
    }
  }

  void EndExchange() {
    WireMessage& request = exchange_.request;
    WireMessage& response = exchange_.response;
    // A lone Flush has no response, and neither has a message that the server skips after an error.
    exchange_.is_one_way = !response.exists() && response.is_complete;
    if (request.exists() && (!exchange_.is_one_way || !request.head.empty())) {
      if (request.head.empty()) {
        request.head = parsed_.empty() ? "sync" : "prepare";
        AppendPart(" ", parsed_, &request.head);
      }
      request.MaskStatement();
      response.is_complete |= response.is_error;  // a fatal error ends the connection
      if (response.exists() && response.is_complete && response.head.empty()) response.head = "OK";
      exchange_.is_undecoded = is_lost_;
      exchanges_.Add(std::move(exchange_));
    }
    exchange_ = {};
    parsed_ = {};
    has_executed_ = false;
  }

  const Conversation& conversation_;
  WireReader client_;
  WireReader server_;
  WireExchanges exchanges_;
  WireExchange exchange_;                               // the current one
  std::map<std::string_view, PgStatement> statements_;  // by name
  std::map<std::string_view, PgPortal> portals_;        // by name
  PgStatement* statement_ = &statements_[""];           // that the current response is about
  std::vector<bool> is_binary_;                         // of its rows
  std::string_view parsed_;                             // the last statement that the current exchange prepared
  std::pair<std::string_view, PgStatement> replaced_;   // by the last Parse
  bool has_failed_ = false;                             // the server skips all messages up to a Sync
  bool has_executed_ = false;                           // in the current exchange
  bool has_copied_ = false;
  bool is_replicating_ = false;
  bool is_lost_ = false;
};

}  // namespace

DecodedConversation DecodePostgresql(const Conversation& conversation) {
  WireReader client(conversation.client());
  WireReader server(conversation.server());
  WireReader startup(client.Take(client.BigEndian(4) - 4));
  uint64_t version = startup.BigEndian(4);
  WireExchanges exchanges;
  while (version == kPgSslRequest || version == kPgGssRequest) {
    if (!client.has_more()) return exchanges.Take(true);
    if (server.Byte() != 'N') return {.gap = WireGap::kEncrypted};
    startup = WireReader(client.Take(client.BigEndian(4) - 4));
    version = startup.BigEndian(4);
    if (!client.ok()) return exchanges.Take(!server.has_more());
  }
  if (version == kPgCancelRequest) {
    exchanges.Add({.request = {.end = client.offset(), .head = "cancel", .has_credentials = true}, .is_one_way = true});
    return exchanges.Take(!client.has_more() && !server.has_more());
  }
  if (version >> 16 != 3) return {};
  WireMessage login{.end = client.offset(), .has_credentials = true};
  while (startup.has_more()) {
    const std::string_view name = startup.CString();
    const std::string_view value = startup.CString();
    if (name == "user") AppendPart(" ", Concat("log in as ", value), &login.head);
  }
  if (login.head.empty()) return {};
  return PgSession(conversation, client, server).Decode(std::move(login));
}

}  // namespace gyre
