#include "sim/host/source/python_frames.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <string>

#include "sim/base/utf8.h"
#include "sim/host/source/heap_search.h"
#include "sim/host/tracee/copy_paths.h"

namespace gyre {
namespace {

// Limits in case the memory is corrupt.
constexpr int kMaxChainLength = 2000;
constexpr uint64_t kMaxObjectLength = 1 << 20;

class Interpreter {
 public:
  Interpreter(pid_t pid, const PythonLayout& layout) : pid_(pid), layout_(layout) {}

  // The innermost frame of the thread with this id; 0 if it has none.
  uint64_t FrameOf(uint64_t runtime, int thread_id) const {
    const PythonLayout::Threads& threads = layout_.threads;
    uint64_t state = Word(Word(runtime + threads.interpreters) + threads.first);
    // The id follows the thread's pthread_t, which is an address.
    const auto has_id = [&](uint64_t at) {
      return Word(state + at) == static_cast<uint64_t>(thread_id) && Word(state + at - 8) > kMaxObjectLength;
    };
    for (int i = 0; state != 0 && i < kMaxChainLength; ++i, state = Word(state + PythonLayout::kNextThread)) {
      if (std::ranges::none_of(threads.ids, has_id)) continue;
      uint64_t frame = Word(state + threads.frame);
      if (threads.in_cframe.has_value()) frame = Word(frame + *threads.in_cframe);
      // In 3.11, a thread that has yet to run has no frame, and the id of its creator.
      if (frame != 0) return frame;
    }
    return 0;
  }
  uint64_t CallerOf(uint64_t frame) const { return Word(frame + layout_.threads.caller); }
  // 3.14 tags its references.
  uint64_t CodeOf(uint64_t frame) const { return Word(frame + layout_.threads.code) & ~uint64_t{3}; }

  // The result has no file for the shim frames that the interpreter puts between C and Python.
  SourceLine LineOf(uint64_t frame) const {
    const uint64_t code = CodeOf(frame);
    const std::optional<int64_t> offset = OffsetIn(code, Word(frame + layout_.threads.instruction));
    int32_t first = 0;
    if (!offset.has_value() || !ReadValue(pid_, code + layout_.first_line, &first)) return {};
    const std::vector<int64_t> lines = LinesOf(code, first);
    int64_t index = std::min<int64_t>(*offset / 2, std::ssize(lines) - 1);
    while (index > 0 && lines[static_cast<size_t>(index)] == 0) --index;
    return {FileOf(code), index < 0 ? first : lines[static_cast<size_t>(index)], Text(Word(code + layout_.name))};
  }

  std::string FileOf(uint64_t code) const { return WithOriginalPaths(Text(Word(code + layout_.file))); }

  bool IsCode(uint64_t object, const PythonSymbols& symbols) const {
    const auto type_at = [&](uint64_t field) { return Word(Word(object + field) + layout_.type); };
    return type_at(layout_.file) == symbols.text_type && type_at(layout_.lines) == symbols.bytes_type;
  }

  PythonCode Describe(uint64_t code) const {
    return {code + layout_.bytecodes, FileOf(code),
            LinesOf(code, static_cast<int32_t>(Word(code + layout_.first_line)))};
  }

  std::vector<PythonCode> WithNested(uint64_t module) const {
    const uint64_t code_type = Word(module + layout_.type);
    std::vector<PythonCode> found;
    for (std::vector<uint64_t> codes = {module}; found.size() < std::min<uint64_t>(codes.size(), kMaxObjectLength);) {
      const uint64_t code = codes[found.size()];
      found.push_back(Describe(code));
      const uint64_t constants = Word(code + layout_.constants);
      for (uint64_t i = std::min(Word(constants + layout_.length), kMaxObjectLength); i-- > 0;) {
        const uint64_t constant = Word(constants + layout_.items + 8 * i);
        if (Word(constant + layout_.type) == code_type) codes.push_back(constant);
      }
    }
    return found;
  }

 private:
  uint64_t Word(uint64_t address) const {
    uint64_t word = 0;
    return ReadValue(pid_, address, &word) ? word : 0;
  }
  std::string Bytes(uint64_t object, uint64_t content, uint64_t width = 1) const {
    std::string bytes(std::min(Word(object + layout_.length), kMaxObjectLength) * width, '\0');
    return ReadMemory(pid_, object + content, bytes.data(), bytes.size()) ? bytes : "";
  }

  // In a free-threaded build, each thread runs its own copy of the bytecodes. The code object's last field points to
  // the number of copies and their addresses.
  std::optional<int64_t> OffsetIn(uint64_t code, uint64_t instruction) const {
    const uint64_t copies = layout_.is_free_threaded ? Word(code + layout_.bytecodes - 8) : 0;
    const uint64_t count = copies == 0 ? 0 : Word(copies);
    const auto size = static_cast<int64_t>(Word(code + layout_.length) * 2);
    for (uint64_t i = 0; i <= (count > kMaxChainLength ? 0 : count); ++i) {
      const uint64_t start = i == 0 ? code + layout_.bytecodes : Word(copies + 8 * i);
      if (const auto offset = static_cast<int64_t>(instruction - start); offset >= -2 && offset < size) return offset;
    }
    return std::nullopt;
  }

  // As UTF-8. A string keeps its characters in 1, 2 or 4 bytes each: PEP 393.
  std::string Text(uint64_t object) const {
    uint64_t state = Word(object + layout_.length + 16);
    // The flag "compact" is always set. The field before the flags has 8 bits instead of 2 in some builds.
    if ((state & 0x20) == 0) state >>= 6;
    if ((state & 0x40) != 0) return Bytes(object, layout_.ascii_text);
    const uint64_t width = state >> 2 & 7;
    if (width != 1 && width != 2 && width != 4) return "";
    const std::string units = Bytes(object, layout_.other_text, width);
    std::string text;
    for (size_t at = 0; at < units.size(); at += width) {
      uint32_t point = 0;
      for (size_t i = width; i > 0; --i) point = point << 8 | static_cast<uint8_t>(units[at + i - 1]);
      AppendUtf8(point, &text);
    }
    return text;
  }

  // The line of each bytecode, given the first line. A table entry begins with a byte whose highest bit is set. The
  // next four bits are the entry's form. The lowest three are the number of bytecodes that it covers, minus one.
  std::vector<int64_t> LinesOf(uint64_t code, int64_t line) const {
    constexpr int kOneLine = 10;  // this form and the next two advance by 0, 1 and 2 lines
    constexpr int kNoColumns = 13;
    constexpr int kLong = 14;
    constexpr int kNoLine = 15;
    const std::string table = Bytes(Word(code + layout_.lines), layout_.bytes);
    std::vector<int64_t> lines;
    for (size_t at = 0; at < table.size(); ++at) {
      const auto head = static_cast<uint8_t>(table[at]);
      if ((head & 0x80) == 0) continue;
      const int form = head >> 3 & 15;
      if (form >= kOneLine && form < kNoColumns) line += form - kOneLine;
      if (form == kNoColumns || form == kLong) {
        int64_t number = 0;
        for (int shift = 0; at + 1 < table.size() && shift < 36; shift += 6) {
          number |= int64_t{table[++at] & 63} << shift;
          if ((table[at] & 64) == 0) break;
        }
        line += (number & 1) != 0 ? -(number >> 1) : number >> 1;
      }
      lines.insert(lines.end(), (head & 7U) + 1, form == kNoLine ? 0 : line);
    }
    return lines;
  }

  const pid_t pid_;
  const PythonLayout& layout_;
};

// nullptr if it is not known.
const PythonLayout* LayoutOf(const PythonRuntime& runtime, pid_t pid) {
  if (!runtime.layout.has_value()) runtime.layout = ReadPythonLayout(pid, runtime.symbols);
  return runtime.layout.has_value() ? &*runtime.layout : nullptr;
}

}  // namespace

std::vector<PythonCode> PythonModule(const PythonRuntime& runtime, pid_t pid, uint64_t address,
                                     absl::FunctionRef<bool(const std::string& file)> is_wanted) {
  const PythonLayout* layout = LayoutOf(runtime, pid);
  if (layout == nullptr || layout->is_free_threaded) return {};
  const Interpreter interpreter(pid, *layout);
  return is_wanted(interpreter.FileOf(address)) ? interpreter.WithNested(address) : std::vector<PythonCode>();
}

std::vector<PythonCode> LoadedPythonCode(const PythonRuntime& runtime, pid_t pid,
                                         absl::FunctionRef<bool(const std::string& file)> is_wanted) {
  const PythonLayout* layout = LayoutOf(runtime, pid);
  if (layout == nullptr || layout->is_free_threaded) return {};
  const Interpreter interpreter(pid, *layout);
  std::vector<PythonCode> found;
  std::map<uint64_t, bool> wanted;  // by the address of a file's name
  for (const uint64_t word : FindInHeap(pid, runtime.symbols.code_type)) {
    const uint64_t code = word - layout->type;
    uint64_t file = 0;
    if (!ReadValue(pid, code + layout->file, &file) || (wanted.contains(file) && !wanted[file])) continue;
    if (!interpreter.IsCode(code, runtime.symbols)) continue;
    wanted[file] = is_wanted(interpreter.FileOf(code));
    if (wanted[file]) found.push_back(interpreter.Describe(code));
  }
  return found;
}

std::optional<PythonCode> RunningPythonCode(const PythonRuntime& runtime, const Thread& thread) {
  const PythonLayout* layout = LayoutOf(runtime, thread.tid);
  if (layout == nullptr) return std::nullopt;
  const Interpreter interpreter(thread.tid, *layout);
  const uint64_t code = interpreter.CodeOf(interpreter.FrameOf(runtime.symbols.state, thread.ns_tid));
  return interpreter.IsCode(code, runtime.symbols) ? std::optional(interpreter.Describe(code)) : std::nullopt;
}

std::vector<SourceLine> PythonFrames(const PythonRuntime& runtime, const Thread& thread, size_t max_frames) {
  const pid_t pid = thread.process->pid;
  const PythonLayout* layout = LayoutOf(runtime, pid);
  if (layout == nullptr) return {};
  const Interpreter interpreter(pid, *layout);
  std::vector<SourceLine> lines;
  uint64_t frame = interpreter.FrameOf(runtime.symbols.state, thread.ns_tid);
  for (int i = 0; frame != 0 && i < kMaxChainLength; ++i, frame = interpreter.CallerOf(frame)) {
    if (SourceLine line = interpreter.LineOf(frame); !line.file.empty()) lines.push_back(std::move(line));
    if (lines.size() == max_frames) break;
  }
  return lines;
}

}  // namespace gyre
