// Lifecycle: starts, stops and removes one container, and handles the lines of its init. A handle that is cheap to
// copy: the state is in the container. One thread.
#pragma once

#include <functional>
#include <string>

#include "tools/containers/engine/engine_state.h"

namespace gyre::docker {

struct ProcessOptions {
  WordList command;
  User user;
  std::string directory;
  WordList variables = {};  // in addition to the container's
  bool has_terminal = false;
  bool has_input = false;
};

class Lifecycle {
 public:
  Lifecycle(EngineState* engine, ContainerPtr container) : engine_(engine), container_(std::move(container)) {}

  // REQUIRES: the container is not running.
  void Start(std::function<void(absl::Status)> done) const;
  // Sends the signal, and SIGKILL after the grace period. REQUIRES: the container is running.
  void Stop(uint32_t signal, std::optional<Duration> grace, std::function<void()> done) const;
  void Signal(uint32_t signal) const;
  void SetPaused(bool is_paused) const;
  void Remove() const;

  // Starts the init, so that it can copy files while the container's program does not run.
  absl::Status Boot() const;
  // Returns the id of the process. REQUIRES: the container is running.
  std::string Run(const ProcessOptions& options, SideProcess process) const;
  void Tell(const WordList& words) const;

  // The faults that the test causes. `subject` pairs an end with its beginning.
  void BeginFault(const std::string& subject, Fault fault, const char* outcome) const;
  void EndFault(const std::string& subject, const char* outcome) const;

  void OnWords(WordList words) const;
  void OnEnd(ContainerEnd end) const;
  void OnRevived() const;

 private:
  void Launch() const;
  void SendRun(const std::string& id, const ProcessOptions& options) const;
  void OnStarted(int pid) const;
  void OnStartFailed(const absl::Status& error) const;
  void OnOutput(int stream, const std::string& bytes) const;
  void AddToLog(int stream, std::string text) const;
  void Kill(const std::string& death) const;
  void EndRun(int status) const;
  void OnExit(int status) const;
  Fault FaultOfNode(const char* f) const;

  EngineState* engine_;
  ContainerPtr container_;
};

// Runs the container's health check at Docker's intervals, until the container exits.
void WatchHealth(EngineState* engine, const ContainerPtr& container);

}  // namespace gyre::docker
