#include "sim/host/source/native_code.h"

#include <elfutils/libdwfl.h>

#include <memory>
#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "sim/host/source/dwarf_index.h"
#include "sim/host/source/elf_sections.h"
#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

constexpr size_t kMaxFrames = 200;

// Debug information is taken from the mapped files alone: libdw's own search may ask servers for it.
const Dwfl_Callbacks kOnlyMappedFiles = {
    .find_elf = [](Dwfl_Module*, void**, const char*, Dwarf_Addr, char**, Elf**) { return -1; },
    .find_debuginfo = [](Dwfl_Module*, void**, const char*, Dwarf_Addr, const char*, const char*, GElf_Word,
                         char**) { return -1; },
    .section_address = nullptr,
    .debuginfo_path = nullptr};

const Dwfl_Thread_Callbacks kStoppedThread = {
    .next_thread = [](Dwfl*, void*, void**) { return 0; },
    .get_thread =
        [](Dwfl*, pid_t, void* unwinding, void** of_thread) {
          *of_thread = unwinding;
          return true;
        },
    .memory_read =
        [](Dwfl*, Dwarf_Addr address, Dwarf_Word* word, void* unwinding) {
          return ReadValue(static_cast<NativeCode::Unwinding*>(unwinding)->pid, address, word);
        },
    .set_initial_registers =
        [](Dwfl_Thread* thread, void* unwinding) {
          const Registers& registers = *static_cast<NativeCode::Unwinding*>(unwinding)->registers;
          const std::vector<uint64_t> values = registers.InDwarfOrder();
          dwfl_thread_state_register_pc(thread, registers.instruction());
          return dwfl_thread_state_registers(thread, 0, static_cast<unsigned>(values.size()), values.data());
        },
    .detach = nullptr,
    .thread_detach = nullptr};

}  // namespace

NativeCode::NativeCode(pid_t pid) : unwinding_{pid}, dwfl_(dwfl_begin(&kOnlyMappedFiles)) { AddModules(); }

NativeCode::~NativeCode() { dwfl_end(dwfl_); }

void NativeCode::AddModules() {
  dwfl_report_begin_add(dwfl_);
  for (const Mapping& mapping : ReadMappings(unwinding_.pid)) {
    if (mapping.offset != 0 || !mapping.path.starts_with('/') || !modules_.insert(mapping.start).second) continue;
    const std::string file = absl::StrCat("/proc/", unwinding_.pid, "/root", mapping.path);
    char magic[SELFMAG] = {};
    const bool is_elf =
        ReadValue(unwinding_.pid, mapping.start, &magic) && std::string_view(magic, sizeof magic) == ELFMAG;
    Dwfl_Module* module =
        is_elf ? dwfl_report_elf(dwfl_, mapping.path.c_str(), file.c_str(), -1, mapping.start, false) : nullptr;
    if (module == nullptr) continue;
    GElf_Addr moved = 0;
    Elf* elf = dwfl_module_getelf(module, &moved);
    if (std::optional<GoLines> lines = GoLinesOf(elf)) go_.emplace(module, *std::move(lines));
  }
  dwfl_report_end(dwfl_, nullptr, nullptr);
}

std::vector<uint64_t> NativeCode::Stack(const Registers& registers) {
  AddModules();
  unwinding_.registers = &registers;
  is_attached_ = is_attached_ || dwfl_attach_state(dwfl_, nullptr, unwinding_.pid, &kStoppedThread, &unwinding_);
  std::vector<uint64_t> stack;
  const auto add = [](Dwfl_Frame* frame, void* argument) -> int {
    auto& addresses = *static_cast<std::vector<uint64_t>*>(argument);
    Dwarf_Addr address = 0;
    bool is_exact = false;
    if (!dwfl_frame_pc(frame, &address, &is_exact)) return DWARF_CB_ABORT;
    addresses.push_back(is_exact ? address : address - 1);  // a return address may belong to the next line
    return addresses.size() < kMaxFrames ? DWARF_CB_OK : DWARF_CB_ABORT;
  };
  if (is_attached_) dwfl_getthread_frames(dwfl_, unwinding_.pid, add, &stack);
  return stack;
}

std::vector<SourceLine> NativeCode::LinesAt(uint64_t address) {
  Dwfl_Module* module = dwfl_addrmodule(dwfl_, address);
  GElf_Addr moved = 0;
  if (module == nullptr || dwfl_module_getelf(module, &moved) == nullptr) return {};
  const auto go = go_.find(module);
  if (go == go_.end()) {
    std::unique_ptr<DwarfIndex>& index = indexes_[module];
    Dwarf_Addr of_dwarf = 0;
    if (index == nullptr) index = std::make_unique<DwarfIndex>(dwfl_module_getdwarf(module, &of_dwarf));
    return index->LinesAt(address - moved);
  }
  SourceLine line = go->second.LineAt(address - moved);
  if (line.file.empty() || go->second.IsOfGo(line)) return {};
  return {std::move(line)};
}

}  // namespace gyre
