// The format of packets is that of RFC 1035, section 4. A question is answered by appending records to its own packet.
#include "sim/init/names.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <strings.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>

#include "sim/init/zone_file.h"

namespace gyre {
namespace {

constexpr size_t kHeader = 12;
constexpr size_t kLongestQuestion = 512;
enum Type : uint16_t { kAddress = 1, kName = 12, kSixAddress = 28 };

struct DnsQuestion {
  std::string name;
  uint16_t type = 0;
  size_t end = 0;  // of the question in the packet; 0: there is none
};

DnsQuestion ReadQuestion(const std::string& packet) {
  DnsQuestion question;
  size_t at = kHeader;
  while (at < packet.size() && packet[at] != '\0') {
    const size_t length = static_cast<unsigned char>(packet[at]);
    if (length > 63 || at + length >= packet.size()) return question;
    if (!question.name.empty()) question.name += '.';
    question.name.append(packet, at + 1, length);
    at += length + 1;
  }
  if (at + 5 > packet.size()) return question;
  question.type = static_cast<uint16_t>(static_cast<unsigned char>(packet[at + 1]) << 8 |
                                        static_cast<unsigned char>(packet[at + 2]));
  question.end = at + 5;
  return question;
}

// "3.0.0.10.in-addr.arpa" of "10.0.0.3"
std::string NameOfAddress(const unsigned char* bytes) {
  char text[64];
  std::snprintf(text, sizeof text, "%u.%u.%u.%u.in-addr.arpa", bytes[3], bytes[2], bytes[1], bytes[0]);
  return text;
}

std::string Encoded(const char* name) {
  std::string encoded;
  while (*name != '\0') {
    const size_t length = std::strcspn(name, ".");
    encoded += static_cast<char>(length);
    encoded.append(name, length);
    name += length + (name[length] == '.' ? 1 : 0);
  }
  return encoded + '\0';
}

void AddRecord(std::string* packet, uint16_t type, const std::string& data) {
  constexpr char kSecondsToLive = 60;
  const char head[] = {'\xc0',
                       kHeader,
                       0,
                       static_cast<char>(type),
                       0,
                       1,
                       0,
                       0,
                       0,
                       kSecondsToLive,
                       static_cast<char>(data.size() >> 8),
                       static_cast<char>(data.size())};
  packet->append(head, sizeof head);
  *packet += data;
}

// Adds the answer that a line of the zone file gives. Returns whether the line has the name.
bool AnswerByLine(char* line, const DnsQuestion& question, std::string* packet, int* answers) {
  const char* const address = std::strtok(line, " \t\n");
  unsigned char bytes[16];
  if (address == nullptr || address[0] == '#') return false;
  const bool is_six = std::strchr(address, ':') != nullptr;
  if (inet_pton(is_six ? AF_INET6 : AF_INET, address, bytes) != 1) return false;
  bool known = false;
  while (const char* name = std::strtok(nullptr, " \t\n")) {
    if (question.type == kName) {
      if (is_six || strcasecmp(question.name.c_str(), NameOfAddress(bytes).c_str()) != 0) break;
      AddRecord(packet, kName, Encoded(name));
      ++*answers;
      return true;
    }
    if (strcasecmp(name, question.name.c_str()) != 0) continue;
    known = true;
    if (question.type != (is_six ? kSixAddress : kAddress)) continue;
    AddRecord(packet, question.type, std::string(reinterpret_cast<char*>(bytes), is_six ? 16 : 4));
    ++*answers;
  }
  return known;
}

}  // namespace

int OpenNameServer() {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(53);
  address.sin_addr.s_addr = htonl(0x7f00000b);
  const int server = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (bind(server, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0) return server;
  close(server);
  return -1;
}

void AnswerNames(int server) {
  char bytes[kLongestQuestion];
  sockaddr_storage from;
  socklen_t length = sizeof from;
  for (ssize_t got; (got = recvfrom(server, bytes, sizeof bytes, 0, reinterpret_cast<sockaddr*>(&from), &length)) > 0;
       length = sizeof from) {
    std::string packet(bytes, static_cast<size_t>(got));
    const DnsQuestion question = ReadQuestion(packet);
    if (question.end == 0) continue;
    packet.resize(question.end);
    int answers = 0;
    bool known = false;
    if (FILE* hosts = std::fopen(kZoneFile, "r")) {
      char* line = nullptr;
      for (size_t room = 0; getline(&line, &room, hosts) > 0;) {
        if (AnswerByLine(line, question, &packet, &answers)) known = true;
      }
      std::free(line);
      std::fclose(hosts);
    }
    constexpr char kNoSuchName = 3;
    packet[2] = static_cast<char>(0x84 | (packet[2] & 1));  // an answer, by who decides on the name
    packet[3] = static_cast<char>(0x80 | (known ? 0 : kNoSuchName));
    std::memset(packet.data() + 6, 0, 6);
    packet[7] = static_cast<char>(answers);
    sendto(server, packet.data(), packet.size(), 0, reinterpret_cast<sockaddr*>(&from), length);
  }
}

}  // namespace gyre
