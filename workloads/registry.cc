#include "workloads/registry.h"

#include <algorithm>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

std::vector<WorkloadRow>& Rows() {
  static std::vector<WorkloadRow> rows;
  return rows;
}

}  // namespace

RegisteredWorkload::RegisteredWorkload(const WorkloadRow& row) {
  std::vector<WorkloadRow>& rows = Rows();
  const auto is_before = [](const WorkloadRow& a, const WorkloadRow& b) { return a.name() < b.name(); };
  rows.insert(std::lower_bound(rows.begin(), rows.end(), row, is_before), row);
}

const std::vector<WorkloadRow>& Workloads() { return Rows(); }

std::vector<std::string> WorkloadNames() {
  std::vector<std::string> names;
  for (const WorkloadRow& row : Workloads()) names.emplace_back(row.name());
  return names;
}

std::vector<const Protocol*> Protocols() {
  std::vector<const Protocol*> protocols;
  for (const WorkloadRow& row : Workloads()) protocols.push_back(row.protocol);
  return protocols;
}

const WorkloadRow* FindWorkload(std::string_view name) {
  for (const WorkloadRow& row : Workloads()) {
    if (row.name() == name) return &row;
  }
  return nullptr;
}

std::vector<const OwnOption*> OwnOptions() {
  std::vector<const OwnOption*> options;
  for (const WorkloadRow& row : Workloads()) {
    for (const OwnOption& option : row.own_options) options.push_back(&option);
  }
  return options;
}

std::vector<std::string> WorkloadsWithOption(std::string_view option) {
  std::vector<std::string> names;
  for (const WorkloadRow& row : Workloads()) {
    const std::vector<absl::string_view> options = absl::StrSplit(row.options, ' ');
    if (std::find(options.begin(), options.end(), ToAbsl(option)) != options.end()) names.emplace_back(row.name());
  }
  return names;
}

}  // namespace gyre
