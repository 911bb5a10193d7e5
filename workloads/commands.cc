// Commands: clients run the test commands in containers. The layout is that of Antithesis tests: executable files
// named /opt/antithesis/test/v1/TEMPLATE/PREFIX_NAME. The prefix determines when a command runs:
//
//   first_             one such command runs alone, before faults begin
//   parallel_driver_   repeatedly, concurrently with other parallel drivers
//   serial_driver_     repeatedly, but never concurrently with another driver
//   singleton_driver_  once, in a run that has no other driver
//   anytime_           repeatedly, concurrently with any driver
//   eventually_        one such command runs alone at the end, after all faults have healed
//   finally_           like eventually_, but only if every started command has exited on its own
//
// A run uses the commands of one template. `gyre run` has a template with a single command, which counts as first_.
#include "checkers/commands.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "checkers/witness.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/test_output/test_failure.h"
#include "workloads/commands.h"
#include "workloads/registry.h"
#include "workloads/repeated_test.h"

namespace gyre::commands {
namespace {

// Grace periods after the time limit, for any command and for drivers. Drivers are killed sooner before an eventually_
// command, which does not need them to finish.
constexpr Duration kLongestCommand = Seconds(600);
constexpr Duration kLongestDriver = Seconds(120);
constexpr Duration kLongestBeforeEventually = Seconds(5);
constexpr char kEndingPath[] = "last";

enum class Kind : uint8_t { kFirst, kParallel, kSerial, kSingleton, kAnytime, kEventually, kFinally };
constexpr std::pair<std::string_view, Kind> kPrefixes[] = {
    {"first_", Kind::kFirst},     {"parallel_driver_", Kind::kParallel},   {"serial_driver_", Kind::kSerial},
    {"anytime_", Kind::kAnytime}, {"singleton_driver_", Kind::kSingleton}, {"eventually_", Kind::kEventually},
    {"finally_", Kind::kFinally}};

struct TestCommand {
  Kind kind = Kind::kFirst;
  std::string node;
  std::string path;
  uint64_t place = 0;  // index among the node's commands

  // The command's name in histories: "client/first_fill.sh". A run has one template, so this is unique.
  Json Value() const { return node + path.substr(path.rfind('/')); }
};

// All commands, by template.
using Templates = std::map<std::string, std::vector<TestCommand>>;

Templates TemplatesOf(const WorkloadOptions& options) {
  if (!options.command.empty()) return {{"", {{Kind::kFirst, options.nodes[0], "/" + options.command}}}};
  Templates templates;
  for (const auto& [node, paths] : options.test_commands) {
    for (size_t i = 0; i < paths.size(); ++i) {
      const size_t name = paths[i].rfind('/') + 1;
      const std::string_view file = std::string_view(paths[i]).substr(name);
      for (const auto& [prefix, kind] : kPrefixes) {
        if (file.starts_with(prefix)) templates[paths[i].substr(0, name)].push_back({kind, node, paths[i], i});
      }
    }
  }
  return templates;
}

// Keeps the templates that have all commands of the script, without their other first and last commands.
absl::Status KeepScripted(const Script& script, Templates* templates) {
  for (const std::vector<ScriptedOp>* phase : {&script.first, &script.main, &script.last}) {
    for (const ScriptedOp& op : *phase) {
      std::erase_if(*templates, [&](const auto& each) {
        return op.f != "run" || std::ranges::count(each.second, op.value, &TestCommand::Value) == 0;
      });
      if (!templates->empty()) continue;
      return absl::InvalidArgumentError(Concat("The saved run has the test command ", Quoted(op.value),
                                               ", which no longer exists. Rename it in the seed file."));
    }
  }
  const auto is_other = [&](const TestCommand& command) {
    const bool is_last = command.kind == Kind::kEventually || command.kind == Kind::kFinally;
    const std::vector<ScriptedOp>& saved = is_last ? script.last : script.first;
    return (is_last || command.kind == Kind::kFirst) && !saved.empty() && saved[0].value != command.Value();
  };
  for (auto& [path, commands] : *templates) std::erase_if(commands, is_other);
  return absl::OkStatus();
}

// Returns the commands of the given kinds from the run's template.
std::vector<TestCommand> CommandsOf(const Templates& templates, uint64_t seed, const std::set<Kind>& kinds) {
  std::vector<TestCommand> commands;
  if (templates.empty()) return commands;
  const size_t chosen = TemplateOfSeed(seed, templates.size());
  for (const TestCommand& command : std::next(templates.begin(), static_cast<ptrdiff_t>(chosen))->second) {
    if (kinds.contains(command.kind)) commands.push_back(command);
  }
  return commands;
}

// Progress of a run, which its generators and clients share.
struct Progress {
  uint64_t seed = 0;         // selects the template; set by the generators
  uint64_t open = 0;         // commands that were started and have not exited on their own
  uint64_t random_key = 0;   // seeds the random numbers of the next command
  Instant drivers_until;     // drivers that are still running at this time are killed
  Duration slow_time;        // postpones that time
  bool is_given_up = false;  // a command that must finish has timed out, so no other command may start
};

// The key depends only on the operation's position in its generator, so it is stable when shrink removes operations.
uint64_t RandomKeyOf(const Emit& emit) { return Key(emit.path).Add(emit.index).hash() >> 16; }

bool IsRepeated(Kind kind) { return kind == Kind::kParallel || kind == Kind::kSerial || kind == Kind::kAnytime; }

// REQUIRES: there are commands.
const TestCommand& DrawOne(const std::vector<TestCommand>& commands, uint64_t seed, const std::string& path) {
  CHECK(!commands.empty());
  return commands[Draw(seed, "operation", Key(path).hash()).Below(commands.size())];
}

// Emits at most one command of the given kinds, chosen by the seed.
class OneGenerator : public Generator {
 public:
  OneGenerator(std::string path, const Templates& templates, std::set<Kind> kinds, bool final,
               std::shared_ptr<Progress> progress)
      : path_(std::move(path)),
        templates_(templates),
        kinds_(std::move(kinds)),
        final_(final),
        progress_(std::move(progress)) {}

  Generated Next(const GeneratorContext& context) override {
    if (taken_ || progress_->is_given_up) return Exhausted{};
    progress_->seed = context.seed;
    std::set<Kind> kinds = kinds_;
    if (progress_->open > 0) kinds.erase(Kind::kFinally);
    const std::vector<TestCommand> commands = CommandsOf(templates_, context.seed, kinds);
    if (commands.empty()) return Exhausted{};
    if (context.free_threads.empty()) return Pending{};
    const Json value = DrawOne(commands, context.seed, path_).Value();
    return Emit{context.now, context.free_threads.front(), "run", value, final_, path_, 0};
  }
  void Taken(const GeneratorContext&, const Emit& emit) override {
    taken_ = true;
    progress_->random_key = RandomKeyOf(emit);
  }
  GeneratorPtr Clone(std::string path) const override {
    return std::make_unique<OneGenerator>(std::move(path), templates_, kinds_, final_, progress_);
  }

 private:
  const std::string path_;
  const Templates templates_;
  const std::set<Kind> kinds_;
  const bool final_;
  const std::shared_ptr<Progress> progress_;
  bool taken_ = false;
};

// Emits drivers and anytime_ commands during the main phase, while faults are injected.
class DriverGenerator : public Generator {
 public:
  DriverGenerator(std::string path, Templates templates, Duration limit, std::shared_ptr<Progress> progress)
      : path_(std::move(path)), templates_(std::move(templates)), limit_(limit), progress_(std::move(progress)) {}

  Generated Next(const GeneratorContext& context) override {
    if (!until_.has_value()) Begin(context);
    const bool is_over = singleton_.has_value() && singleton_taken_ && running_.empty();
    const Instant until = context.Extended(*until_);
    if (context.now >= until || is_over || progress_->is_given_up) return Exhausted{};
    std::vector<TestCommand> commands = CommandsOf(templates_, context.seed, kinds_);
    if (singleton_.has_value() && !singleton_taken_) commands = {*singleton_};
    if (commands.empty() || context.free_threads.empty()) return Pending{until};
    const uint64_t chosen = Draw(context.seed, "operation", Key(path_).Add(index_).hash()).Below(commands.size());
    const TestCommand& next = commands[chosen];
    const auto runs = [&](Kind kind) {
      return std::any_of(running_.begin(), running_.end(), [&](const auto& each) { return each.second == kind; });
    };
    const bool must_wait = (next.kind == Kind::kSerial && (runs(Kind::kParallel) || runs(Kind::kSerial))) ||
                           (next.kind == Kind::kParallel && runs(Kind::kSerial));
    if (must_wait) return Pending{until};
    return Emit{context.now, context.free_threads.front(), "run", next.Value(), false, path_, index_};
  }

  void Taken(const GeneratorContext& context, const Emit& emit) override {
    progress_->random_key = RandomKeyOf(emit);
    progress_->slow_time = context.slow_time;
    ++index_;
    singleton_taken_ = true;
  }

  void OnScripted(const GeneratorContext&, const Emit& emit) override {
    Emit own = emit;
    own.path = path_;
    progress_->random_key = RandomKeyOf(own);
  }

  void Update(const GeneratorContext&, const Op& op, int32_t thread) override {
    if (op.type == OpType::kInvoke) {
      ++progress_->open;
      running_[thread] = KindOf(op.value);
      return;
    }
    if (running_.erase(thread) != 0 && op.type == OpType::kOk) --progress_->open;
  }

  GeneratorPtr Clone(std::string path) const override {
    return std::make_unique<DriverGenerator>(std::move(path), templates_, limit_, progress_);
  }

 private:
  // Sets the deadlines, and decides whether this run uses a singleton driver.
  void Begin(const GeneratorContext& context) {
    progress_->seed = context.seed;
    until_ = context.now + limit_;
    const std::vector<TestCommand> endings = CommandsOf(templates_, context.seed, {Kind::kEventually, Kind::kFinally});
    const bool is_awaited = endings.empty() || DrawOne(endings, context.seed, kEndingPath).kind == Kind::kFinally;
    progress_->drivers_until = *until_ + (is_awaited ? kLongestDriver : kLongestBeforeEventually);
    const std::vector<TestCommand> alone = CommandsOf(templates_, context.seed, {Kind::kSingleton});
    const bool has_others = !CommandsOf(templates_, context.seed, {Kind::kParallel, Kind::kSerial}).empty();
    const uint64_t chosen = alone.empty() ? 0 : Draw(context.seed, "driver", 0).Below(alone.size() + has_others);
    if (chosen < alone.size()) {
      singleton_ = alone[chosen];
      kinds_ = {Kind::kAnytime};
    }
  }

  static Kind KindOf(const Json& value) {
    const std::string& name = value.AsString();
    const std::string_view file = std::string_view(name).substr(name.rfind('/') + 1);
    for (const auto& [prefix, kind] : kPrefixes) {
      if (file.starts_with(prefix)) return kind;
    }
    CHECK_THAT(false, name);
  }

  const std::string path_;
  const Templates templates_;
  const Duration limit_;
  const std::shared_ptr<Progress> progress_;
  std::optional<Instant> until_;
  std::set<Kind> kinds_ = {Kind::kParallel, Kind::kSerial, Kind::kAnytime};
  std::optional<TestCommand> singleton_;
  bool singleton_taken_ = false;
  std::map<int32_t, Kind> running_;  // by thread
  uint64_t index_ = 0;
};

class CommandClient : public Client {
 public:
  CommandClient(std::shared_ptr<const Templates> templates, std::shared_ptr<Progress> progress)
      : templates_(std::move(templates)), progress_(std::move(progress)) {}

  ClientAction Invoke(const Op& op) override {
    std::set<Kind> all;
    for (const auto& [prefix, kind] : kPrefixes) all.insert(kind);
    for (const TestCommand& command : CommandsOf(*templates_, progress_->seed, all)) {
      if (command.Value() != op.value) continue;
      Json request = Json::ObjectOf({{"type", "run"}, {"command", command.place}, {"random", progress_->random_key}});
      must_end_ = !IsRepeated(command.kind);
      const Duration limit = std::max(progress_->drivers_until + progress_->slow_time - op.time, Duration());
      if (!must_end_) request.Set("limit_ms", limit.ns() / 1'000'000);
      return Rpc{std::move(request), command.node};
    }
    CHECK_THAT(false, op.value.Dump());
  }
  ClientAction OnReply(const Op& op, const Json&, Json reply) override {
    if (reply.Find("status") == nullptr) return ErrorCompletion(reply, op.value, false);
    if (reply.Find("in_check") != nullptr) return Completion{OpType::kInfo, op.value, kCommandUnfinished, Json()};
    if (reply.Find("stopped") != nullptr) return Completion{OpType::kInfo, op.value, kCommandStopped, Json()};
    Json::Array value{op.value, reply.Take("status"), *reply.Find("output")};
    if (value[1] != Json(0)) {
      Json failure = FailureOfResponse(reply);
      if (!failure.is_null()) value.push_back(std::move(failure));
    }
    return Completion{OpType::kOk, std::move(value), Json(), Json()};
  }
  ClientAction OnTimeout(const Op& op, const Json&) override {
    if (!must_end_) return TimeoutCompletion(op.value, false);
    progress_->is_given_up = true;
    return Completion{OpType::kInfo, op.value, kCommandUnfinished, Json()};
  }

 private:
  const std::shared_ptr<const Templates> templates_;
  const std::shared_ptr<Progress> progress_;
  bool must_end_ = false;  // whether the current command must finish on its own
};

const Protocol& CommandsProtocol() {
  static const Protocol* const protocol = new Protocol{
      "commands",
      "Runs the test commands in a cluster's containers. Each command must exit with status 0. gyre itself handles "
      "these requests in each container.",
      {{{"run",
         {{"command", FieldType::kInteger, Presence::kRequired, "the command's index, sorted by path"},
          {"random", FieldType::kInteger, Presence::kOptional, "seeds the command's random numbers"},
          {"limit_ms", FieldType::kInteger, Presence::kOptional, "kill the command after this timeout"}}},
        {"run_ok",
         {{"status", FieldType::kInteger, Presence::kRequired, "the exit status, or 128 + the signal number"},
          {"output", FieldType::kString, Presence::kRequired, "the end of the command's output"},
          {"long_output", FieldType::kString, Presence::kOptional, "the last 256 KiB, if the command failed"}}},
        "runs a command."}}};
  return *protocol;
}

Workload MakeCommands(const WorkloadOptions& options) {
  if (options.repeats_command) return MakeRepeatedTest(options);
  Workload workload;
  Templates templates = TemplatesOf(options);
  if (options.script != nullptr) workload.script_error = KeepScripted(*options.script, &templates);
  const auto shared = std::make_shared<const Templates>(templates);
  const auto progress = std::make_shared<Progress>();
  workload.name = "commands";
  workload.scripting = options.command.empty() ? Workload::Scripting::kOrdered : Workload::Scripting::kNever;
  workload.client.make = [shared, progress](const ClientContext&) {
    return std::make_unique<CommandClient>(shared, progress);
  };
  workload.client.rpc_timeout = options.time_limit + options.longest_extension + kLongestCommand;
  workload.client.is_served = HasPassed;
  workload.probes_per_node = 0;  // drivers tolerate errors, so only an eventually_ command can check recovery
  if (!options.command.empty()) {
    workload.generator = std::make_unique<OneGenerator>("first", templates, std::set{Kind::kFirst}, false, progress);
    return workload;
  }
  workload.opening = std::make_unique<OneGenerator>("first", templates, std::set{Kind::kFirst}, false, progress);
  workload.generator = std::make_unique<DriverGenerator>("driver", templates, options.time_limit, progress);
  workload.final_generator = std::make_unique<OneGenerator>(
      kEndingPath, templates, std::set{Kind::kEventually, Kind::kFinally}, true, progress);
  return workload;
}

const RegisteredWorkload kRegistered({.protocol = &CommandsProtocol(),
                                      .make = MakeCommands,
                                      .operations = "`run` of the test commands in containers (`--compose`)",
                                      .check = CheckCommands,
                                      .wrong_history = "0:run'a/b' 0:ok['a/b',1,'']",
                                      .form = "run",
                                      .phrases = "run: runs {}"});

}  // namespace
}  // namespace gyre::commands
