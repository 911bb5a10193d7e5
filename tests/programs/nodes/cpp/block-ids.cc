// Unique ids of a node that may be restarted, without a clock: it counts, and a file has the number up to which it may.
// That is raised by a block of ten before the first of them is used.
//
// Wrong on purpose with `--bug NAME`; tests/bench/rare.tsv has the options that show it:
//
// saves-later: uses a block at once, and notes it in the file up to 100 ms later

#include <fcntl.h>
#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <string>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

constexpr std::uint64_t kBlock = 10;

// Replaces the file by one that has the number.
void Save(std::uint64_t limit) {
  const std::string text = std::to_string(limit) + "\n";
  const int file = open("limit.new", O_CREAT | O_WRONLY | O_TRUNC, 0644);
  const bool written = write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size());
  if (!written || fsync(file) != 0 || close(file) != 0 || std::rename("limit.new", "limit") != 0) {
    std::perror("limit");
    std::exit(1);
  }
  const int directory = open(".", O_RDONLY);
  if (fsync(directory) != 0 || close(directory) != 0) std::exit(1);
}

}  // namespace

int main(int argc, char** argv) {
  const bool saves_later = !ChosenBug(argc, argv, {"saves-later"}).empty();
  std::uint64_t limit = 0;
  std::ifstream("limit") >> limit;
  std::uint64_t saved = limit;
  std::uint64_t count = limit;
  const auto save = [&] {
    if (saved < limit) Save(limit);
    saved = limit;
  };
  Node node;
  node.On("generate", [&](const json&) -> json {
    if (count == limit) limit += kBlock;
    if (!saves_later) save();
    return {{"type", "generate_ok"}, {"id", node.id() + "-" + std::to_string(count++)}};
  });
  if (saves_later) node.Every(std::chrono::milliseconds(100), save);
  node.Run();
}
