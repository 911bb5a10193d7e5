// The methods of NodeNetwork that move its connections to a restored node. The restored sockets have their old sequence
// numbers, so the far ends stay as they are.
#include <algorithm>
#include <utility>

#include "sim/host/network/node_network.h"
#include "sim/host/network/tap.h"
#include "sim/host/tracee/node_addresses.h"

namespace gyre {

std::vector<NodeNetwork::HalfClosed> NodeNetwork::HalfClosedConnections() const {
  std::vector<HalfClosed> connections;
  for (const auto& [ends, end] : far_ends_) {
    if (end.ended) connections.push_back({ends, end.expected, end.first});
  }
  return connections;
}

bool NodeNetwork::HasBackPressure() const {
  return std::any_of(far_ends_.begin(), far_ends_.end(), [this](const auto& entry) {
    const FarEnd& end = entry.second;
    return end.state == State::kOpen && (!end.waiting.empty() || end.end_waiting != end.end_given || Room(end) == 0);
  });
}

void NodeNetwork::Detach() {
  std::map<Ends, FarEnd> kept = std::exchange(far_ends_, {});
  for (const auto& [ends, end] : kept) WriteReset(end);
  ReadFrames();  // a reset may be challenged
  far_ends_ = std::move(kept);
  tap_.Reset();
  name_server.Detach();
}

absl::Status NodeNetwork::Attach(pid_t stub, const HostConfig& config) {
  absl::StatusOr<ScopedFd> tap = OpenTap(stub, AddressOfNode(node_), config.AttachmentOf(node_) == Attachment::kBoth);
  if (!tap.ok()) return tap.status();
  tap_ = *std::move(tap);
  may_have_frames_ = true;
  name_server.Attach(stub);
  return absl::OkStatus();
}

bool NodeNetwork::ResumeConnections() {
  for (const auto& [ends, end] : far_ends_) {
    Segment fin;
    fin.fin = true;
    fin.number = end.first;
    if (end.end_given) Write(end, fin);
  }
  Settle();
  return packets_.empty();
}

void NodeNetwork::Rebind(const Renumbering& numbers) {
  RenumberKeys(numbers.streams, &lost);
  RenumberKeys(numbers.cookies, &timers);
  RenumberKeys(numbers.cookies, &published_peers);
}

}  // namespace gyre
