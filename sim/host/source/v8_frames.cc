// V8 and Node.js keep frame pointers. A JavaScript frame holds its function, and an interpreted frame also holds the
// offset of its bytecode. The function's source position table maps that offset to a character of the script. Optimized
// code has such a table for its instructions. Baseline code has none, and gets the first line of its function.
#include "sim/host/source/v8_frames.h"
#include "sim/base/hex.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/mapped_file.h"
#include "sim/base/utf8.h"
#include "sim/host/arch/breakpoint.h"
#include "sim/host/source/source_map.h"
#include "sim/host/tracee/copy_paths.h"
#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

constexpr std::string_view kV8Prefix = "v8dbg_";

// A position table has pairs of variable-length numbers: the difference of the code offset, and the zigzag-encoded
// difference of the position. The first number also has one to three flags, depending on the version.
class PositionTable {
 public:
  explicit PositionTable(const std::vector<uint8_t>& bytes) {
    int shift = 0;
    for (const uint8_t byte : bytes) {
      numbers_.back() |= uint64_t{byte & 0x7fU} << std::min(shift, 56);
      shift = byte < 0x80 ? 0 : shift + 7;
      if (shift == 0) numbers_.push_back(0);
    }
  }

  // For a table of bytecode: the smallest count of flags with which it ends inside the function, or 0 if none fits.
  int CountFlags(uint64_t code_bytes) const {
    // The first entry is the function's start. Its difference is 0, so it has only flags.
    for (int flags = std::max(1, static_cast<int>(std::bit_width(numbers_[0]))); flags <= kMaxFlags; ++flags) {
      uint64_t end = 0;
      for (size_t i = 0; i + 2 < numbers_.size(); i += 2) end += numbers_[i] >> flags;
      if (end <= code_bytes) return flags;
    }
    return 0;
  }

  uint64_t PositionAt(int64_t offset, int flags) const {
    constexpr uint64_t kAbsolutePosition = 4;  // the third flag
    uint64_t end = 0;                          // the entry's offset, plus one
    uint64_t position = 0;
    for (size_t i = 0; i + 2 < numbers_.size(); i += 2) {
      end += numbers_[i] >> flags;
      if (i > 0 && std::cmp_greater(end, offset + 1)) break;
      if (flags == kMaxFlags && (numbers_[i] & kAbsolutePosition) != 0) position = 0;
      position += (numbers_[i + 1] & 1) != 0 ? ~(numbers_[i + 1] >> 1) : numbers_[i + 1] >> 1;
    }
    return position;
  }

 private:
  static constexpr int kMaxFlags = 3;

  std::vector<uint64_t> numbers_ = {0};
};

// The two fields of a position. Each is -1 if it is absent.
int64_t CharacterOf(uint64_t position) { return static_cast<int64_t>(position >> 1 & 0x3fffffff) - 1; }
int64_t InliningOf(uint64_t position) { return static_cast<int64_t>(position >> 31 & 0xffff) - 1; }

struct ScriptPlace {
  uint64_t script = 0;
  int64_t character = -1;
};

class V8Heap {
 public:
  V8Heap(const V8Constants& constants, pid_t pid) : constants_(constants), pid_(pid) {}

  // The C library and a shared libuv may use the frame pointer for other values. So the chain may begin at a saved
  // frame pointer further up the stack. Returns the first chain that has a JavaScript frame.
  std::vector<uint64_t> Frames(const Registers& registers) const {
    const uint64_t stack = registers.stack();
    std::vector<uint64_t> starts = {FramePointer(registers)};
    for (uint64_t at = 0; at < kSearchedBytes; at += kSearchedChunk) {
      const std::vector<uint64_t> words = Array<uint64_t>(stack + at, kSearchedChunk / 8);
      if (words.empty()) break;
      starts.insert(starts.end(), words.begin(), words.end());
    }
    std::set<uint64_t> tried;
    const auto is_new_and_javascript = [&](uint64_t frame) {
      return tried.insert(frame).second && !PlacesOf(frame, {}).empty();
    };
    for (size_t i = 0; i < starts.size(); ++i) {
      if (tried.contains(starts[i])) continue;
      std::vector<uint64_t> chain = ChainFrom(starts[i], stack + 8 * i);
      if (chain.size() >= kMinChain && std::ranges::any_of(chain, is_new_and_javascript)) return chain;
    }
    return {};
  }

  // Empty for a frame that is not JavaScript. If one of `instructions` is in the frame's optimized code, the result
  // starts with the functions that are inlined there.
  std::vector<ScriptPlace> PlacesOf(uint64_t frame, const std::vector<uint64_t>& instructions) const {
    const uint64_t shared = Field(Word(frame + Constant("off_fp_function")), "class_JSFunction__shared");
    const uint64_t script = ScriptOf(shared);
    if (script == 0) return {};
    uint64_t code = Word(frame + Constant("off_fp_bytecode_array"));
    const uint64_t saved = Word(frame + Constant("off_fp_bytecode_offset"));
    const bool has_code = TypeOf(code) == Constant("type_BytecodeArray");
    if (!has_code) code = FieldOfType(shared, "type_BytecodeArray");
    // V8 does not export the offset of the position table. The table follows the wrapper, which Node.js 22 added.
    const uint64_t wrapper = Constant("class_BytecodeArray__wrapper");
    const uint64_t bytes = Word(code - 1 + (wrapper == 0 ? 32 : wrapper + 8));
    if (!IsByteArray(bytes)) return {};
    const PositionTable table(Bytes(bytes));
    const int flags = table.CountFlags(LengthOf(code));
    if (flags == 0) return {};
    // Optimized code that took over a running loop leaves the interpreter's last offset in the frame.
    for (const uint64_t instruction : instructions) {
      if (auto places = OptimizedPlacesAt(instruction, script, flags); !places.empty()) return places;
    }
    const auto offset = static_cast<int64_t>((saved >> 32) - Constant("class_BytecodeArray__data") + 1);
    const int64_t character = CharacterOf(table.PositionAt(has_code && (saved & 1) == 0 ? offset : -1, flags));
    if (character < 0) return {};
    return {{script, character}};
  }

  // Where the function of `chain[index]` may be: a call, or the thread's instruction. A built-in may have no frame, and
  // then its caller is on top of the stack.
  std::vector<uint64_t> InstructionsOf(const std::vector<uint64_t>& chain, size_t index, const Registers& regs) const {
    if (index > 0) return {Word(chain[index - 1] + 8) - 1};
    return {regs.instruction(), Word(regs.stack()) - 1};
  }

  // The result has no file if the script is not wanted.
  SourceLine LineOf(ScriptPlace place, FileFilter is_wanted) const {
    const auto [script, position] = place;
    std::string file = Utf8Of(Text(Field(script, "class_Script__name")));
    if (file.starts_with("file://")) file = PercentDecoded(file.substr(std::strlen("file://")));  // an ES module
    file = WithOriginalPaths(std::move(file));
    if (file.empty() || file.starts_with("node:") || !is_wanted(file)) return {};
    const std::u16string source = Text(Field(script, "class_Script__source"));
    if (position < 0 || position > std::ssize(source)) return {};
    return {file, OriginalLineOf(source, static_cast<size_t>(position))};
  }

 private:
  static constexpr uint64_t kSearchedBytes = 8192;
  static constexpr uint64_t kSearchedChunk = 1024;
  static constexpr size_t kMinChain = 6;
  // Limits in case the memory holds something else.
  static constexpr size_t kMaxChain = 200;
  static constexpr uint64_t kMaxBytes = 1 << 22;
  static constexpr uint64_t kMaxCodeBytes = 1 << 18;
  static constexpr int kMaxStringDepth = 12;

  uint64_t Constant(const char* name) const {
    const auto found = constants_.find(name);
    return found == constants_.end() ? 0 : static_cast<uint64_t>(int64_t{found->second});
  }
  uint64_t Word(uint64_t address) const {
    uint64_t word = 0;
    return ReadValue(pid_, address, &word) ? word : 0;
  }
  // A reference is the object's address plus one.
  uint64_t Field(uint64_t object, const char* name) const {
    return (object & 1) == 0 ? 0 : Word(object - 1 + Constant(name));
  }
  uint64_t TypeOf(uint64_t object) const { return Field(Word(object - 1), "class_Map__instance_type") & 0xffff; }
  // The names of a SharedFunctionInfo's fields change between versions, and some are not exported. Returns 0 if no
  // field refers to an object of that type.
  uint64_t FieldOfType(uint64_t shared, const char* type) const {
    for (uint64_t at = 8; at < Constant("class_SharedFunctionInfo__length"); at += 8) {
      if (const uint64_t field = Word(shared - 1 + at); TypeOf(field) == Constant(type)) return field;
    }
    return 0;
  }
  // A small integer is in the upper half of its word, and a plain integer in the lower half.
  uint64_t LengthOf(uint64_t array) const {
    const uint64_t word = Field(array, "class_FixedArrayBase__length");
    return (word & UINT32_MAX) != 0 ? word & UINT32_MAX : word >> 32;
  }
  template <typename Unit>
  std::vector<Unit> Array(uint64_t address, uint64_t length) const {
    std::vector<Unit> units(std::min(length, kMaxBytes));
    if (!ReadMemory(pid_, address, units.data(), units.size() * sizeof(Unit))) units.clear();
    return units;
  }

  std::vector<uint64_t> ChainFrom(uint64_t frame, uint64_t stack) const {
    std::vector<uint64_t> chain;
    for (; frame - stack < kMaxBytes && chain.size() < kMaxChain; stack = frame + 8, frame = Word(frame)) {
      chain.push_back(frame);
    }
    return chain;
  }

  std::u16string Text(uint64_t string, int depth = 0) const {
    const uint64_t type = TypeOf(string);
    if ((string & 1) == 0 || type >= Constant("FirstNonstringType") || depth > kMaxStringDepth) return {};
    const uint64_t form = type & Constant("StringRepresentationMask");
    const auto part = [&](const char* name) { return Text(Field(string, name), depth + 1); };
    if (form == Constant("ThinStringTag")) return part("class_ThinString__actual");
    if (form == Constant("ConsStringTag")) {
      return part("class_ConsString__first") + part("class_ConsString__second");
    }
    if (form != Constant("SeqStringTag")) return {};
    const uint64_t length = Field(string, "class_String__length") & UINT32_MAX;
    const uint64_t content = string - 1 + Constant("class_SeqOneByteString__chars");
    const auto widened = [](const auto& units) { return std::u16string(units.begin(), units.end()); };
    return (type & Constant("StringEncodingMask")) == Constant("OneByteStringTag")
               ? widened(Array<uint8_t>(content, length))
               : widened(Array<uint16_t>(content, length));
  }

  uint64_t ScriptOf(uint64_t shared) const {
    return TypeOf(shared) == Constant("type_SharedFunctionInfo") ? FieldOfType(shared, "type_Script") : 0;
  }
  bool IsByteArray(uint64_t object) const {
    const uint64_t type = TypeOf(object);
    return type != 0 && (type == Constant("type_ByteArray") || type == Constant("type_TrustedByteArray"));
  }
  uint64_t ElementsOf(uint64_t array) const { return array - 1 + Constant("class_FixedArray__data"); }
  std::vector<uint8_t> Bytes(uint64_t array) const { return Array<uint8_t>(ElementsOf(array), LengthOf(array)); }

  // The heap object that contains the instruction, or 0. It starts with a reference to its map.
  uint64_t ObjectAround(uint64_t instruction) const {
    const uint64_t stream = Constant("type_InstructionStream");
    const uint64_t wanted = stream != 0 ? stream : Constant("type_Code");
    for (uint64_t end = instruction & ~uint64_t{7}; instruction - end < kMaxCodeBytes;) {
      const uint64_t start = (end - 1) & ~(kSearchedChunk - 1);
      const std::vector<uint64_t> words = Array<uint64_t>(start, (end - start) / 8);
      if (words.empty()) break;
      for (size_t i = words.size(); i-- > 0;) {
        const bool may_be_reference = (words[i] & 7) == 1 && words[i] >> 48 == 0;
        if (may_be_reference && TypeOf(start + 8 * i + 1) == wanted) return start + 8 * i + 1;
      }
      end = start;
    }
    return 0;
  }

  // The Code object that describes the instruction, and the instruction's offset. Node.js 18 keeps instructions inside
  // that object. Later versions keep them in a stream that refers to it.
  std::pair<uint64_t, uint64_t> CodeAt(uint64_t instruction) const {
    const uint64_t object = ObjectAround(instruction);
    if (object == 0) return {};
    if (TypeOf(object) == Constant("type_Code")) {
      return {object, instruction - (object - 1 + Constant("class_Code__instruction_start"))};
    }
    const uint64_t code = Word(object - 1 + 8);
    // Node.js 20 does not export the field with the first instruction's address.
    for (const uint64_t start : Array<uint64_t>(code - 1, 8)) {
      if (start > object && start <= instruction) return {code, instruction - start};
    }
    return {};
  }

  // Empty unless the instruction is in optimized code. `script` has the function that was compiled.
  std::vector<ScriptPlace> OptimizedPlacesAt(uint64_t instruction, uint64_t script, int flags) const {
    const auto [code, offset] = CodeAt(instruction);
    const uint64_t wrapper = Constant("class_Code__wrapper");
    const uint64_t table_field = code - 1 + (wrapper == 0 ? 24 : wrapper - 8);
    // Baseline code has its bytecode in place of the deoptimization data.
    const uint64_t data = Word(table_field - 8);
    if (code == 0 || !IsByteArray(Word(table_field)) || TypeOf(data) == Constant("type_BytecodeArray")) return {};
    const auto item = [&](const char* name, uint64_t in_node_18) {
      return Word(ElementsOf(data) + 8 * (Constant(name) != 0 ? Constant(name) : in_node_18));
    };
    const uint64_t calls = item("DeoptimizationDataInliningPositionsIndex", 7);
    const uint64_t literals = item("DeoptimizationDataLiteralArrayIndex", 2);
    uint64_t position = PositionTable(Bytes(Word(table_field))).PositionAt(static_cast<int64_t>(offset), flags);
    std::vector<ScriptPlace> places;
    while (InliningOf(position) >= 0 && IsByteArray(calls) && places.size() < kMaxChain) {
      // An inlined call has its position, and the index of the called function among the literals.
      const uint64_t call = ElementsOf(calls) + 16 * static_cast<uint64_t>(InliningOf(position));
      const auto index = static_cast<int32_t>(Word(call + 8));
      constexpr uint64_t kWeakReference = 2;
      const uint64_t shared = Word(ElementsOf(literals) + 8 * static_cast<uint64_t>(index)) & ~kWeakReference;
      places.push_back({index < 0 ? script : ScriptOf(shared), CharacterOf(position)});
      position = Word(call);
    }
    if (InliningOf(position) >= 0 || CharacterOf(position) < 0) return {};
    places.push_back({script, CharacterOf(position)});
    return places;
  }

  const V8Constants& constants_;
  const pid_t pid_;
};

V8Constants V8ConstantsIn(const std::string& path) {
  const ScopedFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status{};
  if (fstat(file.get(), &status) != 0) return {};
  const MappedFile mapped(file.get(), static_cast<size_t>(status.st_size));
  if (!mapped.ok()) return {};
  const absl::StatusOr<ElfImage> image = ElfImage::Parse(mapped.bytes());
  if (!image.ok()) return {};
  V8Constants constants;
  image->VisitSymbols(SHT_DYNSYM, [&](const ElfImage::Symbol& symbol) {
    uint64_t offset = 0;
    if (!symbol.name.starts_with(kV8Prefix) || !image->OffsetOf(symbol.address, offset)) return;
    const std::string_view name = symbol.name.substr(kV8Prefix.size());
    int32_t& value = constants[std::string(name.substr(0, name.rfind("__")))];
    if (offset <= mapped.bytes().size() - sizeof value) std::memcpy(&value, &mapped.bytes()[offset], sizeof value);
  });
  return constants;
}

}  // namespace

bool HasV8(const ElfImage& image) {
  bool found = false;
  image.VisitSymbols(SHT_DYNSYM,
                     [&](const ElfImage::Symbol& each) { found = found || each.name.starts_with(kV8Prefix); });
  return found;
}

std::optional<V8Constants> FindV8(pid_t pid) {
  for (const Mapping& code : ReadMappings(pid)) {
    if (!code.executable || code.path.find("node", code.path.rfind('/')) == std::string::npos) continue;
    V8Constants constants = V8ConstantsIn(absl::StrCat("/proc/", pid, "/root", code.path));
    if (!constants.empty()) return constants;
  }
  return std::nullopt;
}

bool HasJavaScriptFrame(const V8Constants& v8, pid_t pid, const Registers& registers) {
  return !V8Heap(v8, pid).Frames(registers).empty();
}

std::vector<SourceLine> JavaScriptFrames(const V8Constants& v8, pid_t pid, const Registers& registers,
                                         FileFilter is_wanted, OptimizedLines optimized) {
  const V8Heap heap(v8, pid);
  std::vector<SourceLine> lines;
  const std::vector<uint64_t> chain = heap.Frames(registers);
  for (size_t i = 0; i < chain.size(); ++i) {
    std::vector<uint64_t> instructions;
    if (optimized == OptimizedLines::kExact) instructions = heap.InstructionsOf(chain, i, registers);
    for (const ScriptPlace place : heap.PlacesOf(chain[i], instructions)) {
      if (SourceLine line = heap.LineOf(place, is_wanted); !line.file.empty()) lines.push_back(std::move(line));
    }
  }
  return lines;
}

}  // namespace gyre
