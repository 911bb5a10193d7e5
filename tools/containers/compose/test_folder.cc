#include "tools/containers/compose/test_folder.h"

#include <sys/stat.h>

#include <algorithm>

#include "absl/strings/str_join.h"
#include "tools/base/console.h"

namespace gyre::compose {
namespace {

constexpr std::string_view kPrefixes[] = {"anytime_",         "eventually_",    "finally_",         "first_",
                                          "parallel_driver_", "serial_driver_", "singleton_driver_"};

bool IsCommandName(std::string_view name) {
  return std::any_of(std::begin(kPrefixes), std::end(kPrefixes),
                     [&](const auto& prefix) { return name.starts_with(prefix); });
}

// Skips hidden files, which editors and operating systems leave behind, and the helpers that commands call.
bool IsIgnored(std::string_view name) { return name.starts_with('.') || name.starts_with("helper_"); }

// Reports files that are not executable, with the fix. One chmod command covers all files that are mounted from this
// machine.
void RefuseModes(const ContainerFiles& files, const std::vector<std::string>& paths, const std::string& service,
                 const Place& place, Remarks* remarks) {
  std::vector<std::string> own;
  for (const std::string& path : paths) {
    const std::string found = files.Find(path).value_or("");
    if (!files.IsInImage(found)) own.push_back(ShellWord(found));
  }
  const std::string shown =
      Concat(EscapeForTerminal(paths[0]), " of ", EscapeForTerminal(service),
             paths.size() == 1 ? " is" : Concat(" and ", paths.size() - 1, " more are"), " not executable: ");
  remarks->Refuse(place, own.empty() ? Concat(shown, "add RUN chmod +x to the Dockerfile, and build the image again.")
                                     : Concat(shown, "run chmod +x ", absl::StrJoin(own, " ")));
}

}  // namespace

std::vector<std::string> FindTestCommands(const ContainerFiles& files, const std::string& service, const Place& place,
                                          Remarks* remarks) {
  std::vector<std::string> commands;
  std::vector<std::string> not_executable;
  const auto refuse = [&](const std::string& path, std::string_view what) {
    remarks->Refuse(place, Concat(EscapeForTerminal(path), " of ", EscapeForTerminal(service), " ", what));
  };
  for (const std::string& name : files.List(kTestFolder)) {
    const std::string folder = Concat(kTestFolder, "/", name);
    if (IsCommandName(name) && files.List(folder).empty())
      refuse(folder, Concat("is not in a template: move it to a directory such as ", kTestFolder, "/main."));
    for (const std::string& command : files.List(folder)) {
      const std::string path = Concat(folder, "/", command);
      const std::optional<std::string> found = files.Find(path);
      struct stat status = {};
      if (IsIgnored(command)) continue;
      if (!found || stat(found->c_str(), &status) != 0) {
        refuse(path, "is a broken symbolic link.");
      } else if (S_ISDIR(status.st_mode)) {
        for (const std::string& inner : files.List(path)) {
          const std::string nested = Concat(path, "/", inner);
          const bool is_command = IsCommandName(inner) && stat(files.Find(nested).value_or("").c_str(), &status) == 0 &&
                                  S_ISREG(status.st_mode) && (status.st_mode & 0111) != 0;
          if (is_command) refuse(nested, "is in a subdirectory of its template, where it never runs: move it up.");
        }
      } else if (!IsCommandName(command)) {
        refuse(path,
               "is not a test command: the name must start with first_, parallel_driver_, serial_driver_, "
               "singleton_driver_, anytime_, eventually_ or finally_. Start the names of helper files with helper_.");
      } else {
        ((status.st_mode & 0111) == 0 ? not_executable : commands).push_back(path);
      }
    }
  }
  if (!not_executable.empty()) RefuseModes(files, not_executable, service, place, remarks);
  return commands;
}

}  // namespace gyre::compose
