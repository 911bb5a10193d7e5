// Findings: what nodes do wrong, as it is noticed. The first of each node and kind are kept in full and the rest
// counted; the journal has all. Owned by the simulation. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/base/ids.h"
#include "sim/base/json.h"
#include "sim/base/time.h"
#include "sim/history/journal.h"

namespace gyre {

// A finding, death or bad line, in the order in which they happened.
struct RunFinding {
  Instant time;       // true virtual time
  std::string node;
  std::string kind;   // stable word: "exit", "signal", "bad-line", "missing-field", "second-reply", ...
  Json facts;         // an object, as of NodeFinding; the words are tools/explain/words's
  bool invalidates = true;
  // What tells it from others of its kind in every exact run, such as Fingerprint of a refused line. Digests cover
  // time, node, kind and this, and no other facts.
  std::string identity = {};
  bool casts_doubt = false;  // it may hide a failure: the verdict is unknown at best
};
// The length and the hash of what a node wrote.
std::string Fingerprint(std::string_view bytes);

// "n1", "n1 and n3", "n1 to n5": the nodes of `all` that `chosen` names, in the order of `all`.
std::string NameNodes(const std::vector<std::string>& all, const std::vector<std::string>& chosen);

class Findings {
 public:
  // The journal is borrowed.
  explicit Findings(JournalWriter* journal) : journal_(journal) {}

  // `node` is the endpoint of finding.node.
  void Add(NodeId node, RunFinding finding);
  // Whether any finding made the run invalid.
  bool invalidated() const { return invalidated_; }
  // Whether the death of a node did.
  bool has_crash() const { return has_crash_; }
  // All; those beyond the limit of a node and kind are reported as one more finding each, at `now`.
  std::vector<RunFinding> Take(Instant now);

 private:
  struct Counted {
    std::string node;
    uint64_t count = 0;
  };

  JournalWriter* journal_;
  std::vector<RunFinding> findings_;
  bool invalidated_ = false;
  bool has_crash_ = false;
  std::map<std::pair<uint32_t, std::string>, Counted> counts_;  // by node's id and kind
};

}  // namespace gyre
