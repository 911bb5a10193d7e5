#include "tools/explain/story/stack_words.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "sim/base/project.h"
#include "tools/base/console.h"
#include "tools/run/crash.h"

namespace gyre {
namespace {

constexpr size_t kFunctionColumns = 56;
constexpr size_t kMaxCallers = 5;
constexpr size_t kMaxCrashFrames = 12;

// Without the parameters of a C++ function, and without the import path of a Go function.
std::string FunctionOf(const CodeFrame& frame) {
  std::string name = frame.line.function.substr(frame.line.function.rfind('/') + 1);
  if (name.ends_with(')') && !name.starts_with('(')) name.resize(std::min(name.find('('), name.size()));
  return Shortened(name, kFunctionColumns);
}

std::string FileAndLineOf(const CodeFrame& frame) {
  const std::string& file = frame.line.file;
  return file.empty() ? "" : Concat(file.substr(file.rfind('/') + 1), ":", frame.line.number);
}

bool IsNamedFrame(const CodeFrame& frame) {
  return frame.owner != CodeFrame::Owner::kRuntime && !(frame.line.function.empty() && frame.line.file.empty());
}

// The directory of an installed package. Empty for other code, such as a standard library.
std::string PackageOf(const CodeFrame& frame) { return PackageDirectoryOf(frame.line.file); }

}  // namespace

std::string InWords(const CodeFrame& frame) {
  const std::string function = FunctionOf(frame);
  const std::string place = frame.line.file.empty() ? frame.binary : FileAndLineOf(frame);
  return EscapeForTerminal(function.empty() ? place : Concat(function, " (", place, ")"));
}

std::string CallersInWords(const std::vector<CodeFrame>& frames, size_t columns) {
  std::vector<const CodeFrame*> named;
  for (const CodeFrame& frame : frames) {
    const bool is_standard = frame.owner != CodeFrame::Owner::kUser && frame.binary.empty() && PackageOf(frame).empty();
    if (IsNamedFrame(frame) && !is_standard) named.push_back(&frame);
    if (frame.line.function == "main") break;
  }
  // The innermost library only carries out the call.
  auto first = std::ranges::find_if(named, [&](const CodeFrame* frame) {
    return frame->owner == CodeFrame::Owner::kUser || PackageOf(*frame) != PackageOf(*named[0]);
  });
  if (first == named.end()) first = named.begin();
  std::string text;
  for (size_t count = 0; first != named.end() && count < kMaxCallers; ++first, ++count) {
    const std::string function = FunctionOf(**first);
    const std::string place = count == 0 || function.empty() ? FileAndLineOf(**first) : "";
    const std::string part = Concat(place, place.empty() || function.empty() ? "" : " ", function);
    if (count > 0 && text.size() + part.size() > columns) break;
    text += Concat(count == 0 ? "" : " < ", part);
  }
  return EscapeForTerminal(text);
}

// The packet left in its sender's last step before that time. If that step has several sends, the size tells them
// apart.
std::string SourceOfPacket(uint32_t packet, const Evidence& evidence) {
  constexpr Duration kLongestStep = Milliseconds(50);
  const TraceMessage& m = evidence.trace()->messages[packet];
  const NodeConfig* driver = FindNode(evidence.config().nodes, &NodeTraits::defines_operations);
  if (!m.is_packet || (driver != nullptr && evidence.trace()->EndpointOf(driver->name) == m.from)) return "";
  std::vector<const CodeEvent*> sends;
  for (const CodeEvent& event : evidence.code()) {
    if (event.time >= m.sent || event.time < m.sent - kLongestStep.ns()) continue;
    if (event.kind != CodeEvent::Kind::kSend || event.node != evidence.trace()->endpoints[m.from].name) continue;
    if (!sends.empty() && sends[0]->time != event.time) sends.clear();
    sends.push_back(&event);
  }
  const auto has_other_size = [&](const CodeEvent* send) { return send->size != m.size; };
  if (!std::ranges::all_of(sends, has_other_size)) std::erase_if(sends, has_other_size);
  std::set<std::string> sources;
  for (const CodeEvent* send : sends) sources.insert(CallersInWords(send->frames));
  return sources.size() == 1 ? *sources.begin() : "";
}

EvidenceBlock BlockOfCrash(const CodeEvent& crash) {
  const bool is_exit = crash.kind == CodeEvent::Kind::kExit;
  const std::string title = EscapeForTerminal(
      Concat("The process ", crash.program, is_exit ? " exited" : Concat(" crashed with ", crash.what)));
  const CodeFrame* const first = FrameOfCrash(crash);
  if (first == nullptr) return {Concat(title, ". Its stack has no symbols; build it with -g."), {}};
  // A script calls native code through its interpreter, so the innermost frame with a name says more than the next one.
  const bool is_direct = !first->binary.empty() && first != crash.frames.data();
  const CodeFrame* const callee = is_direct ? first - 1 : std::find_if(crash.frames.data(), first, IsNamedFrame);
  EvidenceBlock block = {Concat(title, callee == first ? "" : Concat(" in a call of ", InWords(*callee)), ":"), {}};
  for (const CodeFrame* frame = first; frame <= &crash.frames.back(); ++frame) {
    const std::string line = InWords(*frame);
    // A function repeats in a recursion, and where the compiler has split it.
    const bool is_recursion =
        frame > first && !frame->line.function.empty() && frame->line.function == frame[-1].line.function;
    if (IsNamedFrame(*frame) && !is_recursion) block.lines.push_back(line);
    if (frame->line.function == "main" || block.lines.size() == kMaxCrashFrames) break;
  }
  return block;
}

std::string CrashText(const CodeEvent& crash) {
  const EvidenceBlock block = BlockOfCrash(crash);
  return Concat(block.title, block.lines.empty() ? "" : "\n    ", absl::StrJoin(block.lines, "\n    "));
}

}  // namespace gyre
