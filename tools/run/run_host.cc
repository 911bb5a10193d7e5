#include "tools/run/run_host.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <fstream>
#include <tuple>
#include <utility>

#include "sim/base/check.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

// A node with fewer system calls, such as a small compiled program, starts faster than it is restored.
constexpr uint64_t kMinCallsToSave = 100;

// For gyre's tests: after every so many steps, the nodes are replaced by copies. The named file gets the number of
// snapshots with each outcome.
constexpr char kCopyEveryVariable[] = "GYRE_TEST_COPY_EVERY";
constexpr char kCopyLogVariable[] = "GYRE_TEST_COPY_LOG";

// The values that the nodes read from the host's configuration. All else reaches them through logged calls.
bool StartsAlike(const HostConfig& saved, const HostConfig& wanted) {
  const auto values = [](const HostConfig& config) {
    return std::tuple(config.seed, config.nodes, config.addresses_change, config.date, config.service_time,
                      config.allow_network, config.choose != nullptr, config.thread_priorities, config.late,
                      config.runner_loads, config.disk_use.changes, config.disk_use.reads, config.disk_model,
                      config.differ, config.trace_node, config.has_native_cpu, config.relocation, config.machine,
                      config.starts_differ, config.brief != nullptr);
  };
  return values(saved) == values(wanted) && saved.keep_calls >= wanted.keep_calls;
}

bool IsSameSpec(NodeSpec one, const NodeSpec& other) {
  if (one.upgrade != nullptr && other.upgrade != nullptr && *one.upgrade == *other.upgrade) one.upgrade = other.upgrade;
  return one == other;
}

absl::Status OtherStart() { return absl::NotFoundError("the run starts differently"); }

}  // namespace

RunHost::RunHost(const RunConfig& config, StartUse use, SavedStart* start)
    : config_(config), use_(use), start_(start == nullptr ? own_ : *start) {}

RunHost::~RunHost() {
  if (const char* const path = std::getenv(kCopyLogVariable)) {
    std::ofstream log(path, std::ios::app);
    for (const auto& [outcome, count] : test_copies_) log << count << " " << outcome << "\n";
  }
  if (start_.is_saved) return;
  start_.nodes.clear();
  start_.host.reset();
}

absl::Status RunHost::CreateHost(HostConfig config, const std::vector<NodeSpec>& specs) {
  if (use_ == StartUse::kSave) {
    start_.config = config;
    start_.specs = specs;
    config.choose = start_.log.Record(config.choose);
  }
  absl::StatusOr<std::unique_ptr<Host>> created = Host::Create(std::move(config));
  if (!created.ok()) return created.status();
  start_.host = *std::move(created);
  for (uint32_t i = 0; i < specs.size(); ++i) {
    absl::StatusOr<std::unique_ptr<Node>> node = host().MakeNode(specs[i], i);
    if (!node.ok()) return node.status();
    start_.nodes.push_back(*std::move(node));
  }
  return absl::OkStatus();
}

absl::StatusOr<std::vector<std::unique_ptr<Node>>> RunHost::MakeNodes(HostConfig config,
                                                                      const std::vector<NodeSpec>& specs) {
  if (use_ == StartUse::kCompare || use_ == StartUse::kRestore) {
    if (!StartsAlike(start_.config, config) || !std::ranges::equal(start_.specs, specs, IsSameSpec))
      return OtherStart();
    start_.log.Replay(config.choose);
    if (use_ == StartUse::kRestore) host().Reconfigure(std::move(config));
  } else if (const absl::Status created = CreateHost(std::move(config), specs); !created.ok()) {
    return created;
  }
  if (const char* const every = std::getenv(kCopyEveryVariable)) {
    start_.log.after_step = [this, period = std::max(std::atoi(every), 1), steps = int64_t{0}]() mutable {
      if (++steps % period == 0) CopyForTest();
    };
  } else if (use_ == StartUse::kNone) {
    return std::exchange(start_.nodes, {});
  }
  std::vector<std::unique_ptr<Node>> nodes;
  for (uint32_t i = 0; i < specs.size(); ++i) nodes.push_back(start_.log.Wrap(start_.nodes[i].get(), i));
  return nodes;
}

// A search takes its snapshot as late as possible. A shared start ends earlier, so each seed picks its first_ command.
void RunHost::AddHooks(SimulationHooks* hooks) {
  CHECK(hooks->decisions != nullptr);
  const auto change_seed = [this, decisions = hooks->decisions] {
    absl::Status status = AtSnapshot();
    decisions->set_seed(config_.seed);
    if (status.ok()) host().Reseed(config_.seed);
    return status;
  };
  if (config_.runner_start.loads > 0) {
    hooks->after_runner_start = change_seed;
    return;
  }
  const bool changes_seed = config_.seeds_per_start > 1 || config_.start_seed.has_value();
  hooks->after_setup = [this, changes_seed, change_seed, begun = std::chrono::steady_clock::now()] {
    start_seconds_ = std::chrono::duration<double>(std::chrono::steady_clock::now() - begun).count();
    return changes_seed ? change_seed() : absl::OkStatus();
  };
  if (!changes_seed) hooks->before_main = [this] { return AtSnapshot(); };
}

absl::Status RunHost::AtSnapshot() {
  const bool is_logged = start_.log.is_complete();
  if (use_ == StartUse::kCompare) return is_logged ? absl::CancelledError() : OtherStart();
  if (use_ == StartUse::kRestore) return is_logged ? Thaw() : OtherStart();
  start_.log.PassThrough();
  has_costly_start_ = host().CallsPerNode() >= kMinCallsToSave;
  // A run with a shared start always continues in a copy, so that its replay cannot differ from it.
  const bool is_shared = config_.seeds_per_start > 1;
  const bool saves = use_ == StartUse::kSave && is_logged && (is_shared || has_costly_start_);
  if (!saves && !is_shared) return absl::OkStatus();
  if (const absl::Status frozen = host().Freeze(); !frozen.ok()) {
    no_snapshot_ = std::string(frozen.message());
    ++test_copies_[frozen.ToString()];
    if (is_shared && !absl::IsUnimplemented(frozen)) {
      host().ReportLoss(Concat("--seeds-per-start could not take its snapshot (", no_snapshot_, ")"));
    }
    return start_.always_ends_run ? absl::CancelledError() : absl::OkStatus();
  }
  if (!saves) return Thaw();
  start_.is_saved = true;
  ++test_copies_["saved"];
  start_.log.Replay(nullptr);  // the end of this simulation must not reach the nodes
  return absl::CancelledError();
}

absl::Status RunHost::Thaw() {
  start_.is_saved = false;
  start_.log.PassThrough();
  const absl::Status thawed = host().Thaw();
  ++test_copies_[use_ == StartUse::kRestore ? "inherited" : "copied"];
  if (thawed.ok()) return absl::OkStatus();
  return absl::DataLossError(Concat("cannot restore the snapshot of the started cluster (", thawed.message(),
                                    "); run without --seeds-per-start"));
}

void RunHost::CopyForTest() {
  const absl::Status frozen = host().Freeze();
  ++test_copies_[frozen.ok() ? "copied" : frozen.ToString()];
  if (!frozen.ok()) return;
  const absl::Status thawed = host().Thaw();
  CHECK_THAT(thawed.ok(), thawed.ToString());
}

void RunHost::Report(RunResult* result) const {
  result->start_seconds = start_seconds_;
  result->has_costly_start = has_costly_start_;
  result->is_restored = use_ == StartUse::kRestore;
  result->no_snapshot = no_snapshot_;
}

}  // namespace gyre
