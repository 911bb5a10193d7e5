// Unique ids by the clock, as Snowflake makes them: a millisecond, a number within it, and the node's name. A clock
// may be set back, so the latest millisecond that was used counts on; and a node may be restarted meanwhile, so a file
// has a time that is later than all that were used, by at most a second.
//
// Wrong on purpose with `--bug NAME`; tests/bench/rare.tsv has the options that show it:
//
// forgets-time: trusts its clock when it starts again
// trusts-clock: begins to count anew whenever the clock shows another millisecond

#include <algorithm>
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

using std::chrono::milliseconds;

constexpr std::int64_t kAhead = 1000;

std::int64_t Now() {
  return std::chrono::duration_cast<milliseconds>(std::chrono::system_clock::now().time_since_epoch()).count();
}

void Save(std::int64_t reserved) {
  std::ofstream("reserved.new") << reserved << std::endl;
  if (std::rename("reserved.new", "reserved") == 0) return;
  std::perror("reserved");
  std::exit(1);
}

}  // namespace

int main(int argc, char** argv) {
  const std::string bug = ChosenBug(argc, argv, {"forgets-time", "trusts-clock"});
  std::int64_t reserved = 0;
  std::ifstream("reserved") >> reserved;
  std::int64_t last = bug == "forgets-time" ? 0 : reserved;
  std::int64_t count = 0;
  Node node;
  node.On("generate", [&](const json&) -> json {
    const std::int64_t now = Now();
    if (now > last || (now < last && bug == "trusts-clock")) {
      last = now;
      count = 0;
    }
    if (last >= reserved) Save(reserved = last + kAhead);
    return {{"type", "generate_ok"}, {"id", json::array({last, count++, node.id()})}};
  });
  node.Run();
}
