// Unique ids of a node that may be restarted: its name, the time at which it started, and a counter.
//
// Wrong on purpose with `--bug NAME`:
//
// counts-seconds: the time is in seconds, and a node may start twice in one

#include <chrono>
#include <cstdint>
#include <string>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

int main(int argc, char** argv) {
  const bool in_seconds = !ChosenBug(argc, argv, {"counts-seconds"}).empty();
  const std::chrono::nanoseconds now = std::chrono::system_clock::now().time_since_epoch();
  const std::string start = std::to_string(in_seconds ? now / std::chrono::seconds(1) : now.count());
  std::uint64_t count = 0;
  Node node;
  node.On("generate", [&](const json&) -> json {
    return {{"type", "generate_ok"}, {"id", node.id() + "-" + start + "-" + std::to_string(++count)}};
  });
  node.Run();
}
