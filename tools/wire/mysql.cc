// The protocol of MySQL and MariaDB, version 4.1, without TLS and compression. A command starts with sequence number 0.
// Its response is all that the server sends before the next command.
#include <bit>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/base/concat.h"
#include "tools/wire/credentials.h"
#include "tools/wire/decode.h"
#include "tools/wire/wire_reader.h"

namespace gyre {
namespace {

constexpr uint64_t kMysqlCompress = 1 << 5;
constexpr uint64_t kMysqlProtocol41 = 1 << 9;
constexpr uint64_t kMysqlSsl = 1 << 11;
constexpr uint64_t kMysqlDeprecateEof = 1 << 24;
constexpr uint64_t kMysqlQueryAttributes = 1 << 27;
constexpr uint64_t kMaxMysqlColumns = 4096;

enum MysqlCommand {
  kComQuit = 1,
  kComInitDb = 2,
  kComQuery = 3,
  kComPing = 14,
  kComChangeUser = 17,
  kComPrepare = 22,
  kComExecute = 23,
  kComLongData = 24,
  kComClose = 25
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
  kMysqlDateTime = 12,
  kMysqlYear = 13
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
};

WireReader ReadMysqlPacket(WireReader* stream) { return WireReader(stream->Take(stream->LittleEndian(4) & 0xffffff)); }

uint64_t ReadMysqlLength(WireReader* reader) {
  const uint8_t first = reader->Byte();
  return first < 0xfc ? first : reader->LittleEndian(first == 0xfc ? 2 : first == 0xfd ? 3 : 8);
}

std::string ReadMysqlString(WireReader* reader) {
  if (reader->rest().starts_with('\xfb')) {
    reader->Byte();
    return "NULL";
  }
  const std::string_view value = reader->Take(ReadMysqlLength(reader));
  return value.empty() ? "''" : TextOrSize(value);
}

std::string ReadMysqlBinary(MysqlColumn column, WireReader* reader) {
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
      return Concat(std::bit_cast<float>(static_cast<uint32_t>(reader->LittleEndian(4))));
    case kMysqlDouble:
      return absl::StrFormat("%.15g", std::bit_cast<double>(reader->LittleEndian(8)));
    case kMysqlDate:
    case kMysqlDateTime:
    case kMysqlTimestamp: {
      WireReader date(reader->Take(reader->Byte()));
      std::string text = Concat(date.LittleEndian(2));
      for (const char separator : std::string_view("-- ::"))
        absl::StrAppendFormat(&text, "%c%02d", separator, date.Byte());
      return text;
    }
    default:
      return ReadMysqlString(reader);
  }
}

// `nulls` has a bit for each column, from `first_bit` on.
std::string ReadMysqlBinaryRow(const std::vector<MysqlColumn>& columns, std::string_view nulls, size_t first_bit,
                               WireReader* reader, WireMessage* message) {
  std::string text;
  for (size_t i = 0, bit = first_bit; i < columns.size() && bit / 8 < nulls.size() && reader->ok(); ++i, ++bit) {
    const bool is_null = (static_cast<uint8_t>(nulls[bit / 8]) >> (bit % 8) & 1) != 0;
    AppendValue(columns[i].credential, is_null ? "NULL" : ReadMysqlBinary(columns[i], reader), &text, message);
  }
  return text;
}

// A definition begins with the catalog, the schema, two names of the table, and two names of the column.
std::string_view CredentialOfColumn(WireReader definition) {
  for (int i = 0; i < 6; ++i) {
    const std::string_view name = definition.Take(ReadMysqlLength(&definition));
    if (i >= 4 && IsCredentialName(name)) return name;
  }
  return "";
}

// Reads an OK or an ERR packet. Returns false for any other packet.
bool ReadMysqlStatus(WireReader packet, WireMessage* response) {
  const std::string_view first = packet.Take(1);
  if (first == "\xff") {
    response->head = Concat("ERROR ", packet.LittleEndian(2));
    if (packet.rest().starts_with('#')) packet.Take(6);  // the SQL state
    AppendPart(": ", packet.rest(), &response->head);
    response->is_error = true;
    return true;
  }
  if (!first.starts_with('\0')) return false;
  response->head = "OK";
  if (const uint64_t rows = ReadMysqlLength(&packet)) response->head += Concat(", ", rows, " affected");
  if (const uint64_t id = ReadMysqlLength(&packet)) response->head += Concat(", id ", id);
  return true;
}

// Decodes the commands after the login.
class MysqlSession {
 public:
  explicit MysqlSession(uint64_t capabilities) : capabilities_(capabilities) {}

  void Decode(WireReader packet, WireReader reply, WireMessage* request, WireMessage* response) {
    const uint8_t command = packet.Byte();
    MysqlStatement unprepared;
    MysqlStatement* statement = &unprepared;
    if (command == kComQuery) {
      if ((capabilities_ & kMysqlQueryAttributes) != 0) packet.Take(2);  // an empty list of attributes
      AppendPart("", packet.rest(), &request->head);
    } else if (command == kComPrepare || command == kComInitDb) {
      request->head = command == kComPrepare ? "prepare" : "USE";
      AppendPart(" ", packet.rest(), &request->head);
    } else if (command == kComExecute) {
      statement = &statements_[packet.LittleEndian(4)];
      AppendPart("", statement->text.empty() ? "execute" : statement->text, &request->head);
      if (statement->parameter_count > 0) request->body = Concat("(", ReadParameters(packet, statement, request), ")");
    } else {
      request->head = command == kComPing ? "ping" : Concat("command ", int{command});
      request->has_credentials = command == kComChangeUser;
    }
    request->has_credentials |= MaskSqlLiterals(&request->head);
    const WireReader first = ReadMysqlPacket(&reply);
    if (command == kComPrepare && first.rest().starts_with('\0')) {
      Prepare(packet.rest(), first, reply);
      response->head = "OK";
    } else if (!ReadMysqlStatus(first, response) && (command == kComQuery || command == kComExecute)) {
      ReadRows(first, reply, command == kComExecute, statement, response);
    }
  }

 private:
  std::vector<MysqlColumn> ReadColumns(uint64_t count, WireReader* reply) const {
    std::vector<MysqlColumn> columns;
    while (columns.size() < std::min(count, kMaxMysqlColumns) && reply->has_more()) {
      // A definition ends with the type, two bytes of flags, the decimals and two bytes of padding.
      WireReader definition = ReadMysqlPacket(reply);
      const std::string_view credential = CredentialOfColumn(definition);
      definition.Take(definition.rest().size() - 6);
      columns.push_back({definition.Byte(), (definition.Byte() & 0x20) != 0, credential});
    }
    if (count > 0) SkipEof(reply);
    return columns;
  }

  void SkipEof(WireReader* reply) const {
    if ((capabilities_ & kMysqlDeprecateEof) == 0) ReadMysqlPacket(reply);
  }

  void Prepare(std::string_view text, WireReader first, WireReader reply) {
    first.Byte();
    MysqlStatement& statement = statements_[first.LittleEndian(4)];
    const uint64_t columns = first.LittleEndian(2);
    statement = {text, first.LittleEndian(2)};
    ReadColumns(statement.parameter_count, &reply);
    statement.columns = ReadColumns(columns, &reply);
  }

  std::string ReadParameters(WireReader packet, MysqlStatement* statement, WireMessage* request) const {
    const bool has_names = (capabilities_ & kMysqlQueryAttributes) != 0;
    packet.Take(5);  // the flags and the iteration count
    const uint64_t count = has_names ? ReadMysqlLength(&packet) : statement->parameter_count;
    const std::string_view nulls = packet.Take((count + 7) / 8);
    if (packet.Byte() == 1) {  // otherwise the types are those of the last execution
      statement->parameters.clear();
      const std::string_view credential = CredentialInSql(statement->text.substr(0, kMaxWireText));
      while (statement->parameters.size() < count && packet.ok()) {
        statement->parameters.push_back({packet.Byte(), packet.Byte() != 0, credential});
        if (has_names) ReadMysqlString(&packet);
      }
    }
    return ReadMysqlBinaryRow(statement->parameters, nulls, 0, &packet, request);
  }

  void ReadRows(WireReader first, WireReader reply, bool is_binary, MysqlStatement* statement, WireMessage* response) {
    const uint64_t count = ReadMysqlLength(&first);
    if (first.rest().starts_with('\0')) {  // MariaDB omits definitions that the client has cached
      SkipEof(&reply);
    } else {
      statement->columns = ReadColumns(count, &reply);
    }
    uint64_t rows = 0;
    WireReader row = ReadMysqlPacket(&reply);
    for (; row.has_more() && static_cast<uint8_t>(row.rest()[0]) < 0xfe; row = ReadMysqlPacket(&reply), ++rows) {
      std::string text;
      if (is_binary) {
        row.Byte();
        text = ReadMysqlBinaryRow(statement->columns, row.Take((count + 9) / 8), 2, &row, response);
      }
      for (size_t i = 0; !is_binary && row.has_more(); ++i) {
        const std::string_view name = i < statement->columns.size() ? statement->columns[i].credential : "";
        AppendValue(name, ReadMysqlString(&row), &text, response);
      }
      AppendPart(" ", Concat("(", text, ")"), &response->body);
    }
    response->is_complete = reply.ok();
    if (!ReadMysqlStatus(row, response)) response->head = Concat(rows, rows == 1 ? " row" : " rows");
  }

  const uint64_t capabilities_;
  std::map<uint64_t, MysqlStatement> statements_;  // by ID
};

// Reads a packet, and skips the packets that continue it, such as further steps of a login.
WireReader ReadMysqlCommand(WireReader* client) {
  const WireReader packet = ReadMysqlPacket(client);
  while (client->rest().size() > 3 && client->rest()[3] != '\0') ReadMysqlPacket(client);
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

std::vector<WireExchange> DecodeMysql(const Conversation& conversation) {
  WireReader client(conversation.client());
  WireReader greeting(conversation.server().substr(0, conversation.ServerBytesBefore(0)));
  WireReader packet = ReadMysqlCommand(&client);
  const uint64_t capabilities = ReadMysqlHandshake(ReadMysqlPacket(&greeting), &packet);
  if ((capabilities & (kMysqlProtocol41 | kMysqlSsl | kMysqlCompress)) != kMysqlProtocol41) return {};
  MysqlSession session(capabilities);
  WireMessages requests;
  WireMessages responses;
  for (size_t begin = 0; client.ok() && !requests.is_full() && !responses.is_full();
       begin = client.offset(), packet = ReadMysqlCommand(&client)) {
    WireMessage request{begin, client.offset()};
    WireMessage response{conversation.ServerBytesBefore(begin), conversation.ServerBytesBefore(request.end)};
    WireReader reply(conversation.server().substr(response.begin, response.end - response.begin));
    if (begin == 0) {
      AppendPart("", Concat("log in as ", packet.CString()), &request.head);
      request.has_credentials = true;
      while (reply.has_more()) ReadMysqlStatus(ReadMysqlPacket(&reply), &response);
    } else {
      const uint8_t command = WireReader(packet).Byte();
      if (command == kComQuit || command == kComClose || command == kComLongData) continue;  // these get no response
      // The responses to pipelined commands cannot be separated by time.
      if (!response.exists() && response.end < conversation.server().size()) break;
      session.Decode(packet, reply, &request, &response);
    }
    requests.Add(std::move(request));
    responses.Add(std::move(response));
  }
  return PairInOrder(std::move(requests), std::move(responses));
}

}  // namespace gyre
