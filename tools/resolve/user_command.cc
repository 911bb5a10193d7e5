#include "tools/resolve/user_command.h"

#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tools/base/console.h"
#include "tools/base/program_name.h"
#include "tools/resolve/environment.h"
#include "tools/resolve/interpreter.h"

namespace gyre {
namespace {

constexpr char kCommandNode[] = "test";

// The options that are not at their defaults, as they could be typed.
Words WordsOf(const UserCommandOptions& options) {
  Described<UserCommandOptions> given;
  const Described<UserCommandOptions> usual;
  given.value = options;
  Words words;
  for (size_t i = 0; i < given.entries().size(); ++i) {
    const Json value = given.entries()[i].show();
    if (value == usual.entries()[i].show()) continue;
    const std::string option = Concat("--", given.entries()[i].spec.name);
    if (value.is_bool()) {
      words.push_back(option);
      continue;
    }
    if (value.is_array() && given.entries()[i].spec.form == ListForm::kCommas) {
      words.push_back(Concat(option, "=", absl::StrJoin(TextsOf(value), ",")));  // the list may begin with a dash
      continue;
    }
    for (const std::string& text : TextsOf(value)) words.insert(words.end(), {option, text});
  }
  return words;
}

absl::StatusOr<std::string> FindCommand(const std::string& name, const Environment& env, const std::string& directory) {
  std::string path;
  for (const auto& [variable, value] : env) {
    if (variable == "PATH") path = value;
  }
  absl::StatusOr<std::string> bin = ResolveProgram(name, path, directory);
  if (bin.ok()) return bin;
  const std::string advice = name.find(' ') != std::string::npos
                                 ? Concat("; for a shell command line, use -- sh -c ", ShellWord(name))
                             : absl::IsPermissionDenied(bin.status()) ? "."
                                                                      : "; give the command's path, or a name on PATH.";
  return absl::Status(bin.status().code(),
                      Concat("The command cannot be run: ", EscapeForTerminal(ToStd(bin.status().message())), advice));
}

}  // namespace

absl::Status Prepare(const UserCommandOptions& options) {
  if (options.prepare.empty()) return absl::OkStatus();
  std::fflush(nullptr);
  const int status = std::system(options.prepare.c_str());  // NOLINT(cert-env33-c): the user's own line
  if (status == 0) return absl::OkStatus();
  return absl::FailedPreconditionError(
      Concat("--prepare: ", ShellWord(options.prepare), " failed with ", WIFEXITED(status) ? "status " : "signal ",
             WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status), ", so nothing was run."));
}

absl::StatusOr<RunConfig> ResolveUserCommand(const UserCommandOptions& options, const Words& command,
                                             const std::string& store) {
  std::error_code error;
  const std::string directory = std::filesystem::current_path(error);
  if (error) return FileError("find", "the current directory", error.value());
  RunConfig config;
  absl::StatusOr<Environment> env = CommandEnvironment(options.env, directory);
  if (!env.ok()) return env.status();
  const absl::StatusOr<std::string> bin = FindCommand(command[0], *env, directory);
  if (!bin.ok()) return bin.status();
  std::vector<std::string> ignored;
  config.program.bin = BehindShim(*bin, &ignored);
  config.program.args.assign(command.begin() + 1, command.end());
  config.program.env = *std::move(env);
  AddPassedSecrets(options.env, &config.secrets);

  UserCommandOptions dated = options;
  dated.date = options.date.value_or(DateOfNow());
  UserCommand place;
  place.directory = directory;
  place.hidden = {std::filesystem::absolute(store, error).lexically_normal()};
  place.date = dated.date->seconds;
  config.typed.run_words = WordsOf(dated);
  config.typed.run_words.emplace_back("--");
  config.typed.run_words.insert(config.typed.run_words.end(), command.begin(), command.end());

  config.workload = kCommandsWorkload;
  config.nodes = {{kCommandNode, NodeConfig::Role::kTest, NodeConfig::Lifetime::kTimeLimit, {}, {}, place}};
  config.concurrency = 1;
  config.service_time = Duration();
  config.thread_schedule = kLateSchedule;
  config.late = options.late;
  config.sources = options.sources;
  config.time_limit = options.time_limit;
  config.step_wall_limit = options.step_wall_limit;
  config.allow_network = options.allow_network;
  config.cpu = options.cpu;
  config.limits.cpus = options.cpus;
  config.limits.file_bytes = options.max_files;
  if (absl::Status status = CheckRun(config); !status.ok()) return status;
  return config;
}

std::string ShellLineOfCommand(const RunConfig& config) {
  std::string line = Concat(ProgramName(), " run --seed ", config.seed);
  for (const std::string& word : config.typed.run_words) line += Concat(" ", ShellWord(word));
  return line;
}

}  // namespace gyre
