// WorkBudget: counts the work of a run's nodes in events, and decides when the run has done too much. Every count is
// equal in all runs of a seed. Servers owns it. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/time.h"
#include "sim/nodes/node.h"

namespace gyre {

class WorkBudget {
 public:
  // A node's work since it was last within its allowance. The unit is the event.
  struct Account {
    double excess = 0;
    double all = 0;
    double messages = 0;
    std::string place;  // the last StepWork::place
  };

  // `nodes` includes clients and services, and `servers` does not.
  WorkBudget(size_t nodes, uint64_t servers) : servers_(servers), accounts_(nodes), free_packets_(nodes, UINT64_MAX) {}

  void OnStep(uint32_t node, const StepWork& work);
  void OnMessage(uint32_t node);
  void OnPacket(uint32_t node);
  // The load has sent a request of that type to the node.
  void OnRequest(uint32_t node, std::string_view type);
  // A node of the load has sent a packet with data.
  void OnPacketOfLoad(uint32_t node);
  // A test has printed something.
  void OnOutputOfTest(uint32_t node) { accounts_[node] = {}; }

  // Subtracts the allowances, once in some thousands of events. Returns true if it did, and so has updated `spent`.
  bool Settle(Instant now);
  uint64_t spent() const { return spent_; }
  uint32_t BusiestNode() const;
  const Account& account(uint32_t node) const { return accounts_[node]; }

 private:
  void Charge(uint32_t node, double events);
  void ChargeSend(uint32_t node, double events);

  const uint64_t servers_;
  std::vector<Account> accounts_;
  std::vector<uint64_t> free_packets_;  // by node: how many more of its packets count as requests
  uint64_t spent_ = 0;
  Instant settled_at_;
  double unsettled_ = 0;   // events since then
  uint64_t requests_ = 0;  // likewise
};

}  // namespace gyre
