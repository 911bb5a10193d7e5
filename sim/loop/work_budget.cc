// A long run is not a problem if the user asked for it. So each node has an allowance for each virtual second and for
// each request of the load, and only its work beyond that counts against the budget. The allowance is a leaky bucket:
// it pays off earlier work, and cannot be saved. A storm therefore costs about the same CPU time whenever it begins,
// and whatever the time limit is.
//
// A test suite has no requests and takes little virtual time. Its output shows that it makes progress.
//
// An event stands for about 20 us of CPU time. It is a step, a message, or one of the amounts below.
#include "sim/loop/work_budget.h"

#include <algorithm>

namespace gyre {
namespace {

constexpr double kCallsPerEvent = 8;
constexpr double kEventsPerPacket = 4;  // it passes through two kernels
constexpr Duration kSpinTimePerEvent = Microseconds(50);

// Half of what a node does that never blocks.
constexpr Duration kTimePerAllowedEvent = kSpinTimePerEvent * 2;
// For a request, a node may exchange several messages with every server, and do some work of its own.
constexpr uint64_t kEventsPerRequestAndServer = 10;
constexpr uint64_t kEventsPerRequest = 50;
// An operation of a workload program keeps running after its timeout, and may send requests forever.
constexpr uint64_t kRequestsPerOperation = 1000;

constexpr double kEventsPerSettlement = 4096;

double Quotient(Duration a, Duration b) { return static_cast<double>(a.ns()) / static_cast<double>(b.ns()); }

}  // namespace

void WorkBudget::Charge(uint32_t node, double events) {
  accounts_[node].excess += events;
  accounts_[node].all += events;
  unsettled_ += events;
}

void WorkBudget::OnStep(uint32_t node, const StepWork& work) {
  Charge(node, 1 + static_cast<double>(work.calls) / kCallsPerEvent + Quotient(work.spin_time, kSpinTimePerEvent));
  if (!work.place.empty()) accounts_[node].place = work.place;
}

void WorkBudget::ChargeSend(uint32_t node, double events) {
  Charge(node, events);
  accounts_[node].messages += events;
}

void WorkBudget::OnMessage(uint32_t node) { ChargeSend(node, 1); }
void WorkBudget::OnPacket(uint32_t node) { ChargeSend(node, kEventsPerPacket); }

void WorkBudget::OnRequest(uint32_t node, std::string_view type) {
  ++requests_;
  if (type == "invoke") free_packets_[node] = kRequestsPerOperation;
}

void WorkBudget::OnPacketOfLoad(uint32_t node) {
  if (free_packets_[node] == 0) return;
  --free_packets_[node];
  ++requests_;
}

bool WorkBudget::Settle(Instant now) {
  if (unsettled_ < kEventsPerSettlement) return false;
  const double allowance = Quotient(now - settled_at_, kTimePerAllowedEvent) +
                           static_cast<double>(requests_ * (kEventsPerRequest + kEventsPerRequestAndServer * servers_));
  spent_ = 0;
  for (Account& account : accounts_) {
    account.excess -= allowance;
    if (account.excess <= 0) account = {};
    spent_ += static_cast<uint64_t>(account.excess);
  }
  settled_at_ = now;
  unsettled_ = 0;
  requests_ = 0;
  return true;
}

uint32_t WorkBudget::BusiestNode() const {
  return static_cast<uint32_t>(std::ranges::max_element(accounts_, {}, &Account::excess) - accounts_.begin());
}

}  // namespace gyre
