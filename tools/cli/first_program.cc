#include "tools/cli/first_program.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/text_files.h"
#include "tools/base/wrap.h"
#include "workloads/registry.h"

namespace gyre {
namespace {

using Lines = std::vector<std::string>;
using Names = std::vector<std::pair<std::string, std::string>>;  // "$workload" -> "lin-kv"

constexpr char kProgramFile[] = "/program.txt";

// What a file like program.txt has under "--- NAME", by name, without blank lines at its end.
std::map<std::string, std::string> SectionsOf(std::string_view file) {
  std::map<std::string, std::string> sections;
  std::string* section = nullptr;
  for (const absl::string_view line : absl::StrSplit(ToAbsl(TextOf(file)), '\n')) {
    if (absl::StartsWith(line, "--- ")) {
      section = &sections[std::string(line.substr(4))];
    } else if (section != nullptr) {
      absl::StrAppend(section, line, "\n");
    }
  }
  for (auto& [name, text] : sections) text.erase(text.find_last_not_of('\n') + 1);
  return sections;
}

// What answers.txt says of a workload.
struct SampleAnswers {
  std::vector<Lines> memory;             // kind and name
  std::map<std::string, Lines> requests;  // steps, and fields of the reply: "value = lookup values key"
};

SampleAnswers AnswersOf(std::string_view workload) {
  SampleAnswers answers;
  bool found = false;
  for (const absl::string_view line : absl::StrSplit(ToAbsl(TextOf("sdk/answers.txt")), '\n')) {
    if (!absl::StartsWith(line, "  ")) {
      found = ToStd(line) == workload;
    } else if (found && absl::StrContains(line, ':')) {
      const std::pair<std::string, std::string> parts = absl::StrSplit(line.substr(2), absl::MaxSplits(':', 1));
      answers.requests[parts.first] = absl::StrSplit(parts.second, ';', absl::SkipWhitespace());
    } else if (found) {
      answers.memory.push_back(absl::StrSplit(line, ' ', absl::SkipEmpty()));
    }
  }
  return answers;
}

// Each line that ends with `name` becomes one for each line of `block`, with the same beginning; none if that is empty.
std::string WithBlock(const std::string& text, const std::string& name, const std::string& block) {
  Lines lines;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    if (!absl::EndsWith(line, name)) {
      lines.emplace_back(line);
      continue;
    }
    if (block.empty()) continue;
    const absl::string_view beginning = absl::StripSuffix(line, name);
    for (const absl::string_view each : absl::StrSplit(block, '\n')) {
      lines.emplace_back(each.empty() ? absl::StripTrailingAsciiWhitespace(beginning) : Concat(beginning, each));
    }
  }
  return absl::StrJoin(lines, "\n");
}

// Of "?WORD LINE" the line stays if the others have the word, of "!WORD LINE" if they do not.
std::string WithConditions(const std::string& text) {
  const auto is_condition = [](absl::string_view line) { return !line.empty() && (line[0] == '?' || line[0] == '!'); };
  const Lines lines = absl::StrSplit(text, '\n');
  std::string others;
  for (const std::string& line : lines) {
    if (!is_condition(line)) absl::StrAppend(&others, line, "\n");
  }
  Lines kept;
  for (const std::string& line : lines) {
    if (!is_condition(line) || absl::StartsWith(line, "#!")) {
      kept.push_back(line);
      continue;
    }
    const size_t space = line.find(' ');
    const bool has_word = absl::StrContains(others, line.substr(1, space - 1));
    if (has_word == (line[0] == '?')) kept.push_back(line.substr(space + 1));
  }
  return absl::StrJoin(kept, "\n");
}

std::string Capitalized(std::string text) {
  text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

// Breaks `text` into lines that fit a source file after indentation and a comment marker.
std::string AsComment(std::string_view text) { return Hanging("", text, 100); }

// "lin-kv" as the name of a class: "LinKv".
std::string ClassName(std::string_view workload) {
  const Lines words = absl::StrSplit(ToAbsl(workload), '-');
  return absl::StrJoin(words, "", [](std::string* out, const std::string& word) { *out += Capitalized(word); });
}

class ProgramWriter {
 public:
  // Sections that the language's `file` lacks are those of its program.txt.
  ProgramWriter(std::string_view language, std::string_view file, const Protocol& protocol)
      : sections_(SectionsOf(Concat(language, file))), protocol_(protocol), answers_(AnswersOf(protocol.workload)) {
    sections_.merge(SectionsOf(Concat(language, kProgramFile)));
  }

  std::string Section(const std::string& name, const Names& names) const {
    const auto section = sections_.find(name);
    CHECK_THAT(section != sections_.end(), name);
    return absl::StrReplaceAll(section->second, names);
  }

  std::string Program(const Names& names) const {
    Lines memory;
    for (const Lines& kind_and_name : answers_.memory) memory.push_back(Step(kind_and_name));
    std::string handlers;
    for (const RpcShape& rpc : protocol_.rpcs) absl::StrAppend(&handlers, handlers.empty() ? "" : "\n", Handler(rpc));
    std::string program = Section("program", names);
    program = WithBlock(program, "$about", About());
    program = WithBlock(program, "$state", absl::StrJoin(memory, "\n"));
    program = WithConditions(WithBlock(program, "$handlers", handlers));
    program.erase(0, program.find_first_not_of('\n'));
    return Concat(program, "\n");
  }

 private:
  std::string About() const {
    return Concat(AsComment(protocol_.meaning), "\n\n",
                  AsComment(Concat("This node serves requests from its own memory, which is correct only for a single "
                                 "node. To support several nodes, replicate the state between them or keep it in a "
                                 "service. The library next to this file supports both. Messages between two nodes may "
                                 "be reordered. `gyre doc ",
                                 protocol_.workload, "` describes requests, replies and services.")));
  }

  // A verb and what it is about: the section of that name, with $1, $2 and so on.
  std::string Step(const Lines& words) const {
    Names names;
    for (size_t i = 1; i < words.size(); ++i) names.emplace_back(Concat("$", i), words[i]);
    return Section(words[0], names);
  }

  // The section once for each field of a body, if there is such a section.
  std::string ForFields(const std::string& section, const BodyShape& body) const {
    if (!sections_.contains(section)) return "";
    return absl::StrJoin(body.fields, ", ",
                         [&](std::string* out, const Field& field) { *out += Step({section, field.name}); });
  }

  std::string Handler(const RpcShape& rpc) const {
    const auto answer = answers_.requests.find(rpc.request.type);
    CHECK_THAT(answer != answers_.requests.end(), rpc.request.type);
    Lines steps;
    std::string fields;
    for (const std::string& step : answer->second) {
      Lines words = absl::StrSplit(step, ' ', absl::SkipEmpty());
      if (words.size() < 3 || words[1] != "=") {
        steps.push_back(Step(words));
        continue;
      }
      const std::string value = Step(Lines(words.begin() + 2, words.end()));
      fields += Section("field", {{"$field", words[0]}, {"$value", value}});
    }
    const std::string handler = Section(
        "handler", {{"$request", rpc.request.type}, {"$reply", rpc.reply.type}, {"$fields", fields},
                    {"$arguments", ForFields("argument", rpc.request)}, {"$results", ForFields("result", rpc.reply)}});
    const std::string described = WithBlock(handler, "$meaning", AsComment(Capitalized(rpc.meaning)));
    return WithConditions(WithBlock(described, "$steps", absl::StrJoin(steps, "\n")));
  }

  std::map<std::string, std::string> sections_;
  const Protocol& protocol_;
  const SampleAnswers answers_;
};

}  // namespace

std::vector<std::string> ProgramLanguages() {
  std::vector<std::string> languages;
  for (const TextFile& file : TextFiles()) {
    if (absl::EndsWith(ToAbsl(file.name), kProgramFile)) {
      languages.emplace_back(file.name.substr(0, file.name.find('/')));
    }
  }
  std::sort(languages.begin(), languages.end());
  return languages;
}

std::vector<std::string> ProgramWorkloads() {
  std::vector<std::string> workloads = WorkloadNames();
  std::erase_if(workloads, [](const std::string& workload) { return AnswersOf(workload).requests.empty(); });
  return workloads;
}

FirstProgram MakeFirstProgram(std::string_view language, const Protocol& protocol, const std::string& directory) {
  const ProgramWriter writer(language, kProgramFile, protocol);
  const Names names = {
      {"$workload", protocol.workload}, {"$Workload", ClassName(protocol.workload)}, {"$directory", directory}};
  FirstProgram program;
  program.files.push_back({writer.Section("file", names), writer.Program(names)});
  for (const TextFile& file : TextFiles()) {
    const absl::string_view name = ToAbsl(file.name);
    if (absl::StartsWith(name, Concat(language, "/")) && !absl::EndsWith(name, ".txt")) {
      program.files.push_back({std::string(file.name.substr(language.size() + 1)), std::string(file.text)});
    }
  }
  program.commands = writer.Section("run", names);
  program.keys = Concat(writer.Section("keys", names), "\n");
  const std::string here = writer.Section("run", {names[0], names[1], {"$directory", "."}});
  program.prepare = here.contains('\n') ? here.substr(0, here.find('\n')) : "";
  return program;
}

FirstProgram MakeFirstAdapter(const Protocol& protocol, const std::string& directory) {
  const ProgramWriter adapter("python", "/adapter.txt", protocol);
  const ProgramWriter server("python", "/server.txt", protocol);
  const Names names = {{"$workload", protocol.workload}, {"$directory", directory}};
  return {{{adapter.Section("file", names), adapter.Program(names)},
           {"adapter.py", std::string(TextOf("adapters/adapter.py"))},
           {server.Section("file", names), server.Program(names)}},
          adapter.Section("run", names)};
}

}  // namespace gyre
