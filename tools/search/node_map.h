// NodeMap: which node of a variant plays the part that a node had in the saved run. Plain values.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tools/run/config.h"

namespace gyre {

// Whether the user has written some of the faults, so that a sweep might not draw similar ones.
bool HasFaultsByHand(const RunConfig& config);

class NodeMap {
 public:
  // Each node starts with its own part. `config` is borrowed.
  explicit NodeMap(const RunConfig* config);

  const std::string& ActorOf(const std::string& part) const;
  // Gives `part` to `actor` for the rest of the run. Returns false if the two nodes are not interchangeable, if either
  // has a fixed part already, or if one of the `past` faults, which name actors, has told them apart.
  bool Bind(const std::string& part, const std::string& actor, const std::vector<Fault>& past);
  // Deals the parts at random, unless the user has chosen the nodes of the faults.
  void Shuffle(Draw& draw);

  Fault Mapped(Fault fault) const;
  ScriptedOp Mapped(ScriptedOp op);

 private:
  bool AreInterchangeable(const std::string& a, const std::string& b) const;
  void Swap(const std::string& a, const std::string& b);

  const RunConfig& config_;
  const std::vector<std::string> asked_;
  std::map<std::string, std::string> actors_;  // by part
  std::set<std::string> bound_;                // actors
  std::map<uint32_t, uint32_t> clients_;       // by saved client
};

}  // namespace gyre
