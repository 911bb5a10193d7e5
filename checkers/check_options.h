// What every workload's checker may be told beside the history. Plain values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace gyre {

// Whose verdict is wanted where ours differs from the reference implementations (docs/reference/compatibility.md).
// Maelstrom has Jepsen's checkers with Elle 0.2.2; kJepsen has Elle 0.2.7, and is otherwise the same.
enum class Parity : uint8_t { kOurs, kMaelstrom, kJepsen };

struct CheckOptions {
  Parity parity = Parity::kOurs;
  // Which node an operation was sent to: process p is client thread p mod `concurrency`, and thread t talks to
  // nodes[t mod size]. Empty or 0 where a history comes from a file: then nobody knows.
  std::vector<std::string> nodes;
  uint32_t concurrency = 0;
  bool keeps_clients = false;  // a process that replaces another one has the same client (ClientSpec::reusable)
  bool lacks_final = false;    // a crash has canceled the final operations
  // Whether operations must succeed (--availability), and not only be right when they do.
  bool availability_asked = false;
  // Of transactions: what the history should be, all of them; names of transactions/consistency_models.h.
  std::vector<std::string> consistency_models{"strict-serializable"};
  // Of queues: whether elements must come out in the order in which they went in.
  bool fifo = true;
  // Of locks: whether only one client may hold it at a time. Leases cannot promise that: they may expire unnoticed.
  bool exclusive_lock = true;
};

// Anomalies told in words for one kind; the counts in the details are always whole.
inline constexpr size_t kMaxAnomaliesOfAKind = 8;

}  // namespace gyre
