#include "sim/host/start/container_init.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/base/check.h"
#include "sim/host/tracee/host_config.h"

namespace gyre {
namespace {

void AddCommand(const char* order, const std::vector<std::string>& command, std::vector<std::string>* args) {
  args->insert(args->end(), {order, absl::StrCat(command.size())});
  args->insert(args->end(), command.begin(), command.end());
}

}  // namespace

Program ContainerInit(const NodeSpec& spec) {
  CHECK(spec.container.has_value());
  const Container& container = *spec.container;
  Program init{kContainerInit, {"directory", container.directory}, spec.program.env};
  init.env.insert(init.env.end(), {{"ANTITHESIS_OUTPUT_DIR", kContainerOutput},
                                   {kAssertionsVariable, absl::StrCat(kContainerOutput, "/sdk.jsonl")},
                                   {"ANTITHESIS_STOP_FAULTS", kStopFaults},
                                   {kFaultVariable, kFaultCommandInContainer}});
  if (container.is_of_engine) return {init.bin, {"engine"}, init.env};
  init.args.insert(init.args.end(), {"completed", absl::StrCat(kContainerOutput, "/.completed")});
  init.args.insert(init.args.end(), {"user", UserWord(container.user)});
  if (container.restart.when != Restart::When::kNever) {
    const char* const when = container.restart.when == Restart::When::kAlways ? "always" : "on-failure";
    const std::string most = container.restart.most == 0 ? "" : absl::StrCat(":", container.restart.most);
    init.args.insert(init.args.end(), {"restart", when + most});
  }
  if (const HealthCheck& health = container.health; !health.command.empty()) {
    init.args.emplace_back("health");
    for (const Duration time : {health.interval, health.timeout, health.start_period}) {
      init.args.push_back(absl::StrCat(time.ns() / 1'000'000));
    }
    init.args.push_back(absl::StrCat(std::max(1U, health.retries)));
    init.args.push_back(absl::StrCat(health.command.size()));
    init.args.insert(init.args.end(), health.command.begin(), health.command.end());
  }
  for (const std::vector<std::string>& command : container.after_start) AddCommand("after", command, &init.args);
  for (const std::string& test : container.test_commands) AddCommand("test", {test}, &init.args);
  for (const std::string& variable : container.own_test.variables) {
    init.args.insert(init.args.end(), {"test-variable", variable});
  }
  if (!container.own_test.words.empty()) AddCommand("test", container.own_test.words, &init.args);
  std::vector<std::string> program = {spec.program.bin};
  program.insert(program.end(), spec.program.args.begin(), spec.program.args.end());
  if (!spec.program.bin.empty()) AddCommand("program", program, &init.args);
  return init;
}

}  // namespace gyre
