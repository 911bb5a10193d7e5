// CPython publishes its layout in two places. A type object has the size of its instances, and lists their members by
// name. Since 3.13, _PyRuntime also begins with _Py_DebugOffsets, which has one group of offsets for each internal
// structure. These offsets have no names, and each version inserts new ones. So a group is recognized by its first
// fields instead of by its position.
#include "sim/host/source/python_layout.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <map>
#include <string>
#include <utility>

#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

constexpr uint64_t kPython311 = 0x030b;
constexpr uint64_t kPython312 = 0x030c;
constexpr uint64_t kPlainObjectHeader = 16;  // free-threaded builds add an owner, a lock and a second reference count
constexpr uint64_t kMaxObjectHeader = 64;

std::optional<PythonLayout::Threads> ReadDebugOffsets(pid_t pid, uint64_t state) {
  constexpr size_t kInterpretersAt = 5;
  constexpr size_t kThreadsAt = 9;
  constexpr std::array<uint64_t, 3> kThreadGroup = {0, PythonLayout::kNextThread, 16};  // prev, next, interp
  constexpr std::array<uint64_t, 2> kFrameGroup = {8, 0};                               // previous, executable
  std::vector<uint64_t> words(128);
  if (!ReadMemory(pid, state, words.data(), words.size() * 8) || std::memcmp(words.data(), "xdebugpy", 8) != 0) {
    return std::nullopt;
  }
  const auto thread = std::search(words.begin(), words.end(), kThreadGroup.begin(), kThreadGroup.end());
  const auto frame = std::search(thread, words.end(), kFrameGroup.begin(), kFrameGroup.end());
  if (words.end() - frame <= std::ssize(kFrameGroup)) return std::nullopt;
  PythonLayout::Threads threads = {.interpreters = words[kInterpretersAt],
                                   .first = words[kThreadsAt],
                                   .frame = thread[3],
                                   .caller = frame[0],
                                   .code = frame[1],
                                   .instruction = frame[2]};
  // native_thread_id directly follows thread_id.
  for (auto at = thread + 4; at < frame; ++at) {
    if (at[0] == at[-1] + 8) threads.ids.push_back(*at);
  }
  return threads;
}

// The offsets in an array of PyMemberDef, by name.
std::map<std::string, uint64_t> ReadTypeMembers(pid_t pid, uint64_t address) {
  constexpr int kMaxMembers = 100;
  constexpr size_t kMaxNameBytes = 100;
  std::map<std::string, uint64_t> offsets;
  std::array<uint64_t, 5> member = {};  // name, type, offset, flags, doc
  for (int i = 0; i < kMaxMembers && ReadValue(pid, address, &member); ++i, address += sizeof member) {
    std::string name;
    if (!ReadString(pid, member[0], kMaxNameBytes, &name)) break;
    offsets[name] = member[2];
  }
  return offsets;
}

}  // namespace

std::optional<PythonLayout> ReadPythonLayout(pid_t pid, const PythonSymbols& symbols) {
  const auto word = [pid](uint64_t address) {
    uint64_t value = 0;
    return ReadValue(pid, address, &value) ? value : 0;
  };
  const uint64_t version = word(symbols.version) >> 16;
  std::optional<PythonLayout::Threads> threads = ReadDebugOffsets(pid, symbols.state);
  if (version == kPython311) threads = {40, 16, {160}, 56, 8, 48, 32, 56};
  if (version == kPython312) threads = {40, 72, {144}, 56, 0, 8, 0, 56};
  if (!threads.has_value()) return std::nullopt;
  PythonLayout layout = {.threads = *std::move(threads)};

  // An object's header ends with its type.
  while (layout.type < kMaxObjectHeader && word(symbols.code_type + layout.type) != symbols.type_type) layout.type += 8;
  if (layout.type == kMaxObjectHeader) return std::nullopt;
  const uint64_t header = layout.length = layout.type + 8;
  layout.is_free_threaded = header > kPlainObjectHeader;

  // Extension modules initialize a PyTypeObject by position, so the order of its fields cannot change.
  const uint64_t basic_size = header + 16;
  const uint64_t members = header + 224;
  layout.bytecodes = word(symbols.code_type + basic_size);
  layout.items = word(symbols.tuple_type + basic_size);
  layout.bytes = word(symbols.bytes_type + basic_size) - 1;      // the size includes a null byte
  layout.other_text = word(symbols.text_type + basic_size) - 8;  // the size includes a pointer to the content
  layout.ascii_text = layout.other_text - (version == kPython311 ? 24 : 16);
  std::map<std::string, uint64_t> offsets = ReadTypeMembers(pid, word(symbols.code_type + members));
  for (const auto& [name, offset] : {std::pair("co_consts", &layout.constants), std::pair("co_filename", &layout.file),
                                     std::pair("co_firstlineno", &layout.first_line),
                                     std::pair("co_linetable", &layout.lines), std::pair("co_name", &layout.name)}) {
    *offset = offsets[name];
    if (*offset == 0) return std::nullopt;
  }
  return layout;
}

}  // namespace gyre
