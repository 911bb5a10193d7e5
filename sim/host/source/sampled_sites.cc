// A race can begin at any access to shared data, and machine code does not show which data is shared. So every access
// outside the stack frame is a candidate. Function starts, atomic instructions and calls of lock functions are the
// likelier places, and are always kept.
//
// A large library has too many candidates for one run. A sample decodes only the functions that begin in some pages,
// which also limits the pages that the kernel must copy for the breakpoints.
#include "sim/host/source/sampled_sites.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstring>
#include <iterator>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/base/mapped_file.h"
#include "sim/base/rng.h"
#include "sim/host/arch/breakpoint.h"
#include "sim/host/source/elf_sections.h"

namespace gyre {
namespace {

constexpr uint64_t kSampledPageBytes = 4096;
// The code in one sample of a binary.
constexpr uint64_t kOwnSampleBytes = 256 << 10;
constexpr uint64_t kLibrarySampleBytes = 128 << 10;
// A library's sample keeps about as many plain accesses as this much code has.
constexpr uint64_t kLibraryAccessBytes = 16 << 10;

bool IsSyncFunction(std::string_view name) {
  constexpr std::string_view kPrefixes[] = {"_ZNSt18condition_variable",
                                            "_ZNSt6thread",
                                            "__atomic_",
                                            "cnd_",
                                            "mtx_",
                                            "pthread_barrier_",
                                            "pthread_cond_",
                                            "pthread_create",
                                            "pthread_mutex_",
                                            "pthread_rwlock_",
                                            "pthread_spin_",
                                            "sem_"};
  return std::any_of(std::begin(kPrefixes), std::end(kPrefixes),
                     [&](std::string_view prefix) { return name.starts_with(prefix); });
}

class FunctionDecoder {
 public:
  FunctionDecoder(const LineTable::OtherCode& code, absl::Span<const uint8_t> bytes) : code_(code), bytes_(bytes) {}

  // Assembly code keeps data between its instructions, so only instructions that a direct branch can reach are decoded.
  // Returns no sites if two instructions overlap, because a breakpoint in one would corrupt the other.
  std::set<uint64_t> SitesOf(const ElfImage::Range& function, absl::FunctionRef<bool(uint64_t)> keeps_access) const {
    enum class Byte : uint8_t { kUnknown, kFirst, kInner };
    std::vector<Byte> seen(function.length);
    std::set<uint64_t> sites = {function.offset};
    for (std::vector<uint64_t> open = {function.offset}; !open.empty();) {
      const uint64_t at = open.back();
      open.pop_back();
      const uint64_t index = at - function.offset;
      if (index >= seen.size() || seen[index] == Byte::kFirst) continue;
      const std::optional<ControlFlow> flow = ControlFlowOf(bytes_.subspan(at, seen.size() - index), at + code_.moved);
      if (!flow.has_value()) continue;
      for (size_t i = 0; i < flow->length; ++i) {
        if (std::exchange(seen[index + i], i == 0 ? Byte::kFirst : Byte::kInner) != Byte::kUnknown) return {};
      }
      const uint64_t next = at + flow->length;
      const bool continues =
          flow->kind != Kind::kJump && flow->kind != Kind::kEnd && index + flow->length < seen.size();
      if (flow->target != 0 && flow->kind != Kind::kCall) open.push_back(flow->target - code_.moved);
      if (continues) open.push_back(next);
      if (Synchronizes(*flow)) sites.insert({at, continues ? next : at});
      if (flow->accesses_data && keeps_access(at)) sites.insert(at);
    }
    return sites;
  }

 private:
  using Kind = ControlFlow::Kind;

  bool Synchronizes(const ControlFlow& flow) const {
    if (flow.kind != Kind::kCall && flow.kind != Kind::kJump) return flow.kind == Kind::kAtomic;
    const uint64_t callee = flow.target - code_.moved;
    const bool may_be_plt =
        flow.target != 0 && callee < bytes_.size() && callee - code_.text.offset >= code_.text.length;
    return code_.sync_slots.contains(may_be_plt ? SlotOfPltEntry(bytes_.subspan(callee), flow.target) : flow.slot);
  }

  const LineTable::OtherCode& code_;
  const absl::Span<const uint8_t> bytes_;
};

}  // namespace

std::set<uint64_t> SyncSlots(Elf* elf) {
  GElf_Shdr of_symbols{};
  Elf_Data* symbols = elf_getdata(SectionOf(elf, ".dynsym", &of_symbols), nullptr);
  std::set<uint64_t> slots;
  for (const char* section : {".rela.dyn", ".rela.plt"}) {
    GElf_Shdr header{};
    Elf_Data* relocations = elf_getdata(SectionOf(elf, section, &header), nullptr);
    GElf_Rela relocation{};
    for (int i = 0; gelf_getrela(relocations, i, &relocation) != nullptr; ++i) {
      GElf_Sym symbol{};
      if (gelf_getsym(symbols, static_cast<int>(GELF_R_SYM(relocation.r_info)), &symbol) == nullptr) continue;
      const char* name = elf_strptr(elf, of_symbols.sh_link, symbol.st_name);
      if (name != nullptr && IsSyncFunction(name)) slots.insert(relocation.r_offset);
    }
  }
  return slots;
}

LineTable SampleSites(int fd, const LineTable& lines, uint64_t round) {
  LineTable sample{.binary = lines.binary, .files = {lines.binary}, .is_go = lines.is_go, .has_lines = false};
  struct stat status {};
  if (fstat(fd, &status) != 0) return sample;
  const MappedFile file(fd, static_cast<size_t>(status.st_size));
  const LineTable::OtherCode& code = lines.other_code;
  if (!file.ok() || file.bytes().size() < code.text.offset + code.text.length) return sample;
  uint64_t bytes = 0;
  for (const ElfImage::Range& function : code.functions) bytes += function.length;
  const uint64_t rounds = 1 + bytes / (code.is_own ? kOwnSampleBytes : kLibrarySampleBytes);
  const uint64_t accesses_per_site = code.is_own ? 1 : 1 + bytes / rounds / kLibraryAccessBytes;
  const Key binary(std::string_view(lines.binary).substr(lines.binary.rfind('/') + 1));
  const uint64_t cycle = Key(binary).Add(round / rounds).hash();
  const auto keeps_access = [&](uint64_t at) { return Draw(cycle, "access", at).Below(accesses_per_site) == 0; };
  const FunctionDecoder decoder(code, file.bytes());
  for (const ElfImage::Range& function : code.functions) {
    if (Draw(cycle, "page", function.offset / kSampledPageBytes).Below(rounds) != round % rounds) continue;
    for (const uint64_t offset : decoder.SitesOf(function, keeps_access)) {
      if (!CanBreakAt(file.bytes(), offset)) continue;
      LineTable::Site& site = sample.sites.emplace_back(LineTable::Site{.offset = offset});
      site.name = Key(binary).Add(offset).hash();
      std::memcpy(&site.original, &file.bytes()[offset], BreakpointInstruction().size());
    }
  }
  return sample;
}

}  // namespace gyre
