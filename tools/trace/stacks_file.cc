#include "tools/trace/stacks_file.h"

#include "tools/base/fields_file.h"

namespace gyre {
namespace {

constexpr const char* kOwnerNames[] = {"user", "library", "runtime"};
constexpr const char* kCodeEventNames[] = {"crash", "exit", "send", "write", "crash-point", "end"};

}  // namespace

static const auto& NamesOfValues(CodeFrame::Owner) { return kOwnerNames; }
static const auto& NamesOfValues(CodeEvent::Kind) { return kCodeEventNames; }

static void ListFields(CodeFrame& of, auto visit) {
  visit("function", of.line.function), visit("file", of.line.file), visit("line", of.line.number);
  visit("binary", of.binary), visit("owner", of.owner);
}

static void ListFields(CodeEvent& of, auto visit) {
  visit("kind", of.kind), visit("node", of.node), visit("time", of.time), visit("program", of.program);
  visit("what", of.what), visit("size", of.size), visit("frames", of.frames);
}

absl::Status WriteStacks(const std::string& directory, const std::vector<CodeEvent>& events) {
  return events.empty() ? absl::OkStatus() : WriteFieldsFile(Concat(directory, "/", kStacksFile), events);
}

absl::StatusOr<std::vector<CodeEvent>> ReadStacks(const std::string& directory) {
  return ReadFieldsFile<std::vector<CodeEvent>>(Concat(directory, "/", kStacksFile));
}

}  // namespace gyre
