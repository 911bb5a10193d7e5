#include "sim/host/source/line_table.h"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "sim/base/mapped_file.h"
#include "sim/base/rng.h"
#include "sim/host/arch/breakpoint.h"
#include "sim/host/arch/call_handler.h"
#include "sim/host/arch/vdso_functions.h"
#include "sim/host/source/debug_file.h"
#include "sim/host/source/elf_sections.h"
#include "sim/host/source/sampled_sites.h"
#include "sim/host/source/v8_frames.h"
#include "sim/host/tracee/elf_image.h"

namespace gyre {
namespace {

// The end of each address range of a compilation unit, by its start. The linker moves dropped code to 0 or 1.
std::map<uint64_t, uint64_t> RangesOfUnit(Dwarf_Die* unit) {
  std::map<uint64_t, uint64_t> ranges;
  Dwarf_Addr base = 0;
  Dwarf_Addr begin = 0;
  Dwarf_Addr end = 0;
  for (ptrdiff_t next = 0; (next = dwarf_ranges(unit, next, &base, &begin, &end)) > 0;) {
    if (begin > 1 && end > begin) ranges[begin] = end;
  }
  return ranges;
}

class LineTableReader {
 public:
  LineTableReader(const BinaryFile& binary, const OwnCode& own, const ElfImage& image, absl::Span<const uint8_t> bytes)
      : binary_(binary), own_(own), image_(image), bytes_(bytes) {}

  LineTable Read(Elf* elf) {
    table_.binary = binary_.path;
    const std::optional<GoLines> go = GoLinesOf(elf);
    if (go.has_value()) {
      ReadGo(*go);
    } else if (binary_.is_own || own_.may_add()) {
      const bool has_own_units = ReadDwarf(elf) || ReadDebugFile(elf);
      table_.lacks_lines = !has_own_units && table_.sites.empty() && own_.Has(binary_.path, binary_.is_own);
      table_.other_code.is_own = table_.lacks_lines && own_.Has(binary_.path, !binary_.is_installed);
    }
    std::stable_sort(table_.sites.begin(), table_.sites.end(),
                     [](const auto& a, const auto& b) { return a.offset < b.offset; });
    if (!table_.is_go && !table_.sites.empty()) KeepInstructionStarts();
    std::erase_if(table_.sites, [&](const auto& site) { return !CanBreakAt(bytes_, site.offset); });
    NameSites();
    if (!table_.is_misplaced) FindOtherCode(elf, go);
    return std::move(table_);
  }

 private:
  void FindOtherCode(Elf* elf, const std::optional<GoLines>& go) {
    LineTable::OtherCode& code = table_.other_code;
    GElf_Shdr text{};
    // The functions of an excluded source file have no sites either, and must not be sampled instead.
    const bool is_wanted = go.has_value() || code.is_own || (own_.Has(binary_.path, true) && !has_excluded_file_);
    if (!is_wanted || SectionOf(elf, ".text", &text) == nullptr || text.sh_offset > bytes_.size()) return;
    code.text = {text.sh_offset, std::min<uint64_t>(text.sh_size, bytes_.size() - text.sh_offset)};
    code.moved = text.sh_addr - text.sh_offset;
    const auto add = [&](uint64_t begin, uint64_t end) {
      end = std::min(end, code.text.offset + code.text.length);
      const auto site = std::ranges::lower_bound(table_.sites, begin, {}, &LineTable::Site::offset);
      const bool has_lines = site != table_.sites.end() && site->offset < end;
      if (begin < code.text.offset || begin >= end) return;
      if (!has_lines) code.functions.push_back({begin, end - begin});
      if ((has_lines || code.is_own) && !code.string_slots.empty()) code.own_functions.push_back({begin, end - begin});
    };
    if (go.has_value()) {
      go->VisitFunctions([&](const std::string& path) { return !go->IsOfRuntime(path) && own_.Has(path, true); },
                         [&](uint64_t begin, uint64_t end) { add(begin - code.moved, end - code.moved); });
      return;
    }
    FindCalledSlots(elf, &code);
    const std::vector<uint64_t> starts = image_.FunctionStarts();
    for (size_t i = 0; i < starts.size(); ++i) add(starts[i], i + 1 < starts.size() ? starts[i + 1] : UINT64_MAX);
  }

  bool ReadDebugFile(Elf* elf) {
    const DebugFile file = OpenDebugFile(elf, binary_.root, binary_.path);
    const ElfHandle debug = OpenElf(file.fd.get());
    table_.debug_file = file.path;
    return debug != nullptr && ReadDwarf(debug.get());
  }

  // Returns the file's index, or nullopt if it is not the user's.
  std::optional<uint32_t> AddFile(const std::string& path, bool is_library) {
    has_excluded_file_ = has_excluded_file_ || own_.IsExcluded(path);
    if (!own_.Has(path, binary_.is_own && !is_library)) return std::nullopt;
    const auto [known, is_new] = indexes_.try_emplace(path, table_.files.size());
    if (is_new) table_.files.push_back(path);
    return known->second;
  }

  void AddSite(uint64_t address, uint32_t file, int64_t line, bool writes_map = false) {
    uint64_t offset = 0;
    if (line > 0 && image_.OffsetOf(address, offset))
      table_.sites.push_back(
          {.offset = offset, .file = file, .line = static_cast<uint32_t>(line), .writes_map = writes_map});
  }

  // Decodes a function from its first byte. Also notes the start of each instruction, and the calls that write a map.
  std::set<uint64_t> BranchTargets(uint64_t address, uint64_t end, absl::flat_hash_set<uint64_t>* starts) {
    std::set<uint64_t> targets;
    for (uint64_t offset = 0; address < end && image_.OffsetOf(address, offset) && offset < bytes_.size();) {
      const std::optional<ControlFlow> flow = ControlFlowOf(bytes_.subspan(offset), address);
      if (!flow.has_value()) break;
      starts->insert(address);
      if (flow->target != 0) targets.insert(flow->target);
      if (flow->kind == ControlFlow::Kind::kCall && map_writers_.contains(flow->target)) map_writes_.push_back(address);
      address += flow->length;
    }
    return targets;
  }

  // With a wrong base address, a site is an instruction start only by chance. So a table with many misses is dropped as
  // a whole. A few misses are normal: assembly code may have data, or instructions that the decoder does not know.
  void ReadGo(const GoLines& go) {
    constexpr size_t kSitesPerMiss = 10;
    table_.is_go = true;
    absl::flat_hash_set<uint64_t> starts;  // looked up only
    size_t misses = 0;
    const auto writes_map = [](std::string_view name) {
      return name.starts_with("runtime.mapassign") || name.starts_with("runtime.mapdelete");
    };
    go.VisitNamedFunctions(writes_map, [&](uint64_t begin, uint64_t) { map_writers_.insert(begin); });
    go.VisitLines([&](const std::string& path) { return AddFile(path, go.IsOfGo({path}) || own_.IsLibrary(path)); },
                  [&](uint64_t begin, uint64_t end) { return BranchTargets(begin, end, &starts); },
                  [&](uint64_t address, uint32_t file, int64_t line) {
                    if (starts.contains(address)) return AddSite(address, file, line);
                    ++misses;
                  });
    for (const uint64_t address : map_writes_) {
      const SourceLine line = go.LineAt(address);
      if (const auto file = indexes_.find(line.file); file != indexes_.end())
        AddSite(address, file->second, line.number, true);
    }
    table_.is_misplaced = misses * kSitesPerMiss > table_.sites.size();
    if (table_.is_misplaced) table_.sites.clear();
  }

  // Returns false if only libraries have debug information, as in a Rust program that was built without it.
  bool ReadDwarf(Elf* elf) {
    const DecompressedSections sections(elf);
    const std::unique_ptr<Dwarf, int (*)(Dwarf*)> dwarf(dwarf_begin_elf(elf, DWARF_C_READ, nullptr), dwarf_end);
    bool has_own_unit = false;
    Dwarf_CU* unit = nullptr;
    Dwarf_Die entry{};
    while (dwarf != nullptr && dwarf_get_units(dwarf.get(), unit, &unit, nullptr, nullptr, &entry, nullptr) == 0) {
      Dwarf_Attribute attribute{};
      const char* name = dwarf_formstring(dwarf_attr(&entry, DW_AT_comp_dir, &attribute));
      const std::filesystem::path directory = name == nullptr ? "" : name;
      const bool is_library = own_.IsLibrary((directory / "").native());
      has_own_unit = has_own_unit || !is_library;
      if (!is_library || own_.may_add()) ReadUnit(&entry, directory);
    }
    return has_own_unit;
  }

  void ReadUnit(Dwarf_Die* unit, const std::filesystem::path& directory) {
    Dwarf_Lines* rows = nullptr;
    size_t count = 0;
    if (dwarf_getsrclines(unit, &rows, &count) != 0) return;
    const std::map<uint64_t, uint64_t> ranges = RangesOfUnit(unit);
    absl::flat_hash_map<const void*, std::optional<uint32_t>> files_by_name;
    for (size_t i = 0; i < count; ++i) {
      Dwarf_Line* row = dwarf_onesrcline(rows, i);
      const char* name = dwarf_linesrc(row, nullptr, nullptr);
      bool is_statement = false;
      bool is_end = false;
      dwarf_linebeginstatement(row, &is_statement);
      dwarf_lineendsequence(row, &is_end);
      if (name == nullptr || !is_statement || is_end) continue;
      const auto [file, is_new] = files_by_name.try_emplace(name);
      if (is_new) {
        const std::string path = (directory / name).lexically_normal();
        file->second = AddFile(path, own_.IsLibrary(path));
      }
      Dwarf_Addr address = 0;
      int line = 0;
      if (!file->second.has_value() || dwarf_lineaddr(row, &address) != 0 || dwarf_lineno(row, &line) != 0) continue;
      const auto after = ranges.upper_bound(address);
      if (after != ranges.begin() && address < std::prev(after)->second) AddSite(address, *file->second, line);
    }
  }

  // The rows of dropped code can overlap real code, and a breakpoint inside an instruction would corrupt the program.
  void KeepInstructionStarts() {
    const std::vector<uint64_t> functions = image_.FunctionStarts();
    auto next = functions.begin();
    uint64_t at = UINT64_MAX;
    std::vector<LineTable::Site> kept;
    for (const LineTable::Site& site : table_.sites) {
      for (; next != functions.end() && *next <= site.offset; ++next) at = *next;
      while (at < std::min<uint64_t>(site.offset, bytes_.size())) {
        const std::optional<ControlFlow> flow = ControlFlowOf(bytes_.subspan(at), at);
        at = flow.has_value() ? at + flow->length : UINT64_MAX;
      }
      if (at == site.offset) kept.push_back(site);
    }
    table_.sites = std::move(kept);
  }

  void NameSites() {
    absl::flat_hash_map<uint64_t, uint64_t> sites_of_line;
    for (LineTable::Site& site : table_.sites) {
      const std::string_view path = table_.files[site.file];
      Key key = Key(path.substr(path.rfind('/') + 1)).Add(site.line);
      if (site.writes_map) key.Add("map");
      const uint64_t ordinal = sites_of_line[key.hash()]++;
      site.name = key.Add(ordinal).hash();
      ReadCodeOfSite(bytes_, &site);
    }
  }

  const BinaryFile& binary_;
  const OwnCode& own_;
  const ElfImage& image_;
  const absl::Span<const uint8_t> bytes_;
  LineTable table_;
  bool has_excluded_file_ = false;
  std::map<std::string, uint32_t> indexes_;  // into table_.files
  std::set<uint64_t> map_writers_;           // addresses of functions of Go's runtime
  std::vector<uint64_t> map_writes_;         // addresses of their calls
};

}  // namespace

void ReadCodeOfSite(absl::Span<const uint8_t> bytes, LineTable::Site* site) {
  std::memcpy(&site->original, &bytes[site->offset], BreakpointInstruction().size());
  const absl::Span<const uint8_t> call = SystemCallInstruction();
  const absl::Span<const uint8_t> around = bytes.subspan(site->offset - std::min(site->offset, CallSite::kBytesFrom),
                                                         CallSite::kBytesFrom + CallSite::kBytesBefore + call.size());
  site->is_near_call = memmem(around.data(), around.size(), call.data(), call.size()) != nullptr;
}

LineTable ReadLineTable(const BinaryFile& binary, const OwnCode& own) {
  struct stat status{};
  if (fstat(binary.fd, &status) != 0) return {};
  const MappedFile file(binary.fd, static_cast<size_t>(status.st_size));
  if (!file.ok()) return {};
  const absl::StatusOr<ElfImage> image = ElfImage::Parse(file.bytes());
  // Node.js is recognized by its symbols, because users call their own programs "node" too.
  if (!image.ok() || HasV8(*image)) return {};
  const ElfHandle elf = OpenElf(binary.fd);
  return elf == nullptr ? LineTable() : LineTableReader(binary, own, *image, file.bytes()).Read(elf.get());
}

}  // namespace gyre
