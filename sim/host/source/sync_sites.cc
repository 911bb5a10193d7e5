#include "sim/host/source/sync_sites.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <vector>

#include "sim/host/arch/breakpoint.h"
#include "sim/host/source/elf_sections.h"

namespace gyre {
namespace {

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

// The slots of the global offset table that the loader fills with such functions.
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

}  // namespace

std::set<uint64_t> FindSyncSites(Elf* elf, const ElfImage& image, absl::Span<const uint8_t> bytes) {
  using Kind = ControlFlow::Kind;
  GElf_Shdr text{};
  if (SectionOf(elf, ".text", &text) == nullptr) return {};
  const uint64_t moved = text.sh_addr - text.sh_offset;
  const uint64_t text_end = std::min<uint64_t>(text.sh_offset + text.sh_size, bytes.size());
  const std::set<uint64_t> slots = SyncSlots(elf);
  const auto synchronizes = [&](const ControlFlow& flow) {
    if (flow.kind != Kind::kCall && flow.kind != Kind::kJump) return flow.kind == Kind::kAtomic;
    const uint64_t callee = flow.target - moved;
    const bool may_be_plt = flow.target != 0 && callee < bytes.size() && callee - text.sh_offset >= text.sh_size;
    return slots.contains(may_be_plt ? SlotOfPltEntry(bytes.subspan(callee), flow.target) : flow.slot);
  };
  std::set<uint64_t> sites;
  const std::vector<uint64_t> starts = image.FunctionStarts();
  for (size_t i = 0; i < starts.size(); ++i) {
    const uint64_t end = i + 1 < starts.size() ? std::min(starts[i + 1], text_end) : text_end;
    // Assembly code keeps tables between its functions, so decoding ends where no branch leads further.
    uint64_t reachable = starts[i];
    for (uint64_t at = starts[i]; at >= text.sh_offset && at < end && at <= reachable;) {
      const std::optional<ControlFlow> flow = ControlFlowOf(bytes.subspan(at), at + moved);
      if (!flow.has_value()) break;
      const bool continues = flow->kind != Kind::kJump && flow->kind != Kind::kEnd;
      if (synchronizes(*flow)) sites.insert({at, continues ? at + flow->length : at});
      at += flow->length;
      if (continues) reachable = std::max(reachable, at);
      if (flow->target - moved < end) reachable = std::max(reachable, flow->target - moved);
    }
  }
  return sites;
}

}  // namespace gyre
