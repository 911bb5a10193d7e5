#include "tools/run/service_setup.h"

#include <sys/mman.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <tuple>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/scoped_fd.h"
#include "sim/host/host.h"
#include "tools/base/console.h"
#include "tools/base/interrupt.h"
#include "tools/run/pack_root.h"
#include "tools/run/serve.h"
#include "tools/run/worker_pool.h"
#include "tools/secrets/value_masker.h"
#include "workloads/program.h"

namespace gyre {
namespace {

constexpr Duration kLongestSetup = Seconds(600);  // of virtual time

absl::Status RunToEnd(Node& node) {
  if (absl::Status started = node.Start(LocalInstant(), 0, Files::kEmpty); !started.ok()) return started;
  const LocalInstant limit(kLongestSetup.ns());
  std::string log;
  for (LocalInstant now;;) {
    const StepResult step = node.Step(now, {}, limit);
    for (const std::string& line : step.lines) log += Concat(line, "\n");
    log += step.log;
    now = step.wake_at;
    if (!step.death.has_value() && now < limit) continue;
    if (step.death.has_value() && !step.death->by_signal && step.death->code == 0) return absl::OkStatus();
    const std::string how =
        step.stuck   ? "exceeded --step-wall-limit"
        : step.death ? Concat(step.death->by_signal ? "died of signal " : "exited with status ", step.death->code)
                     : "did not exit. It runs alone, before all services";
    return absl::FailedPreconditionError(Concat("the command ", how, log.empty() ? "." : ":", IndentedTail(log)));
  }
}

// Writes the files to `archive`.
absl::StatusOr<Json> RunInChild(const RunConfig& config, NodeSpec spec, int core, const std::string& archive) {
  std::ofstream file(archive, std::ios::binary);
  const ScopedPackRoot root(config.pack);
  if (!root.status().ok()) return root.status();
  HostConfig settings;
  settings.nodes = {spec.name};
  if (config.date.has_value()) settings.date = config.date->seconds;
  settings.step_wall_limit = config.step_wall_limit;
  settings.has_native_cpu = config.cpu != kVirtualCpu;
  settings.relocation = config.relocation;
  settings.core = core;
  const absl::StatusOr<std::unique_ptr<Host>> host = Host::Create(std::move(settings));
  if (!host.ok()) return host.status();
  spec.last_files = std::make_shared<std::string>();
  const absl::StatusOr<std::unique_ptr<Node>> node = (*host)->MakeNode(spec, 0);
  if (!node.ok()) return node.status();
  if (absl::Status status = RunToEnd(**node); !status.ok()) return status;
  if (!(file << *spec.last_files << std::flush))
    return absl::ResourceExhaustedError("its files do not fit into memory.");
  const auto manifest = (*host)->Manifest();
  return Json::ObjectOf(
      {{"manifest", Json::Object(manifest.begin(), manifest.end())}, {"leak", (*host)->Report(0).leak}});
}

// Uses a child process, because a simulation pins its process to one CPU.
absl::StatusOr<FinishedSetup> RunSetup(const RunConfig& config, const NodeSpec& spec) {
  const ScopedFd memory(memfd_create("setup", MFD_CLOEXEC));
  const std::string archive = Concat("/proc/self/fd/", memory.get());
  WorkerPool pool(1, [&](uint64_t, int core) {
    const absl::StatusOr<Json> result = RunInChild(config, spec, core, archive);
    return result.value_or(Json(EscapeLines(ToStd(result.status().message())))).Dump();
  });
  if (absl::Status started = pool.Start(0); !started.ok()) return started;
  WorkerPool::Ended ended;
  while (!pool.idle() && !Interrupted()) pool.WaitOne(&ended);
  const Json result = ParseJson(ended.line).value_or(Json("it was interrupted."));
  if (result.is_string()) {
    std::string text = Concat("--setup ", spec.name, ": ", result.AsString());
    if (config.directory.empty()) text += Concat("\nThe command ran in its own directory. ", kViewAdvice);
    MaskerOf(config.secrets).Mask(&text);
    return absl::FailedPreconditionError(text);
  }
  absl::StatusOr<std::string> files = ReadFile(archive);
  if (!files.ok()) return files.status();
  FinishedSetup setup = {0, std::make_shared<std::string>(*std::move(files)), {}, *result.Find("leak")};
  for (const auto& [path, hash] : result.Find("manifest")->AsObject())
    setup.manifest.emplace_back(path, hash.AsString());
  return setup;
}

}  // namespace

absl::StatusOr<std::vector<FinishedSetup>> RunSetups(const RunConfig& config) {
  using Inputs = std::tuple<NodeSpec, int64_t, std::string, Relocation>;
  using Known = std::pair<Inputs, FinishedSetup>;
  static auto* const known = new std::vector<Known>();
  std::vector<FinishedSetup> setups;
  for (size_t i = 0; i < config.nodes.size(); ++i) {
    const std::optional<ServiceSettings>& service = config.nodes[i].service;
    if (!service.has_value() || !service->setup.has_value()) continue;
    RunConfig of_setup = config;
    of_setup.nodes[i].program = service->setup;
    const Inputs inputs = {NodesOf(of_setup)[i], config.date.value_or(Date()).seconds, config.cpu, config.relocation};
    // The files of a pack may change while gyre finds out which of them are needed.
    const auto found = config.pack.empty() ? std::ranges::find(*known, inputs, &Known::first) : known->end();
    absl::StatusOr<FinishedSetup> setup =
        found == known->end() ? RunSetup(config, std::get<NodeSpec>(inputs)) : found->second;
    if (!setup.ok()) return setup.status();
    if (found == known->end() && config.pack.empty()) known->emplace_back(inputs, *setup);
    setups.emplace_back(*std::move(setup)).node = i;
  }
  return setups;
}

void ReportSetups(const std::vector<FinishedSetup>& setups, RunResult* result) {
  for (const FinishedSetup& setup : setups) {
    std::map<std::string, std::string> files(result->manifest.begin(), result->manifest.end());
    files.insert(setup.manifest.begin(), setup.manifest.end());
    result->manifest.assign(files.begin(), files.end());
    if (setup.leak.is_null()) continue;
    result->nodes[setup.node].leak = setup.leak;
    result->grade = "leaky";
  }
}

}  // namespace gyre
