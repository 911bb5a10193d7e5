// The format is that of Go's runtime/symtab.go: a header with the offsets of five parts, a sorted index of functions,
// and for each function tables that give file and line as steps along its code.
#include "sim/host/source/go_lines.h"

#include <algorithm>
#include <cstring>
#include <map>

namespace gyre {
namespace {

constexpr uint32_t kGo118 = 0xfffffff0;
constexpr uint32_t kGo120 = 0xfffffff1;
constexpr uint64_t kInstructionSizeAt = 6;
constexpr uint64_t kIndexEntry = 8;  // bytes: where a function begins, and where its record is
// Offsets in the record of a function.
constexpr uint64_t kFunctionName = 4;
constexpr uint64_t kFunctionFiles = 20;
constexpr uint64_t kFunctionLines = 24;
constexpr uint64_t kFunctionUnit = 32;
constexpr std::string_view kStandardDirectories =
    " archive bufio bytes cmp compress container context crypto database debug embed encoding errors expvar flag fmt go"
    " hash html image index internal io iter log maps math mime net os path plugin reflect regexp runtime slices sort"
    " strconv strings structs sync syscall testing text time unicode unique vendor weak ";

}  // namespace

std::string WithoutGoPackage(std::string_view function) {
  const size_t package_end = function.find('.', function.substr(0, function.find('[')).rfind('/') + 1);
  return std::string(function.substr(package_end + 1));
}

template <typename T>
T GoLines::Load(uint64_t offset) const {
  T value = 0;
  if (offset < table_.size() && table_.size() - offset >= sizeof value) {
    std::memcpy(&value, table_.data() + offset, sizeof value);
  }
  return value;
}

std::string_view GoLines::Name(uint64_t offset) const {
  if (offset >= table_.size()) return "";
  return table_.substr(offset, table_.find('\0', offset) - offset);
}

std::optional<GoLines> GoLines::Parse(std::string_view table, uint64_t text, std::string_view build_info) {
  GoLines lines(table);
  constexpr std::string_view kMainModule = "\nmod\t";
  if (const size_t at = build_info.find(kMainModule); at != std::string_view::npos) {
    const std::string_view rest = build_info.substr(at + kMainModule.size());
    lines.module_ = std::string(rest.substr(0, rest.find('\t'))) + "/";
  }
  const auto magic = lines.Load<uint32_t>(0);
  const auto header = [&](uint64_t word) { return lines.Load<uint64_t>(8 * word); };
  lines.count_ = header(1);
  if ((magic != kGo118 && magic != kGo120) || lines.count_ > table.size() / kIndexEntry) return std::nullopt;
  lines.text_ = header(3) != 0 ? header(3) : text;
  lines.names_ = header(4);
  lines.units_ = header(5);
  lines.files_ = header(6);
  lines.steps_ = header(7);
  lines.functions_ = header(8);
  constexpr std::string_view kScheduler = "runtime/proc.go";
  for (uint64_t at = lines.files_; !lines.Name(at).empty(); at += lines.Name(at).size() + 1) {
    const std::string_view file = lines.Name(at);
    if (!file.ends_with(kScheduler)) continue;
    lines.root_ = file.substr(0, file.size() - kScheduler.size());
    break;
  }
  return lines;
}

std::vector<GoLines::Range> GoLines::RangesOf(uint64_t steps) const {
  uint64_t at = steps_ + steps;
  const auto varint = [&] {
    uint64_t number = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      const auto byte = Load<uint8_t>(at++);
      number |= uint64_t{byte & 0x7fU} << shift;
      if (byte < 0x80) break;
    }
    return number;
  };
  std::vector<Range> ranges;
  for (Range range;; ranges.push_back(range)) {
    const uint64_t change = varint();
    if (steps == 0 || at > table_.size() || (change == 0 && !ranges.empty())) return ranges;
    range.value += static_cast<int64_t>((change & 1) != 0 ? ~(change >> 1) : change >> 1);
    range.end += varint() * Load<uint8_t>(kInstructionSizeAt);
  }
}

int64_t GoLines::ValueAt(uint64_t steps, uint64_t distance) const {
  for (const Range& range : RangesOf(steps)) {
    if (distance < range.end) return range.value;
  }
  return -1;
}

void GoLines::VisitLines(absl::FunctionRef<std::optional<uint32_t>(const std::string& path)> select,
                         absl::FunctionRef<std::set<uint64_t>(uint64_t begin, uint64_t end)> branch_targets,
                         absl::FunctionRef<void(uint64_t address, uint32_t file, int64_t line)> visit) const {
  std::map<uint32_t, std::optional<uint32_t>> selected;  // by the offset of the file's name
  for (uint64_t entry = functions_; entry < functions_ + count_ * kIndexEntry; entry += kIndexEntry) {
    const uint64_t record = functions_ + Load<uint32_t>(entry + 4);
    const uint64_t begin = text_ + Load<uint32_t>(entry);
    std::vector<Range> lines;
    std::set<uint64_t> targets;
    uint64_t at = 0;
    for (const Range& file : RangesOf(Load<uint32_t>(record + kFunctionFiles))) {
      const uint64_t in_units = Load<uint32_t>(record + kFunctionUnit) + static_cast<uint64_t>(file.value);
      const auto [known, is_new] = selected.try_emplace(Load<uint32_t>(units_ + 4 * in_units));
      if (is_new) known->second = select(std::string(Name(files_ + known->first)));
      if (known->second.has_value() && file.value >= 0) {
        if (lines.empty()) {
          lines = RangesOf(Load<uint32_t>(record + kFunctionLines));
          if (!lines.empty()) targets = branch_targets(begin, begin + lines.back().end);
        }
        auto line = std::partition_point(lines.begin(), lines.end(), [&](const Range& each) { return each.end <= at; });
        for (; line != lines.end() && at < file.end; at = line++->end) {
          // Saving an argument and growing the stack have the function's first line, wherever they are.
          if (at > 0 && line->value == lines[0].value) continue;
          visit(begin + at, *known->second, line->value);
          const uint64_t end = begin + std::min(line->end, file.end);
          for (auto target = targets.upper_bound(begin + at); target != targets.end() && *target < end; ++target) {
            visit(*target, *known->second, line->value);
          }
        }
      }
      at = file.end;
    }
  }
}

void GoLines::VisitFunctions(absl::FunctionRef<bool(const std::string& path)> select,
                             absl::FunctionRef<void(uint64_t begin, uint64_t end)> visit) const {
  std::map<uint32_t, bool> selected;  // by the offset of the file's name
  for (uint64_t entry = functions_; entry < functions_ + count_ * kIndexEntry; entry += kIndexEntry) {
    const uint64_t record = functions_ + Load<uint32_t>(entry + 4);
    const std::vector<Range> files = RangesOf(Load<uint32_t>(record + kFunctionFiles));
    if (files.empty() || files[0].value < 0) continue;
    const uint64_t in_units = Load<uint32_t>(record + kFunctionUnit) + static_cast<uint64_t>(files[0].value);
    const auto [known, is_new] = selected.try_emplace(Load<uint32_t>(units_ + 4 * in_units));
    if (is_new) known->second = select(std::string(Name(files_ + known->first)));
    const uint64_t begin = text_ + Load<uint32_t>(entry);
    if (known->second) visit(begin, begin + files.back().end);
  }
}

void GoLines::VisitNamedFunctions(absl::FunctionRef<bool(std::string_view name)> select,
                                  absl::FunctionRef<void(uint64_t begin, uint64_t end)> visit) const {
  const uint64_t end = functions_ + count_ * kIndexEntry;
  for (uint64_t entry = functions_; entry < end; entry += kIndexEntry) {
    const uint64_t record = functions_ + Load<uint32_t>(entry + 4);
    if (!select(Name(names_ + Load<uint32_t>(record + kFunctionName)))) continue;
    visit(text_ + Load<uint32_t>(entry), text_ + Load<uint32_t>(entry + kIndexEntry));
  }
}

bool GoLines::IsOfRuntime(std::string_view path) const {
  if (!path.ends_with(".go")) return true;
  if (!path.starts_with(root_)) return false;
  path.remove_prefix(root_.size());
  return path.starts_with("runtime/") || path.starts_with("internal/") || path.starts_with("syscall/") ||
         path.starts_with("sync/atomic/");
}

uint64_t GoLines::BeginOf(uint64_t function) const {
  return text_ + Load<uint32_t>(functions_ + function * kIndexEntry);
}

std::optional<uint64_t> GoLines::FunctionAt(uint64_t address) const {
  if (count_ == 0 || address < BeginOf(0) || address >= BeginOf(count_)) return std::nullopt;
  uint64_t low = 0;
  for (uint64_t high = count_; high - low > 1;) {
    const uint64_t middle = (low + high) / 2;
    (BeginOf(middle) <= address ? low : high) = middle;
  }
  return low;
}

SourceLine GoLines::LineOutsideGoAt(uint64_t address) const {
  const std::optional<uint64_t> function = FunctionAt(address);
  if (!function.has_value() || IsOfGo(LineAt(BeginOf(*function)))) return {};
  while (IsOfGo(LineAt(address))) --address;
  return LineAt(address);
}

SourceLine GoLines::LineAt(uint64_t address) const {
  const std::optional<uint64_t> index = FunctionAt(address);
  if (!index.has_value()) return {};
  const uint64_t record = functions_ + Load<uint32_t>(functions_ + *index * kIndexEntry + 4);
  const int64_t file = ValueAt(Load<uint32_t>(record + kFunctionFiles), address - BeginOf(*index));
  const int64_t line = ValueAt(Load<uint32_t>(record + kFunctionLines), address - BeginOf(*index));
  if (file < 0 || line < 0) return {};
  const uint64_t in_units = Load<uint32_t>(record + kFunctionUnit) + static_cast<uint64_t>(file);
  const std::string_view function = Name(names_ + Load<uint32_t>(record + kFunctionName));
  return {std::string(Name(files_ + Load<uint32_t>(units_ + 4 * in_units))), line, WithoutGoPackage(function)};
}

bool GoLines::IsOfGo(const SourceLine& line) const {
  if (line.file.ends_with("_testmain.go")) return true;
  if (!root_.empty()) return line.file.starts_with(root_);
  if (!module_.empty() && line.file.starts_with(module_)) return false;
  // Test binaries of older versions record no module. An unknown directory counts as the user's.
  return kStandardDirectories.contains(" " + line.file.substr(0, line.file.find('/')) + " ");
}

}  // namespace gyre
