// SweepFigures: the median and the worst seed of each figure (tools/run/figures.h). The result does not depend on the
// order in which seeds end. One thread. Memory: two words for each figure of each seed.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/base/json.h"
#include "tools/run/figures.h"

namespace gyre {

class SweepFigures {
 public:
  // Each seed once.
  void Add(Seed seed, const Figures& figures);

  // A table, or "" without figures.
  std::string Text() const;
  Json ToJson() const;

 private:
  struct FigureRow {
    const FigureKind* kind;
    double median;
    double worst;
    Seed worst_seed;
  };
  std::vector<FigureRow> Rows() const;

  std::map<std::string, std::vector<std::pair<double, uint64_t>>> values_;  // by name, each with its seed
  bool is_varied_ = false;
};

}  // namespace gyre
