#include "tools/cli/all_options.h"

#include <map>
#include <tuple>
#include <utility>

#include "absl/strings/str_join.h"
#include "sim/base/concat.h"
#include "tools/cli/command.h"
#include "workloads/registry.h"

namespace gyre {

std::vector<CommandOption> AllOptions() {
  using Words = std::tuple<std::string, std::string, std::string, std::string>;  // name, takes, default, meaning
  std::map<Words, CommandOption> rows;
  for (const AnyCommand* command : Commands()) {
    command->Describe([&](const std::vector<OptionEntry>& entries) {
      for (const OptionEntry& entry : entries) {
        const OptionSpec& spec = entry.spec;
        if (!spec.typed) continue;
        const char* const takes = spec.takes == nullptr ? "" : spec.takes;
        CommandOption row{spec.name, spec.letter, takes, DefaultOf(entry), HelpOf(spec), {}};
        if (row.meaning.find("(default: ") != std::string::npos) row.otherwise.clear();
        if (entry.kind == OptionEntry::kRefused) row.meaning = Concat("Refused: ", spec.help);
        if (entry.kind == OptionEntry::kIgnored) row.meaning = Concat("Ignored: ", spec.help);
        if (spec.page == HelpPage::kWorkloads) {
          row.meaning += Concat(" (", absl::StrJoin(WorkloadsWithOption(spec.name), ", "), ")");
        }
        const Words words(row.name, row.takes, row.otherwise, row.meaning);
        rows.try_emplace(words, std::move(row)).first->second.commands.emplace_back(command->form().name);
      }
    });
  }
  std::vector<CommandOption> all;
  for (auto& [words, row] : rows) all.push_back(std::move(row));
  return all;
}

}  // namespace gyre
