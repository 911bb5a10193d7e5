// The protocol of MySQL and MariaDB, version 4.1, without TLS and compression. A command starts with sequence number 0.
// A client may send several commands at once, so a response ends where its own packets say. Sequence numbers alone are
// ambiguous, because they wrap after 255. They only confirm that the decoder has not run into the next response.
#include <bit>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "tools/secrets/detection.h"
#include "tools/secrets/masking.h"
#include "tools/wire/decode.h"
#include "tools/wire/wire_reader.h"

namespace gyre {
namespace {

constexpr uint64_t kMysqlCompress = 1 << 5 | 1 << 26;  // zlib or zstd
constexpr uint64_t kMysqlProtocol41 = 1 << 9;
constexpr uint64_t kMysqlSsl = 1 << 11;
constexpr uint64_t kMysqlDeprecateEof = 1 << 24;
constexpr uint64_t kMysqlQueryAttributes = 1 << 27;
constexpr uint64_t kLastPrepared = 0xffffffff;  // MariaDB's ID for the statement that was prepared last
// Bits of the server's status.
constexpr uint64_t kMysqlMoreResults = 1 << 3;
constexpr uint64_t kMysqlHasCursor = 1 << 6;

enum MysqlCommand {
  kComQuit = 1,
  kComInitDb = 2,
  kComQuery = 3,
  kComPing = 14,
  kComChangeUser = 17,
  kComPrepare = 22,
  kComExecute = 23,
  kComLongData = 24,
  kComClose = 25,
  kComFetch = 28,
  kComBulkExecute = 250  // MariaDB's, with several rows of parameters
};
enum MysqlType {
  kMysqlTiny = 1,
  kMysqlShort = 2,
  kMysqlLong = 3,
  kMysqlFloat = 4,
  kMysqlDouble = 5,
  kMysqlTimestamp = 7,
  kMysqlLongLong = 8,
  kMysqlInt24 = 9,
  kMysqlDate = 10,
  kMysqlTime = 11,
  kMysqlDateTime = 12,
  kMysqlYear = 13,
  kMysqlBit = 16
};

struct MysqlColumn {
  uint8_t type = 0;
  bool is_unsigned = false;
  std::string_view credential = {};  // the name by which its values are masked, or empty
};

struct MysqlStatement {
  std::string_view text;
  uint64_t parameter_count = 0;
  std::vector<MysqlColumn> parameters = {};
  std::vector<MysqlColumn> columns = {};
  std::map<uint64_t, std::string> long_data = {};  // parameters that the client sent ahead, by position
};

WireReader ReadMysqlPacket(WireReader* stream) { return WireReader(stream->Take(stream->LittleEndian(4) & 0xffffff)); }

// 0 at the end of the stream.
uint64_t NextSequenceNumber(WireReader stream) { return stream.LittleEndian(4) >> 24; }

// Whether a second response begins within these packets.
bool HasSecondResponse(WireReader packets) {
  for (uint64_t last = 0; packets.has_more(); ReadMysqlPacket(&packets)) {
    const uint64_t number = NextSequenceNumber(packets);
    if (std::exchange(last, number) != 0 && number == 1) return true;
  }
  return false;
}

uint64_t ReadMysqlLength(WireReader* reader) {
  const uint8_t first = reader->Byte();
  return first < 0xfc ? first : reader->LittleEndian(first == 0xfc ? 2 : first == 0xfd ? 3 : 8);
}

WireValue ReadMysqlString(WireReader* reader, uint8_t type = 0) {
  if (reader->rest().starts_with('\xfb')) {
    reader->Byte();
    return std::nullopt;
  }
  const std::string_view value = reader->Take(ReadMysqlLength(reader));
  return type == kMysqlBit ? BytesText(value) : TextOrSize(value);
}

// The fields that a value lacks are zero.
std::string ReadMysqlTime(uint8_t type, WireReader value) {
  std::string text;
  uint64_t days = 0;
  if (type == kMysqlTime) {
    text = value.Byte() == 0 ? "" : "-";
    days = value.LittleEndian(4);
  } else {
    text = absl::StrFormat("%04d", value.LittleEndian(2));
    for (int i = 0; i < 2; ++i) absl::StrAppendFormat(&text, "-%02d", value.Byte());
    if (type == kMysqlDate) return text;
    text += ' ';
  }
  absl::StrAppendFormat(&text, "%02d", 24 * days + value.Byte());
  for (int i = 0; i < 2; ++i) absl::StrAppendFormat(&text, ":%02d", value.Byte());
  if (const uint64_t micros = value.LittleEndian(4)) absl::StrAppendFormat(&text, ".%06d", micros);
  return text;
}

WireValue ReadMysqlBinary(const MysqlColumn& column, WireReader* reader) {
  const auto integer = [&](size_t size) {
    const uint64_t value = reader->LittleEndian(size);
    const size_t unused = 64 - 8 * size;
    return column.is_unsigned ? Concat(value) : Concat(static_cast<int64_t>(value << unused) >> unused);
  };
  switch (column.type) {
    case kMysqlTiny:
      return integer(1);
    case kMysqlShort:
    case kMysqlYear:
      return integer(2);
    case kMysqlLong:
    case kMysqlInt24:
      return integer(4);
    case kMysqlLongLong:
      return integer(8);
    case kMysqlFloat:
      return FloatText(std::bit_cast<float>(static_cast<uint32_t>(reader->LittleEndian(4))));
    case kMysqlDouble:
      return FloatText(std::bit_cast<double>(reader->LittleEndian(8)));
    case kMysqlDate:
    case kMysqlDateTime:
    case kMysqlTime:
    case kMysqlTimestamp:
      return ReadMysqlTime(column.type, WireReader(reader->Take(reader->Byte())));
    default:
      return ReadMysqlString(reader, column.type);
  }
}

// `nulls` has a bit for each column, from `first_bit` on. The row lacks the values in `sent_ahead`.
void ReadMysqlBinaryRow(const std::vector<MysqlColumn>& columns, std::string_view nulls, size_t first_bit,
                        WireReader* reader, WireMessage* message,
                        const std::map<uint64_t, std::string>& sent_ahead = {}) {
  WireRow row(message);
  for (size_t i = 0, bit = first_bit; i < columns.size() && bit / 8 < nulls.size() && reader->ok(); ++i, ++bit) {
    const bool is_null = (static_cast<uint8_t>(nulls[bit / 8]) >> (bit % 8) & 1) != 0;
    row.Add(columns[i].credential, sent_ahead.contains(i) ? TextOrSize(sent_ahead.at(i))
                                   : is_null              ? WireValue()
                                                          : ReadMysqlBinary(columns[i], reader));
  }
  row.Finish();
}

void ReadMysqlTextRow(const std::vector<MysqlColumn>& columns, WireReader reader, WireMessage* message) {
  WireRow row(message);
  for (size_t i = 0; reader.has_more() && i < columns.size(); ++i)
    row.Add(columns[i].credential, ReadMysqlString(&reader, columns[i].type));
  row.Finish();
}

// A definition begins with the catalog, the schema, two names of the table, and two names of the column.
std::string_view CredentialOfColumn(WireReader definition) {
  for (int i = 0; i < 6; ++i) {
    const std::string_view name = definition.Take(ReadMysqlLength(&definition));
    if (i >= 4 && IsCredentialName(name)) return name;
  }
  return "";
}

// Reads an OK or an ERR packet, and sets the server's `status`. Returns false for any other packet.
bool ReadMysqlStatus(WireReader packet, WireMessage* response, uint64_t* status) {
  const std::string_view first = packet.Take(1);
  *status = 0;
  if (first == "\xff") {
    AppendPart("; ", Concat("ERROR ", packet.LittleEndian(2)), &response->head);
    if (packet.rest().starts_with('#')) packet.Take(6);  // the SQL state
    AppendPart(": ", packet.rest(), &response->head);
    response->is_error = true;
    return true;
  }
  if (!first.starts_with('\0')) return false;
  AppendPart("; ", "OK", &response->head);
  if (const uint64_t rows = ReadMysqlLength(&packet)) AppendPart(", ", Concat(rows, " affected"), &response->head);
  if (const uint64_t id = ReadMysqlLength(&packet)) AppendPart(", ", Concat("id ", id), &response->head);
  *status = packet.LittleEndian(2);
  return true;
}

// Skips MariaDB's progress reports, which look like errors, and its request for a local file.
WireReader ReadMysqlResult(WireReader* reply) {
  WireReader packet = ReadMysqlPacket(reply);
  while (packet.rest().starts_with("\xff\xff\xff") || packet.rest().starts_with('\xfb')) {
    if (packet.rest().starts_with('\xfb')) NoteGap(WireGap::kSkipped);
    packet = ReadMysqlPacket(reply);
  }
  return packet;
}

// Decodes the commands after the login.
class MysqlSession {
 public:
  explicit MysqlSession(uint64_t capabilities) : capabilities_(capabilities) {}

  void AddLongData(WireReader packet) {
    packet.Byte();
    MysqlStatement& statement = ReadStatement(&packet);
    std::string& value = statement.long_data[packet.LittleEndian(2)];
    value += packet.rest();
  }

  // `reply` is the rest of the server's stream. Returns the size of the response at its start.
  size_t Decode(WireReader packet, WireReader reply, WireExchange* exchange) {
    WireMessage& request = exchange->request;
    WireMessage& response = exchange->response;
    const uint8_t command = packet.Byte();
    const bool is_execution = command == kComExecute || command == kComBulkExecute;
    MysqlStatement unprepared;
    MysqlStatement* statement = &unprepared;
    if (command == kComQuery) {
      const bool has_attributes = (capabilities_ & kMysqlQueryAttributes) != 0 && packet.LittleEndian(2) != 0x100;
      if (has_attributes) NoteGap(WireGap::kSkipped);
      AppendPart("", has_attributes ? "query with attributes" : packet.rest(), &request.head);
    } else if (command == kComPrepare || command == kComInitDb) {
      request.head = command == kComPrepare ? "prepare" : "USE";
      AppendPart(" ", packet.rest(), &request.head);
      if (command == kComPrepare) statements_[last_prepared_ = kLastPrepared] = {packet.rest()};
    } else if (is_execution || command == kComFetch) {
      statement = &ReadStatement(&packet);
      request.head = command == kComFetch ? "fetch" : "";
      if (statement->text.empty()) NoteGap(WireGap::kSkipped);
      AppendPart(" ", statement->text.empty() ? "execute" : statement->text, &request.head);
      if (command == kComExecute && statement->parameter_count > 0) ReadParameters(packet, statement, &request);
      if (command == kComBulkExecute) ReadBulkParameters(packet, statement, &request);
    } else {
      request.head = command == kComPing ? "ping" : Concat("command ", int{command});
      request.has_credentials = command == kComChangeUser;
      // A shorter argument is an option, or the ID of a statement.
      if (command != kComChangeUser && packet.rest().size() > 4) NoteGap(WireGap::kSkipped);
    }
    request.MaskStatement();
    if (command == kComFetch) {
      ReadRows(&reply, true, *statement, &response);
    } else if (command == kComQuery || is_execution) {
      ReadResults(&reply, is_execution, statement, &response);
    } else if (const WireReader first = ReadMysqlPacket(&reply);
               command == kComPrepare && first.rest().starts_with('\0')) {
      Prepare(packet.rest(), first, &reply);
      response.head = "OK";
    } else if (uint64_t status = 0; !ReadMysqlStatus(first, &response, &status) && reply.ok()) {
      while (NextSequenceNumber(reply) > 1) ReadMysqlPacket(&reply);
      response.head = Concat("(", reply.offset(), " bytes)");
      if (command != kComChangeUser && !first.rest().starts_with('\xfe')) NoteGap(WireGap::kSkipped);
    }
    response.is_complete = reply.ok();
    return reply.offset();
  }

 private:
  bool HasEof() const { return (capabilities_ & kMysqlDeprecateEof) == 0; }

  MysqlStatement& ReadStatement(WireReader* packet) {
    const uint64_t id = packet->LittleEndian(4);
    return statements_[id == kLastPrepared ? last_prepared_ : id];
  }

  static std::vector<MysqlColumn> ReadColumns(uint64_t count, WireReader* reply) {
    std::vector<MysqlColumn> columns;
    while (columns.size() < count && reply->ok()) {
      // A definition ends with the type, two bytes of flags, the decimals and two bytes of padding.
      WireReader definition = ReadMysqlPacket(reply);
      const std::string_view credential = CredentialOfColumn(definition);
      definition.Take(definition.rest().size() - 6);
      columns.push_back({definition.Byte(), (definition.Byte() & 0x20) != 0, credential});
    }
    return columns;
  }

  // The server's status in the packet that ends a list.
  uint64_t StatusAtEnd(WireReader packet) const {
    packet.Byte();
    if (HasEof()) packet.Take(2);  // the warnings
    for (int i = 0; i < 2 && !HasEof(); ++i) ReadMysqlLength(&packet);
    return packet.LittleEndian(2);
  }

  void Prepare(std::string_view text, WireReader first, WireReader* reply) {
    first.Byte();
    MysqlStatement& statement = statements_[last_prepared_ = first.LittleEndian(4)];
    const uint64_t columns = first.LittleEndian(2);
    statement = {text, first.LittleEndian(2)};
    for (const uint64_t count : {statement.parameter_count, columns}) {
      statement.columns = ReadColumns(count, reply);
      if (count > 0 && HasEof()) ReadMysqlPacket(reply);
    }
  }

  // An execution without types has those of the last one.
  static void ReadTypes(WireReader* packet, uint64_t count, bool has_names, MysqlStatement* statement) {
    statement->parameters.clear();
    const std::string_view credential = CredentialInSql(statement->text.substr(0, MaxWireText()));
    while (statement->parameters.size() < count && packet->ok()) {
      statement->parameters.push_back({packet->Byte(), packet->Byte() != 0, credential});
      if (has_names) ReadMysqlString(packet);
    }
  }

  // Each value has a byte before it, which is 0 unless it stands for a keyword.
  static void ReadBulkParameters(WireReader packet, MysqlStatement* statement, WireMessage* request) {
    constexpr uint64_t kHasTypes = 128;
    if ((packet.LittleEndian(2) & kHasTypes) != 0) ReadTypes(&packet, statement->parameter_count, false, statement);
    while (packet.has_more() && !statement->parameters.empty()) {
      WireRow row(request);
      for (const MysqlColumn& column : statement->parameters) {
        const uint8_t keyword = packet.Byte();
        row.Add(column.credential, keyword == 0   ? ReadMysqlBinary(column, &packet)
                                   : keyword == 1 ? WireValue()
                                                  : "DEFAULT");
      }
      row.Finish();
    }
  }

  void ReadParameters(WireReader packet, MysqlStatement* statement, WireMessage* request) const {
    const bool has_names = (capabilities_ & kMysqlQueryAttributes) != 0;
    packet.Take(5);  // the flags and the iteration count
    const uint64_t count = has_names ? ReadMysqlLength(&packet) : statement->parameter_count;
    const std::string_view nulls = packet.Take((count + 7) / 8);
    if (packet.Byte() == 1) ReadTypes(&packet, count, has_names, statement);
    ReadMysqlBinaryRow(statement->parameters, nulls, 0, &packet, request, std::exchange(statement->long_data, {}));
  }

  // Several statements in one query, and a stored procedure, have several results.
  void ReadResults(WireReader* reply, bool is_binary, MysqlStatement* statement, WireMessage* response) const {
    for (uint64_t status = kMysqlMoreResults; (status & kMysqlMoreResults) != 0;) {
      WireReader first = ReadMysqlResult(reply);
      if (!reply->ok()) return;
      if (ReadMysqlStatus(first, response, &status)) continue;
      const uint64_t count = ReadMysqlLength(&first);
      // MariaDB omits definitions that the client has cached.
      if (!first.rest().starts_with('\0')) statement->columns = ReadColumns(count, reply);
      if (HasEof() && (StatusAtEnd(ReadMysqlPacket(reply)) & kMysqlHasCursor) != 0) {
        return AppendPart("; ", "cursor", &response->head);
      }
      status = ReadRows(reply, is_binary, *statement, response);
    }
  }

  // Returns the server's status.
  uint64_t ReadRows(WireReader* reply, bool is_binary, const MysqlStatement& statement, WireMessage* response) const {
    const std::vector<MysqlColumn>& columns = statement.columns;
    uint64_t rows = 0;
    WireReader row = ReadMysqlPacket(reply);
    for (; row.has_more() && static_cast<uint8_t>(row.rest()[0]) < 0xfe; row = ReadMysqlPacket(reply), ++rows) {
      if (is_binary) {
        row.Byte();
        ReadMysqlBinaryRow(columns, row.Take((columns.size() + 9) / 8), 2, &row, response);
      } else {
        ReadMysqlTextRow(columns, row, response);
      }
    }
    if (uint64_t status = 0; !reply->ok() || ReadMysqlStatus(row, response, &status)) return 0;
    const bool is_open = rows == 0 && (StatusAtEnd(row) & kMysqlHasCursor) != 0;
    AppendPart("; ", is_open ? "cursor" : Concat(rows, rows == 1 ? " row" : " rows"), &response->head);
    return StatusAtEnd(row);
  }

  const uint64_t capabilities_;
  std::map<uint64_t, MysqlStatement> statements_;  // by ID
  uint64_t last_prepared_ = kLastPrepared;
};

// Reads a packet, and skips the packets that continue it, such as further steps of a login.
WireReader ReadMysqlCommand(WireReader* client) {
  const WireReader packet = ReadMysqlPacket(client);
  while (NextSequenceNumber(*client) != 0) ReadMysqlPacket(client);
  return packet;
}

// Returns the capabilities that both sides have, or 0 if this is not a MySQL handshake.
uint64_t ReadMysqlHandshake(WireReader greeting, WireReader* login) {
  if (greeting.Byte() != 10) return 0;
  greeting.CString();  // the version
  greeting.Take(13);   // the connection's ID and the salt
  uint64_t capabilities = greeting.LittleEndian(2);
  greeting.Take(3);  // the character set and the status
  capabilities |= greeting.LittleEndian(2) << 16;
  capabilities &= login->LittleEndian(4);
  login->Take(28);  // up to the user's name
  return greeting.ok() && login->ok() ? capabilities : 0;
}

}  // namespace

DecodedConversation DecodeMysql(const Conversation& conversation) {
  WireReader client(conversation.client());
  WireReader greeting(conversation.server().substr(0, conversation.ServerBytesBefore(0)));
  WireReader packet = ReadMysqlCommand(&client);
  const WireReader first = ReadMysqlPacket(&greeting);
  WireExchanges exchanges;
  // The server starts with its version, or with an error.
  if (conversation.client().empty()) return exchanges.Take(first.rest().find_first_of("\n\xff") == 0);
  const uint64_t capabilities = ReadMysqlHandshake(first, &packet);
  if ((capabilities & kMysqlProtocol41) == 0) return {};
  if ((capabilities & kMysqlSsl) != 0) return {.gap = WireGap::kEncrypted};
  if ((capabilities & kMysqlCompress) != 0) return {.gap = WireGap::kCompressed};
  MysqlSession session(capabilities);
  WireReader server(conversation.server());
  server.Take(greeting.offset());
  for (size_t begin = 0; client.ok() && !exchanges.is_full();
       begin = client.offset(), packet = ReadMysqlCommand(&client)) {
    WireExchange exchange{{begin, client.offset()}, {server.offset()}};
    WireMessage& response = exchange.response;
    const uint8_t command = WireReader(packet).Byte();
    if (begin == 0) {
      AppendPart("", Concat("log in as ", packet.CString()), &exchange.request.head);
      exchange.request.has_credentials = true;
      for (uint64_t status = 0; server.has_more() && response.head.empty();)
        ReadMysqlStatus(ReadMysqlPacket(&server), &response, &status);
    } else if (command == kComQuit || command == kComClose || command == kComLongData) {
      if (command == kComLongData) session.AddLongData(packet);
      continue;  // these get no response
    } else {
      const size_t size = session.Decode(packet, WireReader(server.rest()), &exchange);
      exchange.is_undecoded = HasSecondResponse(WireReader(server.Take(size)));
    }
    response.end = server.offset();
    exchanges.Add(std::move(exchange));
  }
  // The server may close the connection with an error that belongs to no command.
  const WireReader last = ReadMysqlPacket(&server);
  const bool is_at_end = !server.ok() || (last.rest().starts_with('\xff') && !server.has_more());
  // `packet` has content if the stream ends in a packet that continues it.
  return exchanges.Take(is_at_end && !packet.has_more());
}

}  // namespace gyre
