#include "tools/commits/test_files.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/project.h"
#include "sim/base/text_file.h"
#include "tools/base/test_file.h"
#include "tools/containers/compose/test_folder.h"
#include "tools/resolve/user_command.h"
#include "tools/workflow/saved_test.h"

namespace gyre {
namespace {

namespace fs = std::filesystem;

constexpr size_t kMaxFollowedFiles = 3;  // of one directory

std::string ParentOf(const std::string& path) { return fs::path(path).parent_path(); }

std::vector<NamedTest> TestsIn(const std::string& bytes) {
  return ParseTestFile(DecodeText(bytes).value_or("")).value_or(std::vector<NamedTest>());
}

// The conventions of test runners.
bool IsTestCase(const std::string& path) {
  const std::string name = fs::path(path).filename();
  const auto has = [&](const char* part) { return absl::StrContains(name, part); };
  return name.starts_with("test_") || name.starts_with("test-") || name.starts_with("test.") ||
         name.starts_with("tests.") || has("_test.") || has("-test.") || has(".test.") || has(".spec.") ||
         has("_spec.") || has("Test.") || has("Tests.");
}

bool IsInTestDirectory(const std::string& path) {
  return std::ranges::any_of(fs::path(path).parent_path(), [](const fs::path& part) {
    return part == "test" || part == "tests" || part == "__tests__" || part == "spec" || part == "testdata";
  });
}

// The part of a runner's name for a test that its source has too: "test_put" of "tests/test_kv.py::Kv::test_put[1]",
// "TestPut" of "TestPut/empty", and "puts a key" of "kv > puts a key".
std::string NameInSourceOf(const std::string& test) {
  const std::string plain = test.substr(0, test.find('['));
  const Words words = absl::StrSplit(plain, absl::ByAnyChar("/:.#() "), absl::SkipEmpty());
  const auto is_function = [](const std::string& word) {
    return absl::StartsWithIgnoreCase(word, "test") && word.size() > std::string_view("tests").size();
  };
  const auto found = std::find_if(words.rbegin(), words.rend(), is_function);
  if (found != words.rend()) return *found;
  if (const size_t last = plain.rfind(" > "); last != std::string::npos) return plain.substr(last + 3);
  return absl::StrContains(plain, ' ') || words.empty() ? plain : words.back();
}

// Newest first. After many edits, only the single commits between HEAD and `source` show a rename.
Words EarlierNamesOf(const Git& git, const std::string& source, const std::string& path) {
  const Words fields = git.Fields(
      {"log", "--follow", "--no-show-signature", "--format=", "--name-status", "-z", "HEAD.." + source, "--", path});
  Words names;
  // A status letter, then the old path of a rename or a copy, then the path.
  for (size_t i = 0; i + 1 < fields.size() && fields[i][0] != 'C'; i += fields[i][0] == 'R' ? 3 : 2) {
    if (fields[i][0] == 'R') names.push_back(fields[i + 1]);
  }
  return names;
}

}  // namespace

TestFiles::TestFiles(const Git& git, std::string source, std::string root, const Recorded& recorded,
                     const ChosenTest& chosen)
    : root_(std::move(root)), source_(std::move(source)), test_(recorded.record.config.found_by.test) {
  const Words paths = git.Fields({"ls-tree", "-r", "-t", "-z", "--name-only", source_});
  in_source_.insert(paths.begin(), paths.end());
  const RunConfig& config = recorded.record.config;
  for (const auto& [path, hash] : recorded.record.manifest) used_.insert(InCheckout(root_, path));
  for (const Program* program : ProgramsOf(config)) used_.insert(InCheckout(root_, program->bin));
  AddDefinition(git, config, chosen.prepare);
  for (const NodeConfig& node : config.nodes) AddProgramsOf(config, node);
  if (config.properties.has_value()) {
    const auto& [program, directory] = *config.properties;
    for (const std::string& path : PathsNamedIn(directory, Concat(program.bin, " ", absl::StrJoin(program.args, " "))))
      Add(path, Role::kTest);
  }
  // A seed file can be older than a rename.
  for (const std::string& path : named_) {
    if (Has(path)) Add(LaterNamesOf(git, path).back(), roles_.at(path));
  }
  if (recorded.failure.has_value()) AddFailedTest(git, recorded.failure->identity);
  AddHelpers(git, recorded.record);
  for (const std::string& path : servers_) {
    if (!IsTestCase(path)) roles_.erase(path);
  }
  for (const std::string& path : chosen.files) {
    for (const std::string& each : in_source_) {
      if (IsAtOrBelow(each, InCheckout(root_, path))) Add(each, Role::kChosen);
    }
  }
}

Words TestFiles::AddChangedTests(const std::vector<FileChange>& changes, const CommitResult& bad) {
  const auto looks_like_test = [&](const FileChange& change) {
    return (IsTestCase(change.path) || IsInTestDirectory(change.path)) && !servers_.contains(change.path);
  };
  const bool has_only_tests = std::ranges::all_of(changes, looks_like_test);
  Words added;
  for (const FileChange& change : changes) {
    const bool is_used =
        std::ranges::count(bad.read, change.path) > 0 ||
        std::ranges::count(bad.lines, fs::path(change.path).filename().string(), &SourceLine::file) > 0;
    if (Has(change.path) || !looks_like_test(change) || !(is_used || has_only_tests)) continue;
    Add(change.path, Role::kTest);
    added.push_back(change.path);
  }
  return added;
}

std::string TestFiles::InCheckout(const std::string& directory, const std::string& path) const {
  std::string absolute = (fs::path(directory) / path).lexically_normal();
  if (absolute.ends_with('/')) absolute.pop_back();
  return absolute.starts_with(root_ + "/") ? absolute.substr(root_.size() + 1) : "";
}

Words TestFiles::PathsNamedIn(const std::string& directory, const std::string& text) {
  Words words = absl::StrSplit(text, absl::ByAnyChar(" \t\r\n\"'=,:;&|()[]<>"), absl::SkipEmpty());
  words.push_back(text);  // a path may have spaces
  Words paths;
  for (const std::string& word : words) {
    const std::string path = InCheckout(directory, word);
    if (path.empty() || !(in_source_.contains(path) || used_.contains(path))) continue;
    named_.insert(path);
    paths.push_back(path);
  }
  return paths;
}

void TestFiles::Add(const std::string& path, Role role) {
  const auto next = in_source_.lower_bound(path + "/");
  if (path.empty() || (next != in_source_.end() && next->starts_with(path + "/"))) return;
  Role& known = roles_.try_emplace(path, role).first->second;
  known = std::max(known, role);
}

// gyre.toml, and the files that it or the command line names.
void TestFiles::AddDefinition(const Git& git, const RunConfig& config, const std::string& prepare) {
  const std::string directory = CommandDirectoryOf(config);
  PathsNamedIn(directory, directory);
  definitions_ = InCheckout(directory, kTestFile);
  Add(definitions_, test_.empty() ? Role::kInput : Role::kTest);
  Words typed = config.found_by.words;
  for (const NamedTest& test :
       TestsIn(git.Run({"cat-file", "blob", Concat(source_, ":", definitions_)}).value_or(""))) {
    for (const TestSetting& setting : test.name == test_ ? test.settings : std::vector<TestSetting>()) {
      for (const std::string& value : setting.values) typed.insert(typed.end(), {"--" + setting.key, value});
    }
  }
  for (size_t i = 0; i < typed.size(); ++i) {
    const bool is_of_faults = typed[i].starts_with("--faults=") || (i > 0 && typed[i - 1] == "--faults");
    for (const std::string& path : PathsNamedIn(directory, typed[i])) Add(is_of_faults ? path : "", Role::kInput);
  }
  for (const std::string& command : {prepare, config.found_by.prepare, PrepareCommandOf(config)}) {
    PathsNamedIn(directory, command);
    Add(InCheckout(directory, command.substr(0, command.find(' '))), Role::kInput);
  }
  for (const std::string& path : config.input_files) {
    PathsNamedIn(directory, path);
    Add(InCheckout(directory, path), Role::kInput);
  }
}

void TestFiles::AddProgramsOf(const RunConfig& config, const NodeConfig& node) {
  if (node.container.has_value()) {
    for (const Mount& mount : node.container->mounts) {
      if (mount.kind != Mount::Kind::kFiles) continue;
      const std::string path = InCheckout(root_, mount.source);
      PathsNamedIn(root_, mount.source);
      if (node.traits.runs_test) Add(path, Role::kTest);
      if (!IsAtOrBelow(mount.target, compose::kTestFolder) || path.empty()) continue;
      for (const std::string& each : in_source_) {
        if (IsAtOrBelow(each, path)) Add(each, Role::kTest);
      }
    }
    return;
  }
  const std::string directory = node.workspace.has_value() ? node.workspace->directory : CommandDirectoryOf(config);
  const Program& program = ProgramOf(config, node);
  Words texts = program.args;
  texts.push_back(program.bin);
  if (node.service.has_value() && node.service->setup.has_value()) {
    texts.insert(texts.end(), node.service->setup->args.begin(), node.service->setup->args.end());
    texts.push_back(node.service->setup->bin);
  }
  for (const std::string& text : texts) {
    for (const std::string& path : PathsNamedIn(directory, text)) {
      // The command of `gyre run` may be the system itself.
      const bool is_test = !node.traits.is_standalone || IsTestCase(path) || IsInTestDirectory(path);
      if (node.traits.is_server) {
        servers_.insert(path);
      } else {
        Add(path, is_test ? Role::kTest : Role::kInput);
      }
    }
  }
}

// A compiled test is not among the files that the run read.
void TestFiles::AddFailedTest(const Git& git, const Failure& failure) {
  constexpr size_t kMaxFiles = 3;  // more files have the name only by accident
  test_name_ = NameInSourceOf(failure.test);
  if (test_name_.empty()) return;
  const std::string found = git.Run({"grep", "-lIwzF", "-e", test_name_, source_}).value_or("");
  Words paths;
  for (const absl::string_view each : absl::StrSplit(found, '\0', absl::SkipEmpty())) {
    const std::string path(each.substr(source_.size() + 1));  // after "HASH:"
    if (IsTestCase(path) || IsInTestDirectory(path)) paths.push_back(path);
  }
  const auto is_named = [&](const std::string& path) { return Has(path) || absl::StrContains(failure.test, path); };
  if (std::ranges::any_of(paths, is_named)) std::erase_if(paths, std::not_fn(is_named));
  if (paths.size() > kMaxFiles) return;
  for (const std::string& path : paths) Add(path, Role::kTest);
}

void TestFiles::AddHelpers(const Git& git, const RunRecord& record) {
  const bool is_standalone = HasNode(record.config, &NodeTraits::is_standalone);
  std::set<std::string> companions;
  bool has_test = false;
  for (const auto& [path, role] : roles_) {
    if (role != Role::kTest || path == definitions_) continue;
    has_test = true;
    // A unit test comes with the code that it tests.
    if (is_standalone || !in_source_.contains(path)) continue;
    const std::string added =
        git.Line({"log", "-1", "--no-show-signature", "--format=%H", "--diff-filter=A", source_, "--", path});
    if (git.CommitOf(added + "^").empty()) continue;
    for (const FileChange& change : git.Changes(added + "^", added)) {
      if (change.old_path.empty() && change.path.starts_with(ParentOf(path))) companions.insert(change.path);
    }
  }
  for (const auto& [absolute, hash] : record.manifest) {
    const std::string path = InCheckout(root_, absolute);
    if (!has_test || IsTestCase(path)) continue;
    const auto is_next_to = [&](const std::string& server) {
      return IsInTestDirectory(server) && IsAtOrBelow(path, ParentOf(server));
    };
    const bool is_helper = IsInTestDirectory(path) || fs::path(path).filename() == "conftest.py";
    if (is_helper && std::ranges::none_of(servers_, is_next_to)) Add(path, Role::kHelper);
    if (companions.contains(path)) Add(path, Role::kCompanion);
  }
}

Words TestFiles::LaterNamesOf(const Git& git, const std::string& path) const {
  Words names = {path};
  while (!in_source_.contains(names.back())) {
    const std::string last = git.Line({"rev-list", "-1", source_, "--", names.back()});
    if (git.CommitOf(last + "^").empty()) break;
    const std::vector<FileChange> changes = git.Changes(last + "^", last);
    const auto rename = std::ranges::find(changes, names.back(), &FileChange::old_path);
    if (rename == changes.end() || std::ranges::count(names, rename->path) > 0) break;
    names.push_back(rename->path);
  }
  return names;
}

std::string TestFiles::OldNameOf(const Git& git, const std::string& path,
                                 const std::vector<FileChange>& changes) const {
  const auto exists = [&](const std::string& name) {
    return !name.empty() && Exists(Concat(git.directory(), "/", name));
  };
  const Words names = LaterNamesOf(git, path);
  if (const auto found = std::ranges::find_if(names, exists); found != names.end()) return *found;
  const std::string& name = names.back();
  if (!in_source_.contains(name)) return "";
  // A directory has moved along with its files. Following a file costs a walk through the history.
  size_t follows_left = kMaxFollowedFiles;
  for (const FileChange& change : changes) {
    if (!IsAtOrBelow(change.path, name)) continue;
    const bool follows = change.old_path.empty() && follows_left > 0;
    follows_left -= follows ? 1 : 0;
    const std::string rest = change.path.substr(name.size());
    for (const std::string& old : follows ? EarlierNamesOf(git, source_, change.path) : Words{change.old_path}) {
      if (exists(old) && old.ends_with(rest)) return old.substr(0, old.size() - rest.size());
    }
  }
  return name != path && Has(name) ? name : "";  // it will be supplied
}

bool TestFiles::LacksTest(const Git& git, const FileChange& change) const {
  const std::string own = ReadFile(Concat(git.directory(), "/", change.old_path)).value_or("");
  if (change.path == definitions_) return std::ranges::count(TestsIn(own), test_, &NamedTest::name) == 0;
  return !absl::StrContains(own, test_name_) &&
         absl::StrContains(git.Run({"cat-file", "blob", Concat(source_, ":", change.path)}).value_or(""), test_name_);
}

TestSupply TestFiles::SupplyFor(const Git& git, TestVersion version) const {
  TestSupply supply = {source_};
  std::vector<FileChange> changes = git.Changes("HEAD", source_);
  for (const std::string& path : named_) {
    if (Exists(Concat(git.directory(), "/", path))) continue;
    if (const std::string old = OldNameOf(git, path, changes); !old.empty()) supply.links.push_back({path, old});
  }
  std::vector<FileChange> helpers;
  bool has_new_test = false;
  for (FileChange& change : changes) {
    if (!Has(change.path)) continue;
    const auto link = std::ranges::find(supply.links, change.path, &FileChange::path);
    if (link != supply.links.end()) change.old_path = link->old_path;
    const Role role = roles_.at(change.path);
    const bool is_missing = change.old_path.empty();
    const bool is_newest = change.path == definitions_ ? version == TestVersion::kNewest : version != TestVersion::kOwn;
    if (role == Role::kHelper || (role == Role::kCompanion && is_missing)) {
      // The new test imports the helper by its new name.
      helpers.push_back({change.path, change.old_path == change.path ? change.path : ""});
    } else if (is_missing || role == Role::kChosen || (role == Role::kTest && (is_newest || LacksTest(git, change)))) {
      supply.files.push_back(change);
      has_new_test = has_new_test || (role >= Role::kTest && change.path != definitions_);
    } else if (role == Role::kTest) {
      supply.own.push_back(change.path);
    }
  }
  for (const FileChange& helper : helpers) {
    if (has_new_test || version != TestVersion::kOwn) {
      supply.files.push_back(helper);
    } else if (!helper.old_path.empty()) {
      supply.own.push_back(helper.path);
    }
  }
  return supply;
}

}  // namespace gyre
