// EngineState: the containers, networks and volumes of one run's Docker engine. One thread.
//
// An error of the engine is a status whose message goes to the client. Docker's own errors have Docker's wording,
// because clients match it. "Unimplemented" and "resource exhausted" are refusals by gyre, which the report repeats.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/init/restart_policy.h"
#include "sim/loop/container_engine.h"
#include "tools/containers/engine/api_json.h"
#include "tools/containers/engine/bind_sources.h"
#include "tools/containers/engine/docker_engine.h"
#include "tools/containers/engine/http_server.h"
#include "tools/containers/engine/tar.h"

namespace gyre::docker {

struct PortBinding {
  std::string address;  // as requested; empty: all
  uint16_t first = 0;   // the requested range on localhost; 0: any port
  uint16_t last = 0;
  uint16_t port = 0;  // while the container runs
};

struct OutputLine {
  int64_t time = 0;  // ns since 1970
  int stream = 1;    // 1: stdout, 2: stderr
  std::string text;
};

// A client that receives the output of a process.
struct OutputReader {
  CallPtr call;
  bool wants[2] = {true, true};  // stdout and stderr
  bool is_framed = true;
  bool has_timestamps = false;

  void Write(const OutputLine& output) const;
};

// A process that runs in a container in addition to its program: an exec or a health check.
struct SideProcess {
  std::function<void(int stream, const std::string& bytes)> on_output;
  std::function<void(int status)> on_exit;
};

struct FileTransfer {
  std::vector<CopiedFile> files;
  // `error` is an errno, and `path` the file that caused it.
  std::function<void(std::vector<CopiedFile> files, int error, const std::string& path)> on_done;
};

struct HealthState {
  std::string status;  // "starting", "healthy" or "unhealthy"; empty without a check
  uint32_t failures = 0;
  Json::Array log;
};

struct DockerContainer {
  enum class State : uint8_t { kCreated, kRunning, kPaused, kRestarting, kExited, kRemoved };

  bool is_running() const { return state == State::kRunning || state == State::kPaused || state == State::kRestarting; }
  const Container& settings() const { return *spec.container; }
  // Ryuk is not a node. The engine pretends that it runs.
  bool is_ryuk() const { return node == 0; }

  std::string id;
  std::string name;
  uint32_t node = 0;
  NodeSpec spec;
  Json request;  // of its creation
  Image image;
  Json::Array mounts;                                     // as inspect shows them
  std::vector<Mount> writable_binds;                      // a missing directory is a volume
  WordList volumes;                                       // the names of its named volumes
  std::map<std::string, std::vector<PortBinding>> ports;  // by "6379/tcp"
  std::map<std::string, WordList> aliases;                // by the id of each of its networks

  State state = State::kCreated;
  bool is_booted = false;  // its init runs, which may be only for a copy
  bool is_stopping = false;
  bool outlives_stop = false;  // the stop signal had no effect, so the container serves until the stop's deadline
  uint64_t exits = 0;          // a restart after an injected fault is not one
  bool was_signalled = false;  // by the test, since the last start
  uint64_t runs = 0;           // counts starts and exits, so that a timer can detect that it is stale
  int pid = 0;
  int exit_code = 0;
  std::string error;
  RestartPolicy restart;
  int64_t created_at = 0;  // ns since 1970
  int64_t started_at = 0;
  int64_t finished_at = 0;
  HealthState health;
  std::map<std::string, Fault> open_faults;  // that the test has begun, by id

  std::deque<OutputLine> log;
  size_t log_bytes = 0;
  std::array<std::string, 2> partial_lines;
  std::vector<OutputReader> followers;  // get whole lines
  std::vector<OutputReader> attached;   // get bytes as they come
  std::vector<WordList> early_input;    // requests for the init, which wait for the start
  std::map<std::string, SideProcess> processes;
  std::map<std::string, FileTransfer> transfers;
  std::function<void(absl::Status)> on_started;  // set while it starts
  std::vector<std::function<void()>> on_exit;
  std::vector<std::function<void()>> on_removed;
};

using ContainerPtr = std::shared_ptr<DockerContainer>;

struct DockerExec {
  ContainerPtr container;
  Json request;
  std::string process;  // its id in the container; empty before its start
  std::optional<int> exit_code;
};

struct DockerNetwork {
  bool is_predefined() const { return name == "bridge" || name == "host" || name == "none"; }

  std::string id;
  std::string name;
  Json request;
  int64_t created_at = 0;
};

struct DockerVolume {
  std::string key;  // Mount::source. A volume that is created again has a new key, and so starts empty.
  Json labels;
  int64_t created_at = 0;
};

struct EngineState {
  explicit EngineState(EngineOptions given);

  // 64 hexadecimal digits, equal in all seeds.
  std::string NewId();
  int64_t RealTime() const { return options.host->RealtimeOfFirstNode() + site->now().ns(); }
  // By name, id, or the start of an id.
  absl::StatusOr<ContainerPtr> FindContainer(const std::string& reference) const;
  absl::StatusOr<const DockerNetwork*> FindNetwork(const std::string& reference) const;
  // Not found: the message has Docker's wording.
  absl::StatusOr<Image> FindImage(const std::string& reference);
  // These add a sentence to the report, and return the message for the client.
  std::string Refuse(const std::string& sentence);
  std::string RefuseMissingImage(const std::string& reference);
  // Creates the volume unless it exists.
  const DockerVolume& UseVolume(const std::string& name, const Json& labels = Json::Object());
  // Responds with Docker's error format.
  void Fail(HttpCall* call, const absl::Status& error);
  void Note(const std::string& sentence);

  const EngineOptions options;
  EngineSite* site = nullptr;
  BindSources bind_sources;
  EngineReport report;
  std::vector<ContainerPtr> containers;  // without the removed ones
  std::vector<ContainerPtr> by_node = {nullptr};
  std::map<std::string, DockerExec> execs;
  std::vector<DockerNetwork> networks;
  std::map<std::string, DockerVolume> volumes;
  uint64_t ids = 0;
  uint16_t next_port = 0;
  std::set<uint16_t> relayed_ports;  // the UDP ports that have been published
};

bool IsRyuk(const std::string& image);

}  // namespace gyre::docker
