// The tables of /proc/net name the sockets of a process by the numbers that its links in /proc/self/fd show, and
// repeat.
#include <sys/un.h>

#include "loopback.h"
#include "proc.h"

namespace {

// "4242" for a descriptor of socket:[4242].
std::string NumberOf(int fd) {
  char target[64] = {};
  MUST(readlink(("/proc/self/fd/" + std::to_string(fd)).c_str(), target, sizeof target - 1));
  const std::string text = target;
  return text.substr(text.find('[') + 1, text.find(']') - text.find('[') - 1);
}

// The columns of the line about the socket; empty without one.
std::vector<std::string> Find(const char* table, size_t column, const std::string& number) {
  for (const std::string& line : Lines(ReadAll(table))) {
    std::istringstream in(line);
    std::vector<std::string> columns;
    for (std::string word; in >> word;) columns.push_back(word);
    if (columns.size() > column && columns[column] == number) return columns;
  }
  return {};
}

}  // namespace

int main() {
  const int listener = ListenOn(4444, 1);
  int ends[2], pair[2];
  ConnectedPair(ends);
  MUST(socketpair(AF_UNIX, SOCK_STREAM, 0, pair));
  const int datagrams = MUST(socket(AF_INET, SOCK_DGRAM, 0));
  const sockaddr_in address = LoopbackAddress(53);
  MUST(bind(datagrams, reinterpret_cast<const sockaddr*>(&address), sizeof address));

  constexpr size_t kInode = 9, kInodeOfUnix = 6;
  const std::vector<std::string> listening = Find("/proc/net/tcp", kInode, NumberOf(listener));
  CHECK(listening.size() > kInode && listening[1] == "0100007F:115C" && listening[3] == "0A");
  const std::vector<std::string> connected = Find("/proc/self/net/tcp", kInode, NumberOf(ends[0]));
  CHECK(connected.size() > kInode && connected[3] == "01");
  const std::vector<std::string> bound = Find("/proc/net/udp", kInode, NumberOf(datagrams));
  CHECK(bound.size() > kInode && bound[1] == "0100007F:0035");
  CHECK(!Find("/proc/net/unix", kInodeOfUnix, NumberOf(pair[1])).empty());
  for (const char* table : {"tcp", "tcp6", "udp", "udp6", "unix"}) {
    say("%s", ReadAll((std::string("/proc/net/") + table).c_str()).c_str());
  }
}
