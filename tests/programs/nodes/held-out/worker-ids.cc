// Short unique ids, made of a second, a worker number and a sequence within the second. Worker numbers are leased in
// the service lin-kv: a record names the owner and the last second that it may use, and the next owner begins after
// that. A node whose sequence is used up borrows the next second. Nothing is on disk.
//
// Wrong on purpose with `--bug NAME`:
//
// claims-by-write: takes a worker number that it has found free by a write, as another node may do at the same time
// follows-clock-back: begins a new sequence whenever the clock shows another second, also an earlier one
// overflows-sequence: does not look whether the sequence still fits its bits, and runs into the next worker's ids
// resumes-own-lease: after a restart goes on with the lease that has its name, from the present second
// trusts-renewer: uses its worker number until a renewal is refused, also beyond the end of the lease

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "bug.h"
#include "node.h"

namespace {

constexpr int kWorkers = 16;
constexpr int kPerSecond = 16;
constexpr int kLeaseSeconds = 1;

class Generator {
 public:
  explicit Generator(std::string bug) : bug_(std::move(bug)) {
    node_.On("generate", [this](const json&) -> json { return {{"type", "generate_ok"}, {"id", Generate()}}; });
    node_.Every(Node::Milliseconds(200), [this] {
      try {
        if (worker_ >= 0) Renew();
        if (worker_ < 0 && wanted_) Claim();
      } catch (const RpcError& error) {
        std::cerr << "no lease: " << error.what() << "\n";
      }
    });
  }

  void Run() { node_.Run(); }

 private:
  static std::int64_t Now() {
    const auto time = std::chrono::system_clock::now().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::seconds>(time).count();
  }

  static std::string Key(int worker) { return "worker/" + std::to_string(worker); }

  std::int64_t Generate() {
    wanted_ = true;
    if (worker_ < 0) throw RpcError(11, "no worker number yet");
    const std::int64_t now = Now();
    if (now > second_ || (now < seen_ && bug_ == "follows-clock-back")) {
      second_ = now;
      sequence_ = 0;
    }
    seen_ = now;
    if (sequence_ == kPerSecond && bug_ != "overflows-sequence") {
      ++second_;
      sequence_ = 0;
    }
    if (lease_.at("until") < second_ && bug_ != "trusts-renewer") throw RpcError(11, "the lease has run out");
    return (second_ * kWorkers + worker_) * kPerSecond + sequence_++;
  }

  json Read(int worker) {
    try {
      return node_.Rpc("lin-kv", {{"type", "read"}, {"key", Key(worker)}}, Node::Milliseconds(300)).at("value");
    } catch (const RpcError& error) {
      if (error.code != 20) throw;
      return {{"owner", ""}, {"until", 0}};
    }
  }

  bool Swap(int worker, const json& from, const json& to) {
    const json cas = {
        {"type", "cas"}, {"key", Key(worker)}, {"from", from}, {"to", to}, {"create_if_not_exists", true}};
    try {
      node_.Rpc("lin-kv", cas, Node::Milliseconds(300));
      return true;
    } catch (const RpcError& error) {
      if (error.code != 22) throw;
      return false;
    }
  }

  void Claim() {
    for (int worker = 0; worker < kWorkers; ++worker) {
      const json record = Read(worker);
      const std::int64_t now = Now();
      const bool resumes = bug_ == "resumes-own-lease" && record.at("owner") == node_.id();
      if (record.at("until") >= now && !resumes) continue;
      const json lease = {{"owner", node_.id()}, {"until", now + kLeaseSeconds}};
      if (bug_ == "claims-by-write") {
        node_.Rpc("lin-kv", {{"type", "write"}, {"key", Key(worker)}, {"value", lease}}, Node::Milliseconds(300));
      } else if (!Swap(worker, record, lease)) {
        continue;
      }
      std::cerr << "is worker " << worker << "\n";
      worker_ = worker;
      lease_ = lease;
      second_ = seen_ = now;
      sequence_ = 0;
      return;
    }
  }

  void Renew() {
    const std::int64_t until = std::max(Now(), second_) + kLeaseSeconds;
    if (lease_.at("until") >= until) return;
    const json lease = {{"owner", node_.id()}, {"until", until}};
    if (Swap(worker_, lease_, lease)) {
      lease_ = lease;
      return;
    }
    std::cerr << "is no longer worker " << worker_ << "\n";
    worker_ = -1;
  }

  const std::string bug_;
  Node node_;
  bool wanted_ = false;  // A node that nobody asks takes no worker number.
  int worker_ = -1;
  json lease_;
  std::int64_t seen_ = 0;    // The last reading of the clock.
  std::int64_t second_ = 0;  // That of the last id.
  int sequence_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string bug =
      ChosenBug(argc, argv,
                {"claims-by-write", "follows-clock-back", "overflows-sequence", "resumes-own-lease", "trusts-renewer"});
  Generator(bug).Run();
}
