#include "sim/host/source/source_finder.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "sim/base/concat.h"
#include "sim/host/arch/breakpoint.h"
#include "sim/host/source/native_code.h"
#include "sim/host/source/python_frames.h"
#include "sim/host/source/v8_frames.h"
#include "sim/host/tracee/remote.h"

namespace gyre {
namespace {

// Programs whose debug information stays open; a suite may start thousands.
constexpr size_t kMaxImages = 16;
constexpr size_t kMaxFramesOfKind = 32;  // native, or of a script

SourceLine FirstOwnLine(const OwnCode& own, const std::vector<SourceLine>& lines) {
  const auto is_own = [&](const SourceLine& line) { return line.number > 0 && own.Has(line.file); };
  const auto first = std::find_if(lines.begin(), lines.end(), is_own);
  return first == lines.end() ? SourceLine() : *first;
}

// The kernel's unwind table does not describe gyre's code in the vDSO.
void LeaveVdso(pid_t pid, Registers* registers) {
  const std::vector<Mapping> code = ReadMappings(pid, registers->instruction(), registers->instruction() + 1);
  uint64_t top = 0;
  if (!code.empty() && code[0].path == "[vdso]" && ReadValue(pid, registers->stack(), &top)) UnwindLeaf(top, registers);
}

// A pattern that narrows the pauses does not hide where a thread is.
std::vector<std::string> OnlyAdding(const std::vector<std::string>& patterns) {
  std::vector<std::string> adding;
  for (const std::string& each : patterns) {
    if (!each.starts_with('-')) adding.push_back(each.starts_with('+') ? each : "+" + each);
  }
  return adding;
}

}  // namespace

struct SourceFinder::Image {
  pid_t pid = 0;  // of the process through which it was read
  std::optional<PythonRuntime> python;
  std::optional<V8Constants> v8;
  std::optional<NativeCode> native;
  std::optional<NativeCode> all_code;                   // with the debug files of libraries, which are slow to read
  absl::flat_hash_map<uint64_t, SourceLine> own_lines;  // by address; looked up only
  absl::flat_hash_map<uint64_t, std::vector<CodeFrame>> frames_at;     // likewise
  absl::flat_hash_map<uint64_t, std::vector<CodeFrame>> go_frames_at;  // likewise
};

SourceFinder::SourceFinder(const std::vector<std::string>& sources, const std::string& project)
    : own_(OnlyAdding(sources), project) {}
SourceFinder::~SourceFinder() = default;

SourceFinder::Image& SourceFinder::ImageOf(const Process& process) {
  if (images_.size() == kMaxImages && !images_.contains(process.address_space)) images_.clear();
  std::unique_ptr<Image>& image = images_[process.address_space];
  if (image != nullptr && image->pid == process.pid) return *image;
  image = std::make_unique<Image>();
  image->pid = process.pid;
  image->python = FindPython(process.pid);
  const auto may_have_own_lines = [this](const std::string& path) {
    return !IsRuntimeBinary(path) && (!own_.IsLibrary(path) || own_.may_add());
  };
  if (!image->python.has_value()) image->native.emplace(process.pid, may_have_own_lines);
  return *image;
}

const SourceLine& SourceFinder::LineAt(Image& image, uint64_t address) {
  const auto [known, is_new] = image.own_lines.try_emplace(address);
  if (is_new && image.native.has_value()) known->second = FirstOwnLine(own_, image.native->LinesAt(address));
  return known->second;
}

SourceLine SourceFinder::LineOf(const Thread& thread) {
  Image& image = ImageOf(*thread.process);
  // A program that was still being loaded may have its interpreter now.
  if (!image.python.has_value() && !image.v8.has_value()) image.python = FindPython(image.pid);
  if (image.python.has_value()) {
    image.native.reset();
    return FirstOwnLine(own_, PythonFrames(*image.python, thread));
  }
  Registers registers;
  if (!registers.Read(thread.tid)) return {};
  const auto& origins = thread.process->work.origins;
  if (const auto origin = origins.find(registers.instruction()); origin != origins.end()) {
    SetInstruction(origin->second.address, &registers);
    SetStack(registers.stack() + origin->second.pushed, &registers);
  }
  if (!image.v8.has_value()) image.v8 = FindV8(image.pid);
  const auto is_own = [&](const std::string& file) { return own_.Has(file); };
  if (image.v8.has_value()) {
    return FirstOwnLine(own_,
                        JavaScriptFrames(*image.v8, image.pid, registers, is_own, OptimizedLines::kFirstOfFunction));
  }
  LeaveVdso(image.pid, &registers);
  for (const uint64_t address : image.native->Stack(registers)) {
    if (const SourceLine& line = LineAt(image, address); !line.file.empty()) return line;
  }
  return {};
}

SourceLine SourceFinder::AnyLineOf(const Thread& thread) {
  SourceLine own = LineOf(thread);
  const Image& image = ImageOf(*thread.process);
  if (!own.file.empty() || !image.python.has_value()) return own;
  const std::vector<SourceLine> frames = PythonFrames(*image.python, thread);
  return frames.empty() ? own : frames[0];
}

std::string SourceFinder::CodeAt(const Process& process, uint64_t address) {
  Image& image = ImageOf(process);
  if (!image.all_code.has_value()) image.all_code.emplace(process.pid, [](const std::string&) { return true; });
  return image.all_code->Describe(address);
}

std::vector<SourceLine> SourceFinder::ScriptLinesOf(Image& image, const Thread& thread, const Registers& registers) {
  if (image.python.has_value()) return PythonFrames(*image.python, thread);
  if (!image.v8.has_value() && image.frames_at.empty()) image.v8 = FindV8(image.pid);
  if (!image.v8.has_value()) return {};
  return JavaScriptFrames(*image.v8, image.pid, registers, [](auto&) { return true; }, OptimizedLines::kExact);
}

std::vector<CodeFrame> SourceFinder::Frames(const Thread& thread, bool is_crash) {
  using Owner = CodeFrame::Owner;
  Image& image = ImageOf(*thread.process);
  Registers registers;
  if (!registers.Read(thread.tid)) return {};
  std::vector<SourceLine> script = ScriptLinesOf(image, thread, registers);
  const bool is_interpreter = image.python.has_value() || image.v8.has_value();
  std::vector<CodeFrame> frames;
  if (is_crash || !is_interpreter) {
    if (!image.all_code.has_value()) image.all_code.emplace(image.pid, std::not_fn(IsRuntimeBinary));
    for (const uint64_t address : image.all_code->Stack(registers, is_crash)) {
      const auto [known, is_new] = image.frames_at.try_emplace(address);
      if (is_new) known->second = image.all_code->FramesAt(address);
      frames.insert(frames.end(), known->second.begin(), known->second.end());
      if (frames.size() >= kMaxFramesOfKind) break;
    }
  }
  script.resize(std::min(script.size(), kMaxFramesOfKind));
  for (SourceLine& line : script) frames.push_back({std::move(line)});
  for (CodeFrame& frame : frames) {
    const bool is_own = frame.line.file.empty() ? !is_interpreter && own_.Has(frame.binary) : own_.Has(frame.line.file);
    if (frame.owner == Owner::kUser && !is_own) frame.owner = Owner::kLibrary;
    frame.binary.erase(0, frame.binary.rfind('/') + 1);
  }
  return frames;
}

std::vector<CodeFrame> SourceFinder::FramesOf(const Thread& thread) { return Frames(thread, false); }

std::vector<CodeFrame> SourceFinder::FramesOfCrash(const Thread& thread) { return Frames(thread, true); }

std::vector<CodeFrame> SourceFinder::FramesOfGoroutine(const Process& process, const std::vector<uint64_t>& stack) {
  Image& image = ImageOf(process);
  if (!image.all_code.has_value()) image.all_code.emplace(image.pid, std::not_fn(IsRuntimeBinary));
  std::vector<CodeFrame> frames;
  for (const uint64_t address : stack) {
    const auto [known, is_new] = image.go_frames_at.try_emplace(address);
    if (is_new) known->second = image.all_code->GoFramesAt(address);
    frames.insert(frames.end(), known->second.begin(), known->second.end());
  }
  for (CodeFrame& frame : frames) {
    if (frame.owner == CodeFrame::Owner::kUser && !own_.Has(frame.line.file)) frame.owner = CodeFrame::Owner::kLibrary;
  }
  return frames;
}

std::vector<std::string> SourceFinder::StackOf(const Thread& thread) {
  Image& image = ImageOf(*thread.process);
  Registers registers;
  if (!registers.Read(thread.tid)) return {};
  const std::vector<SourceLine> lines = ScriptLinesOf(image, thread, registers);
  std::vector<std::string> frames;
  frames.reserve(lines.size());
  for (const SourceLine& line : lines) {
    frames.push_back(Concat(line.function, line.function.empty() ? "" : " at ", line.file, ":", line.number));
  }
  if (!frames.empty()) return frames;
  CodeAt(*thread.process, registers.instruction());  // reads the debug information
  for (const uint64_t address : image.all_code->Stack(registers)) {
    const std::string code = image.all_code->Describe(address);
    frames.push_back(code.empty() ? "generated code" : code);
  }
  return frames;
}

SourceLine SourceFinder::LineOfInstruction(const Thread& thread) {
  Registers registers;
  return registers.Read(thread.tid) ? LineAt(ImageOf(*thread.process), registers.instruction()) : SourceLine();
}

}  // namespace gyre
