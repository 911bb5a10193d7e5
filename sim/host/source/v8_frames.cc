// V8 and Node.js keep frame pointers. A JavaScript frame holds its function, and an interpreted frame also holds the
// offset of its bytecode. The function's source position table maps that offset to a character of the script. A frame
// of compiled code has no offset, and gets the first line of its function.
#include "sim/host/source/v8_frames.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstring>

#include "absl/strings/str_cat.h"
#include "sim/base/mapped_file.h"
#include "sim/base/utf8.h"
#include "sim/host/arch/breakpoint.h"
#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

constexpr std::string_view kV8Prefix = "v8dbg_";

class V8Heap {
 public:
  V8Heap(const V8Constants& constants, pid_t pid) : constants_(constants), pid_(pid) {}

  // The C library may use the frame pointer for other values, so the chain may begin at a saved one.
  std::vector<uint64_t> Frames(const Registers& registers) const {
    std::vector<uint64_t> longest = ChainFrom(FramePointer(registers), registers.stack());
    for (uint64_t i = 0; i < kSearchedWords && longest.size() < kMinChain; ++i) {
      longest = ChainFrom(Word(registers.stack() + 8 * i), registers.stack());
    }
    return longest;
  }

  // The result has no file for a frame that is not JavaScript.
  SourceLine LineOf(uint64_t frame) const {
    const uint64_t function = Word(frame + Constant("off_fp_function"));
    const uint64_t shared = Field(function, "class_JSFunction__shared__SharedFunctionInfo");
    if (TypeOf(shared) != Constant("type_SharedFunctionInfo__SHARED_FUNCTION_INFO_TYPE")) return {};
    const uint64_t script = Field(shared, "class_SharedFunctionInfo__script_or_debug_info__HeapObject");
    std::string file;
    for (const char16_t unit : Text(Field(script, "class_Script__name__Object"))) AppendUtf8(unit, &file);
    if (file.empty() || file.starts_with("node:")) return {};
    const int64_t position = PositionIn(frame, shared);
    const std::u16string source = Text(Field(script, "class_Script__source__Object"));
    if (position < 0 || position > std::ssize(source)) return {};
    if (file.starts_with("file://")) file.erase(0, std::strlen("file://"));
    return {file, 1 + std::count(source.begin(), source.begin() + position, u'\n')};
  }

 private:
  static constexpr uint64_t kSearchedWords = 64;
  static constexpr size_t kMinChain = 6;
  // Limits in case the memory holds something else.
  static constexpr size_t kMaxChain = 200;
  static constexpr uint64_t kMaxBytes = 1 << 22;
  static constexpr int kMaxStringDepth = 12;
  // V8 does not export the offset of a BytecodeArray's position table. It is known for this size of the header.
  static constexpr uint64_t kBytecodeHeader = 54;
  static constexpr uint64_t kPositionTable = 32;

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
  uint64_t TypeOf(uint64_t object) const {
    return Field(Word(object - 1), "class_Map__instance_type__uint16_t") & 0xffff;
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
    if (form == Constant("ThinStringTag")) return part("class_ThinString__actual__String");
    if (form == Constant("ConsStringTag")) {
      return part("class_ConsString__first__String") + part("class_ConsString__second__String");
    }
    if (form != Constant("SeqStringTag")) return {};
    const uint64_t length = Field(string, "class_String__length__int32_t") & UINT32_MAX;
    const uint64_t content = string - 1 + Constant("class_SeqOneByteString__chars__char");
    const auto widened = [](const auto& units) { return std::u16string(units.begin(), units.end()); };
    return (type & Constant("StringEncodingMask")) == Constant("OneByteStringTag")
               ? widened(Array<uint8_t>(content, length))
               : widened(Array<uint16_t>(content, length));
  }

  // The index of a character in the script, or -1. The table has pairs of zigzag-encoded differences.
  int64_t PositionIn(uint64_t frame, uint64_t shared) const {
    const uint64_t bytecode_type = Constant("type_BytecodeArray__BYTECODE_ARRAY_TYPE");
    uint64_t code = Word(frame + Constant("off_fp_bytecode_array"));
    const uint64_t saved = Word(frame + Constant("off_fp_bytecode_offset"));
    const bool is_interpreted = TypeOf(code) == bytecode_type && (saved & 1) == 0;
    if (TypeOf(code) != bytecode_type) code = Field(shared, "class_SharedFunctionInfo__function_data__Object");
    if (TypeOf(code) != bytecode_type || Constant("class_BytecodeArray__data__uintptr_t") != kBytecodeHeader) return -1;
    const uint64_t table = Word(code - 1 + kPositionTable);
    if (TypeOf(table) != Constant("type_ByteArray__BYTE_ARRAY_TYPE")) return -1;
    const std::vector<uint8_t> bytes = Array<uint8_t>(table - 1 + Constant("class_FixedArray__data__uintptr_t"),
                                                      Field(table, "class_FixedArrayBase__length__SMI") >> 32);
    size_t at = 0;
    const auto next = [&] {
      uint64_t bits = 0;
      for (int shift = 0; at < bytes.size() && shift < 35; shift += 7) {
        bits |= uint64_t{bytes[at] & 0x7fU} << shift;
        if (bytes[at++] < 0x80) break;
      }
      return static_cast<int64_t>((bits & 1) != 0 ? ~(bits >> 1) : bits >> 1);
    };
    const int64_t wanted = is_interpreted ? static_cast<int64_t>((saved >> 32) - kBytecodeHeader + 1) : -1;
    int64_t position = 0;
    for (int64_t offset = -1; at < bytes.size(); position += next()) {
      const int64_t step = next();  // its sign marks a statement
      offset += step < 0 ? -step - 1 : step;
      if (offset > wanted && position != 0) break;
    }
    return (position >> 1 & 0x3fffffff) - 1;
  }

  const V8Constants& constants_;
  const pid_t pid_;
};

V8Constants V8ConstantsIn(const std::string& path) {
  const ScopedFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status {};
  if (fstat(file.get(), &status) != 0) return {};
  const MappedFile mapped(file.get(), static_cast<size_t>(status.st_size));
  if (!mapped.ok()) return {};
  const absl::StatusOr<ElfImage> image = ElfImage::Parse(mapped.bytes());
  if (!image.ok()) return {};
  V8Constants constants;
  image->VisitSymbols(SHT_DYNSYM, [&](const ElfImage::Symbol& symbol) {
    uint64_t offset = 0;
    if (!symbol.name.starts_with(kV8Prefix) || !image->OffsetOf(symbol.address, offset)) return;
    int32_t& value = constants[std::string(symbol.name.substr(kV8Prefix.size()))];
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

std::vector<SourceLine> JavaScriptFrames(const V8Constants& v8, pid_t pid, const Registers& registers) {
  const V8Heap heap(v8, pid);
  std::vector<SourceLine> lines;
  for (const uint64_t frame : heap.Frames(registers)) {
    if (SourceLine line = heap.LineOf(frame); !line.file.empty()) lines.push_back(std::move(line));
  }
  return lines;
}

}  // namespace gyre
