// The parts of the manual that are made from the code. `ninja -C build texts` writes them anew, with all golden texts.
#include <doctest/doctest.h>

#include <cstdlib>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/faults/nemesis.h"
#include "tests/unit/tools/golden.h"
#include "tools/cli/all_options.h"
#include "tools/cli/chapters.h"
#include "tools/resolve/run_options.h"
#include "tools/run/config_fields.h"
#include "workloads/registry.h"

namespace gyre::documents_test {
namespace {

// Compares what `file` has between the comments "<!-- made from the code: NAME -->" and "<!-- end -->" with `text`.
void CheckPart(const std::string& file, const std::string& name, const std::string& text) {
  const std::string path = Concat(SourceRoot(), "/", file);
  const absl::StatusOr<std::string> readme = ReadFile(path);
  REQUIRE(readme.ok());
  const std::string begin = Concat("<!-- made from the code: ", name, " -->\n");
  const size_t from = readme->find(begin);
  REQUIRE_MESSAGE(from != std::string::npos, file, " has no line ", begin);
  const size_t at = from + begin.size();
  const size_t to = readme->find("<!-- end -->", at);
  REQUIRE(to != std::string::npos);
  const std::string whole = Concat("\n", text, "\n");
  if (std::getenv("GYRE_UPDATE_GOLDEN") != nullptr) {
    CHECK(WriteFileAtomically(path, Concat(readme->substr(0, at), whole, readme->substr(to))).ok());
    return;
  }
  CHECK_MESSAGE(readme->substr(at, to - at) == whole, file, ": run `ninja -C build texts`");
}

std::string CommandTable() {
  std::string table = "| command | what it does |\n|---|---|\n";
  for (const AnyCommand* command : Commands()) {
    const CommandForm& form = command->form();
    const std::string words = absl::StrReplaceAll(form.words, {{"|", "\\|"}});
    table += Concat("| `", form.name, words.empty() ? "" : " ", words, "` | ", form.summary, " |\n");
  }
  return table;
}

std::string OptionTable() {
  std::string table = "| option | takes | default | commands | meaning |\n|---|---|---|---|---|\n";
  for (const CommandOption& row : AllOptions()) {
    const std::string letter = row.letter == 0 ? "" : Concat(", `-", std::string(1, row.letter), "`");
    table += Concat("| `--", row.name, "`", letter, " | ", row.takes, " | ", row.otherwise, " | ",
                    absl::StrJoin(row.commands, ", "), " | ", row.meaning, " |\n");
  }
  return table;
}

TEST_CASE("the role of each option of a run") {
  constexpr const char* kRoles[] = {"scenario", "program", "fault", "check"};
  std::string table;
  for (const OptionEntry& entry : EntriesOf<RunOptions>()) {
    const OptionSpec& spec = entry.spec;
    if (!spec.typed || entry.kind != OptionEntry::kValue) continue;
    table += Concat(spec.name, ": ", kRoles[static_cast<size_t>(spec.role)], spec.can_vary ? ", can vary" : "",
                    spec.affects_start ? ", affects the start" : "");
    for (const char* const fault : spec.needs_fault) table += fault == nullptr ? "" : Concat(", acts on ", fault);
    table += "\n";
  }
  CheckGolden("option-roles.txt", table);
}

TEST_CASE("the commands in the manual") { CheckPart("docs/reference/commands.md", "commands", CommandTable()); }
TEST_CASE("the options in the manual") { CheckPart("docs/reference/options.md", "options", OptionTable()); }
std::string WorkloadTable() {
  std::string table = "| workload | operations |\n|---|---|\n";
  for (const WorkloadRow& row : Workloads()) table += Concat("| `", row.name(), "` | ", row.operations, " |\n");
  return table;
}

std::string FaultTable() {
  std::string table = "| nemesis | effect | standard | `f` of its start, and of its end |\n|---|---|---|---|\n";
  for (const Nemesis& nemesis : Nemeses()) {
    table += Concat("| `", nemesis.name, "` | ", nemesis.effect, " | ", nemesis.is_standard ? "yes" : "", " | `",
                    nemesis.begin.f, "`, `", nemesis.end.f, "` |\n");
  }
  return table;
}
TEST_CASE("the faults in the manual") { CheckPart("docs/reference/faults.md", "faults", FaultTable()); }

TEST_CASE("each field of a fault is in the manual") {
  const absl::StatusOr<std::string> page = ReadFile(SourceRoot() + "/docs/reference/faults.md");
  REQUIRE(page.ok());
  const std::string_view section = ChapterOf(*page, "## Fault files");
  for (const Nemesis& nemesis : Nemeses()) {
    const std::string fields = Concat(nemesis.begin.members, " ", nemesis.end.members);
    for (const absl::string_view field : absl::StrSplit(fields, ' ', absl::SkipEmpty())) {
      CHECK_MESSAGE(section.find(Concat("\"", ToStd(field), "\"")) != std::string_view::npos, std::string(field));
    }
  }
}

TEST_CASE("the fields of a run's config in the manual") {
  std::string table = "| field of `config` | content |\n|---|---|\n";
  for (const ConfigField& field : ConfigFields()) table += Concat("| `", field.name, "` | ", field.about, " |\n");
  CheckPart("docs/reference/file-formats.md", "config", table);
}

TEST_CASE("the workloads in the manual") { CheckPart("docs/reference/workloads.md", "workloads", WorkloadTable()); }
TEST_CASE("the protocol in the manual") {
  CheckPart("docs/reference/protocol.md", "protocol", MakeProtocolDoc(Protocols()));
}

}  // namespace
}  // namespace gyre::documents_test
