#include "sim/host/host.h"

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <map>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "sim/base/check.h"
#include "sim/base/file.h"
#include "sim/host/calls/call_filter.h"
#include "sim/host/compute/watchdog.h"
#include "sim/host/debug/stacks.h"
#include "sim/host/files/mount_plan.h"
#include "sim/host/manifest.h"
#include "sim/host/pauses/java_agent.h"
#include "sim/host/process_node.h"
#include "sim/host/source/site_tables.h"
#include "sim/host/start/real_directory.h"
#include "sim/host/start/shared_volumes.h"
#include "sim/host/threads/thread_driver.h"
#include "sim/host/tracee/node_addresses.h"
#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

absl::Status CheckProgram(const std::string& bin) {
  struct stat status;
  if (stat(bin.c_str(), &status) != 0) {
    return absl::NotFoundError(absl::StrCat("cannot run \"", bin, "\": ", std::strerror(errno),
                                            "; pass the path of the node program with --bin"));
  }
  if (S_ISDIR(status.st_mode)) {
    return absl::InvalidArgumentError(
        absl::StrCat("cannot run \"", bin, "\": it is a directory; --bin takes a program"));
  }
  if (access(bin.c_str(), X_OK) != 0) {
    return absl::PermissionDeniedError(
        absl::StrCat("cannot run \"", bin, "\": it is not executable; try: chmod +x ", bin));
  }
  return absl::OkStatus();
}

constexpr char kAllowInContainer[] =
    "in a container, allow it with `docker run --cap-add SYS_PTRACE --security-opt seccomp=unconfined`";

// Without these looks into a node every call would pass, block, and run in an order of the kernel's: better no run
// than one that seems exact. That tracing is forbidden is found when the first node starts.
absl::Status CheckMachine() {
  int value = 0;
  const int probe = 1;
  if (!ReadMemory(getpid(), reinterpret_cast<uint64_t>(&probe), &value, sizeof value)) {
    return absl::FailedPreconditionError(absl::StrCat("cannot read the memory of node processes (process_vm_readv: ",
                                                      std::strerror(errno), "); ", kAllowInContainer));
  }
  return absl::OkStatus();
}

// One core for the supervisor and, by inheritance, its nodes: a hand-over between cores costs many times more.
void PinTo(int core) {
  cpu_set_t set;
  CPU_ZERO(&set);
  CPU_SET(core >= 0 ? core : sched_getcpu(), &set);
  sched_setaffinity(0, sizeof set, &set);
}

class ProcessHost : public Host {
 public:
  explicit ProcessHost(HostConfig config)
      : config_(std::move(config)),
        tracing_filters_{MakeTracingFilter(), MakeTracingFilter()} {
    PinTo(config_.core);
    if (config_.driver != nullptr) config_.driver->running_nodes = [this] { return Running(); };
    // A node may close its stdin; that is its business.
    signal(SIGPIPE, SIG_IGN);
    // Shifted descriptors must not change anything that a node sees.
    for (int i = 0; config_.differ && i < 7; ++i) shift_.push_back(ScopedFd(open("/dev/null", O_RDONLY | O_CLOEXEC)));
  }

  absl::StatusOr<std::unique_ptr<Node>> MakeNode(NodeSpec spec, uint32_t index) override {
    // Both versions of a container mount its volumes. That makes them shared volumes, which outlive the old version.
    for (const NodeSpec* version = &spec; version != nullptr; version = version->upgrade.get()) {
      if (version->container.has_value()) {
        shared_volumes_.Add(*version->container);
      } else if (absl::Status program = CheckProgram(config_.relocation.ToReal(version->program.bin)); !program.ok()) {
        return program;
      }
      NoteProjectsOf(*version);
    }
    const NodeFilters& filters = FiltersOf(spec);
    auto node = std::make_unique<ProcessNode>(config_, filters, *watchdog_, directories_, shared_volumes_,
                                              std::move(spec), index, &observed_[index]);
    nodes_.push_back(node.get());
    return node;
  }

  Node* AddContainer(NodeSpec spec, uint32_t index, StartDelays delays) override {
    if (!container_config_.has_value()) container_config_ = ConfigOfContainers();
    for (HostConfig* config : {&config_, &*container_config_}) {
      config->nodes[index] = spec.name;
      config->attachments[index] = spec.container->network.is_isolated ? Attachment::kNone : Attachment::kIpv4;
    }
    shared_volumes_.AddLater(*spec.container);
    NoteProjectsOf(spec);
    const NodeFilters& filters = FiltersOf(spec);
    added_[index] = std::make_unique<ProcessNode>(*container_config_, filters, *watchdog_, directories_,
                                                  shared_volumes_, std::move(spec), index, &observed_[index]);
    added_[index]->set_start_delays(std::move(delays));
    return nodes_.emplace_back(added_[index].get());
  }

  void RemoveContainer(uint32_t index) override {
    std::erase(nodes_, added_.at(index).get());
    added_.erase(index);
  }

  void Publish(PublishedPorts tcp, PublishedPorts udp, PublishedPorts on_gateway) override {
    config_.published_tcp = std::move(tcp);
    config_.published_udp = std::move(udp);
    if (container_config_.has_value()) container_config_->published_tcp = std::move(on_gateway);
  }

  std::string RootOfContainer(uint32_t index) const override { return RootOfNode(*added_.at(index)); }

  std::string PathOfMount(const Mount& mount) const override { return shared_volumes_.PathOf(mount); }

  std::string RootOfFirstNode() const override { return RootOfNode(*nodes_[0]); }

  int64_t RealtimeOfFirstNode() const override { return RealtimeStartOf(config_) + nodes_[0]->real_time_ahead().ns(); }

  std::vector<StandingProcess> Processes() const override { return ProcessesOf(Running()); }

  void LeaveStanding() override {
    for (NodeState* node : Running()) DetachStopped(*node);
  }

  std::string Stacks() override {
    std::string text;
    for (ProcessNode* node : nodes_) {
      if (node->state() == nullptr) continue;
      text += StacksOf(*node->state());
      text += JavaStacksOf(*node->state(), [&](int64_t time) {
        return node->state() == nullptr ? StepResult() : node->Step(LocalInstant(time), {}, LocalInstant::Max());
      });
    }
    return text;
  }

  ProcessReport Report(uint32_t index) const override {
    const auto found = observed_.find(index);
    CHECK(found != observed_.end());
    return found->second.report;
  }

  std::set<std::string> Opened() const {
    std::set<std::string> paths;
    for (const auto& [index, observed] : observed_) paths.insert(observed.opened.begin(), observed.opened.end());
    return paths;
  }

  std::vector<std::pair<std::string, std::string>> Manifest() const override {
    return MakeManifest(Opened(), projects_);
  }

  std::map<std::string, std::string> Listings(const std::string& project) const override {
    return ListingsOf(Opened(), project);
  }

  absl::Status Freeze() override {
    std::vector<SnapshotSubject> subjects;
    for (ProcessNode* node : nodes_) {
      if (node->is_down()) return absl::UnimplementedError("a node has exited");
      if (node->state() != nullptr) subjects.push_back(node->AsSnapshotSubject());
    }
    absl::StatusOr<std::unique_ptr<Snapshot>> taken = Snapshot::Take(std::move(subjects));
    if (!taken.ok()) return taken.status();
    snapshot_ = *std::move(taken);
    shared_volumes_.Unmount();
    watchdog_.reset();
    return absl::OkStatus();
  }

  absl::Status Thaw() override {
    watchdog_.emplace();
    return std::exchange(snapshot_, nullptr)->Restore();
  }

  void Reconfigure(HostConfig config) override {
    const bool watched_code = std::exchange(config_, std::move(config)).watches_code_from.has_value();
    if (watched_code != config_.watches_code_from.has_value()) {
      for (auto& [kind, filters] : filters_) filters = MakeFilters(kind);
    }
    PinTo(config_.core);
    SetNodeAddresses(config_.addresses);
    for (NodeState* node : Running()) node->call_log.resize(std::min(node->call_log.size(), config_.keep_calls));
  }

  void Reseed(uint64_t seed) override { config_.seed = seed; }

  void ReportLoss(const std::string& loss) override {
    for (NodeState* node : Running()) node->FindLeak("surroundings", "surroundings", {{"loss", loss}});
  }

  uint64_t CallsPerNode() const override {
    uint64_t calls = 0;
    for (const NodeState* node : Running()) calls += node->digested_calls;
    return calls / std::max<size_t>(Running().size(), 1);
  }

 private:
  // Whether a node has a memory limit, runs a user's command, is a container, and sees published ports.
  using FilterKind = std::tuple<bool, bool, bool, bool>;

  std::vector<NodeState*> Running() const {
    std::vector<NodeState*> running;
    for (const ProcessNode* node : nodes_) {
      if (node->state() != nullptr) running.push_back(node->state());
    }
    return running;
  }

  static std::string RootOfNode(const ProcessNode& node) {
    return node.state() == nullptr ? "" : absl::StrCat("/proc/", node.state()->stub, "/root");
  }

  HostConfig ConfigOfContainers() const {
    HostConfig config = config_;
    config.date_offset = nodes_[0]->real_time_ahead();
    config.addresses_change = true;
    config.published_tcp.clear();
    config.published_udp.clear();
    config.choose = nullptr;
    config.late = Duration();
    config.charges_real_time = false;
    config.hidden_failure = 0;
    config.watch = nullptr;
    config.at_point = nullptr;
    config.at_line = nullptr;
    return config;
  }

  void NoteProjectsOf(const NodeSpec& spec) {
    projects_.insert(spec.files.begin(), spec.files.end());
    if (spec.command.has_value()) projects_.insert(config_.relocation.ToReal(spec.command->directory));
    if (!spec.project.directory.empty()) projects_.insert(config_.relocation.ToReal(spec.project.directory));
    if (!spec.container.has_value()) return;
    for (const Mount& mount : spec.container->mounts) {
      if (mount.kind == Mount::Kind::kFiles) projects_.insert(mount.source);
    }
  }

  const NodeFilters& FiltersOf(const NodeSpec& spec) {
    if (config_.trace_node == spec.name && !config_.PreemptsAnywhere()) return tracing_filters_;
    const FilterKind kind = {spec.limits.memory_bytes != 0, spec.command.has_value(), spec.container.has_value(),
                             config_.PublishesPortsTo(spec)};
    const auto [made, is_new] = filters_.try_emplace(kind);
    if (is_new) made->second = MakeFilters(kind);
    return made->second;
  }

  NodeFilters MakeFilters(const FilterKind& kind) const {
    const auto [watch_memory, is_command, is_container, published] = kind;
    FilterOptions options{.watch_memory = watch_memory,
                          .file_changes = config_.disk_use.changes || config_.watches_code_from.has_value(),
                          .file_reads = config_.disk_use.reads,
                          .closing = true,
                          .owners = is_command,
                          .is_container = is_container,
                          .published = published};
    NodeFilters filters;
    filters.usual = MakeFilter(options);
    options.virtual_pids = true;
    filters.of_virtual_pids = MakeFilter(options);
    return filters;
  }

  HostConfig config_;
  std::map<FilterKind, NodeFilters> filters_;  // nodes refer to them
  const NodeFilters tracing_filters_;
  std::vector<ProcessNode*> nodes_;  // made; they outlive all calls but the destructor
  std::optional<Watchdog> watchdog_{std::in_place};  // none while frozen, because a fork would lose its thread
  RealDirectories directories_{kNodeDirectory};
  SharedVolumes shared_volumes_;
  std::map<uint32_t, ProcessNode::Observed> observed_;
  std::set<std::string> projects_;  // for the manifest
  std::vector<ScopedFd> shift_;
  std::unique_ptr<Snapshot> snapshot_;  // while frozen
  std::optional<HostConfig> container_config_;              // of the added nodes
  std::map<uint32_t, std::unique_ptr<ProcessNode>> added_;  // last, because they borrow the other members
};

}  // namespace

bool HasJavaAgent() { return !JavaAgentJar().empty(); }

void Host::PrepareForForks() {
  RuntimeDirectories();
  SiteTables::ShareWithForks();
}

absl::StatusOr<std::unique_ptr<Host>> Host::Create(HostConfig config) {
  const absl::Status machine = CheckMachine();
  if (!machine.ok()) return machine;
  SetNodeAddresses(config.addresses);
  return std::unique_ptr<Host>(std::make_unique<ProcessHost>(std::move(config)));
}

}  // namespace gyre
