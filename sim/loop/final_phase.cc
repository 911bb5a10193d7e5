// Data that the final operations miss may only be late. Each repetition doubles the time since the end of the faults,
// and the last one begins at the limit of the recovery check. A user who sets the wait wants that deadline.
#include "sim/loop/final_phase.h"

#include <algorithm>
#include <utility>

#include "sim/base/check.h"
#include "sim/clients/recovery.h"

namespace gyre {

FinalPhase::FinalPhase(const SimulationConfig* config, SimulationLoad* load, ClientThreads* clients,
                       const FaultInjector* faults, Findings* findings)
    : config_(*config),
      clients_(*clients),
      faults_(*faults),
      findings_(*findings),
      generator_(std::move(load->final_generator)),
      repeat_(std::move(load->repeat_final)),
      converges_(load->converges) {}

void FinalPhase::Start(Instant now) {
  CHECK(is_pending());
  const bool has_faults = !faults_.plan().empty() || !faults_.Past().empty();
  StartAt(std::move(generator_), converges_ || has_faults ? faults_.ConvergedAt(now) : now);
}

void FinalPhase::StartAt(GeneratorPtr generator, Instant at) {
  wait_ = at - *faults_.healed_at();
  clients_.StartPhase(std::move(generator), at);
}

bool FinalPhase::Repeat(NodeId driver, Instant now) {
  if (!repeat_ || !config_.awaits_backoff || config_.recover_within == Duration()) return false;
  GeneratorPtr again = repeat_(clients_.ops());
  if (again == nullptr && has_repeated_) {
    Json facts = Json::ObjectOf({{"what", kSlowConvergence}, {"seconds", wait_->ns() / Seconds(1).ns()}});
    findings_.Add(driver, {now, "", kSlowConvergence, std::move(facts), false});
  }
  if (again == nullptr || *wait_ >= config_.recover_within) return false;
  has_repeated_ = true;
  const Instant healed = *faults_.healed_at();
  StartAt(std::move(again), std::max(now, healed + std::min((now - healed) * 2, config_.recover_within)));
  return true;
}

void FinalPhase::AddTo(SimulationResult* result) const {
  result->converges = converges_;
  result->final_wait = wait_;
  result->repeats_final = has_repeated_;
}

}  // namespace gyre
