// IdleMachine: the machine of a node that has no program, and so no files or connections. One thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/history/packet.h"
#include "sim/nodes/machine.h"

namespace gyre {

class IdleMachine final : public Machine {
 public:
  void SetRealTime(Duration ahead) override { ahead_ = ahead; }
  Duration real_time_ahead() const override { return ahead_; }
  void CutPower() override {}
  void CrashAt(const Crash&) override {}
  const CrashSites* crash_sites() const override { return nullptr; }
  std::vector<NodeFinding> SetDiskFault(DiskFault, uint64_t) override { return {}; }
  std::optional<Json> DamageFile(const FileDamage&) override { return std::nullopt; }
  Duration Terminate() override { return Duration(); }
  void SignalProcess(ProcessFault) override {}
  bool Replace(Successor) override { return false; }
  void DelayLookups(Duration) override {}
  void AnswerFaultRequest(std::string) override {}
  std::vector<Packet> ResetsOfPeers() const override { return {}; }
  Inspection Inspect(bool) override { return {}; }
  void DelayClockReads(Duration) override {}

 private:
  Duration ahead_;
};

}  // namespace gyre
