#include "sim/init/orders.h"

#include <cstdio>
#include <cstdlib>

namespace gyre {
namespace {

class Arguments {
 public:
  Arguments(int count, char** words) : next_(words + 1), end_(words + count) {}

  bool empty() const { return next_ == end_; }
  const char* Take() {
    if (!empty()) return *next_++;
    std::fputs("gyre-init: only gyre starts this program\n", stderr);
    std::exit(254);
  }
  Strings TakeCommand() {
    Strings command;
    for (long count = std::strtol(Take(), nullptr, 10); count > 0; --count) command.emplace_back(Take());
    return command;
  }

 private:
  char** next_;
  char** end_;
};

}  // namespace

void ReadUser(const char* text, Orders* orders) {
  char* end;
  orders->user = static_cast<uid_t>(std::strtoul(text, &end, 10));
  if (*end == ':') orders->group = static_cast<gid_t>(std::strtoul(end + 1, &end, 10));
  while (*end != '\0') orders->groups.push_back(static_cast<gid_t>(std::strtoul(end + 1, &end, 10)));
}

Orders ReadOrders(int argc, char** argv) {
  Orders orders;
  Arguments arguments(argc, argv);
  while (!arguments.empty()) {
    const std::string word = arguments.Take();
    if (word == "directory") {
      orders.directory = arguments.Take();
    } else if (word == "user") {
      ReadUser(arguments.Take(), &orders);
    } else if (word == "restart") {
      orders.restart = RestartPolicy(arguments.Take());
    } else if (word == "health") {
      Health& health = orders.health;
      for (int64_t* time : {&health.interval_ms, &health.timeout_ms, &health.start_period_ms}) {
        *time = std::strtoll(arguments.Take(), nullptr, 10);
      }
      health.retries = static_cast<uint32_t>(std::strtoul(arguments.Take(), nullptr, 10));
      health.command = arguments.TakeCommand();
    } else if (word == "completed") {
      orders.completed = arguments.Take();
    } else if (word == "after") {
      orders.after.push_back(arguments.TakeCommand());
    } else if (word == "test") {
      orders.tests.push_back(arguments.TakeCommand());
    } else if (word == "test-variable") {
      orders.test_variables.emplace_back(arguments.Take());
    } else {
      orders.program = arguments.TakeCommand();
    }
  }
  return orders;
}

}  // namespace gyre
