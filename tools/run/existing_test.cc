#include "tools/run/existing_test.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/run/environment.h"
#include "tools/run/interpreter.h"
#include "tools/run/node_command.h"
#include "tools/terminal/console.h"

namespace gyre {
namespace {

// "db=psql" names a node; "pytest --db=x" and "LEVEL=debug pytest", with its capitals, do not.
bool NamesANode(const std::string& typed, const RunConfig& run) {
  const size_t equals = typed.find('=');
  if (equals == std::string::npos) return false;
  const std::string name = typed.substr(0, equals);
  if (run.containers.contains(name)) return true;
  const auto is_small = [](char c) { return c >= 'a' && c <= 'z'; };
  return name.find_first_of(" /") == std::string::npos && std::any_of(name.begin(), name.end(), is_small);
}

std::string FreeName(const RunConfig& run) {
  std::string name = "test";
  while (run.containers.contains(name)) name.insert(0, "own-");
  return name;
}

absl::Status AddOwnNode(const NodeCommand& command, const std::string& store, OtherWords* words, RunConfig* run) {
  ExistingTest& test = *run->test;
  std::error_code error;
  test.directory = std::filesystem::current_path(error);
  if (error) return FileError("find", "the current directory", error.value());
  test.hidden = {std::filesystem::absolute(store, error).lexically_normal()};
  absl::StatusOr<Environment> env = CommandEnvironment(command.variables, test.directory);
  if (!env.ok()) return env.status();
  const absl::StatusOr<std::string> bin = ResolveBin(command.words[0], "--client");
  if (!bin.ok()) return bin.status();
  run->own_programs[test.node] = {.bin = BehindShim(*bin, &words->notes),
                                  .args = {command.words.begin() + 1, command.words.end()},
                                  .env = *std::move(env)};
  run->nodes.push_back(test.node);
  return absl::OkStatus();
}

Json ListOf(const std::vector<std::string>& texts) { return Json::Array(texts.begin(), texts.end()); }

}  // namespace

absl::Status ResolveExistingTest(const std::string& store, OtherWords* words, RunOptions* options) {
  RunConfig& run = options->config;
  if (options->client.size() > 1) {
    return absl::InvalidArgumentError("--client takes one test for a compose file; let a script start several.");
  }
  const std::string& typed = options->client[0];
  const absl::StatusOr<NodeCommand> command =
      ParseNodeCommand("--client", NamesANode(typed, run) ? typed : Concat(FreeName(run), "=", typed));
  if (!command.ok()) return command.status();
  if (command->nodes.size() > 1) {
    return absl::InvalidArgumentError("--client: the test runs in one place; name one service.");
  }
  for (auto& [node, contained] : run.containers) {
    // Faults spare a container that holds test commands, also while these do not run.
    if (!contained.container.test_commands.empty()) contained.container.spared_from = {"all"};
    contained.container.test_commands.clear();
  }
  run.test = {.typed = typed, .node = command->nodes[0], .variables = command->variables, .words = command->words};
  return run.containers.contains(run.test->node) ? absl::OkStatus() : AddOwnNode(*command, store, words, &run);
}

std::string NameOf(const ExistingTest& test) { return test.words[0].substr(test.words[0].rfind('/') + 1); }

Json ToJson(const ExistingTest& test) {
  return Json::ObjectOf({{"typed", test.typed},
                         {"node", test.node},
                         {"variables", ListOf(test.variables)},
                         {"words", ListOf(test.words)},
                         {"directory", test.directory},
                         {"hidden", ListOf(test.hidden)}});
}

absl::StatusOr<ExistingTest> ExistingTestFromJson(const Json& json) {
  const auto texts = [&](const char* name) {
    const Json* member = json.is_object() ? json.Find(name) : nullptr;
    return member == nullptr ? Texts() : TextsOf(*member);
  };
  const auto text = [&](const char* name) { return texts(name).size() == 1 ? texts(name)[0] : ""; };
  ExistingTest test{text("typed"), text("node"), texts("variables"), texts("words"), text("directory"),
                    texts("hidden")};
  if (test.node.empty() || test.words.empty()) return absl::InvalidArgumentError("it needs a node and words");
  return test;
}

}  // namespace gyre
