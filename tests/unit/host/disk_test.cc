// What a power failure leaves of a node's files: rule by rule, with a program that makes each call
// (tests/programs/guests), and thousands of random histories against an oracle (file_model.h). DISK_HISTORIES in the
// environment: how many.
#include "sim/host/disk/disk.h"

#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/host/host.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/host/file_model.h"
#include "tools/explain/words/findings.h"

namespace gyre::disk_test {
namespace {

std::string Told(const NodeFinding& finding) { return InWords(RunFinding{Instant(), "n1", "", finding.facts}); }

constexpr DiskModel kModels[] = {DiskModel::kExt4, DiskModel::kOrdered, DiskModel::kPosix};

uint64_t Histories(uint64_t otherwise) {
  const char* text = std::getenv("DISK_HISTORIES");
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

// A directory of its own in memory, in which the test stands as long as this lives.
class WorkingDirectory {
 public:
  WorkingDirectory() : before_(std::filesystem::current_path()) {
    char path[] = "/dev/shm/gyre-disk-XXXXXX";
    REQUIRE(mkdtemp(path) != nullptr);
    path_ = path;
    std::filesystem::current_path(path_);
  }
  ~WorkingDirectory() {
    std::filesystem::current_path(before_);
    std::filesystem::remove_all(path_);
  }

 private:
  const std::filesystem::path before_;
  std::string path_;
};

// Operations that make sense after those before them.
class OpGenerator {
 public:
  // `fails`: so do some syncs.
  OpGenerator(uint64_t seed, DiskModel model, bool fails = false)
      : draw_(seed, "file-ops", 0), model_(model), fails_(fails) {}

  std::string Next(const FileModel& files) {
    for (;;) {
      const std::string op = Try(files);
      if (!op.empty()) return op;
    }
  }

 private:
  // A path whose directory exists.
  std::string Path(const FileModel& files) {
    constexpr const char* kPaths[] = {"a", "b", "c", "d/a", "d/b", "e/a"};
    for (;;) {
      const std::string path = kPaths[draw_.Below(std::size(kPaths))];
      const std::string directory = path.substr(0, path.find('/'));
      if (directory == path || files.Exists(directory)) return path;
    }
  }

  std::string Try(const FileModel& files) {
    const std::string file = Path(files), other = Path(files);
    const bool exists = files.Exists(file), other_exists = files.Exists(other);
    const uint64_t offset = draw_.Below(4) == 0 ? 0 : draw_.Below(15'000);
    const uint64_t size = 1 + draw_.Below(draw_.Below(30) == 0 ? 80'000 : 9'000);
    const char fill = static_cast<char>('a' + draw_.Below(26));
    const std::string range = absl::StrCat(" ", offset, " ", size, " ", std::string(1, fill));
    const std::string directory = draw_.Below(2) == 0 ? "d" : "e";
    const bool made = files.Exists(directory);
    switch (draw_.Below(25)) {
      case 0:
        return made ? "" : "mkdir " + directory;
      case 1:
        return made && !files.Exists(directory + "/a") && !files.Exists(directory + "/b") ? "rmdir " + directory : "";
      case 2:
      case 3:
        return exists ? "remove " + file : "";
      case 4:
      case 5:
      case 6:
        return exists && file != other ? absl::StrCat("rename ", file, " ", other) : "";
      case 7:
        return exists && other_exists && file != other ? absl::StrCat("exchange ", file, " ", other) : "";
      case 8:
        return exists && !other_exists ? absl::StrCat("link ", file, " ", other) : "";
      case 9:
        return exists ? "empty " + file : "";
      case 10:
      case 11:
        return exists ? absl::StrCat("truncate ", file, " ", offset) : "";
      case 12:
        return exists ? absl::StrCat("fsync ", file) : "";
      case 13:
        return exists ? absl::StrCat("fdatasync ", file) : "";
      case 14:
        return made ? "fsync " + directory : "fsync .";
      case 15:
        return draw_.Below(8) == 0 ? "sync" : absl::StrCat("sleep ", 1 << draw_.Below(15));
      case 16: {
        // In files that are mapped it is not known when pages were written, so that no moment can be found again.
        const uint64_t most = exists ? files.SizeOf(file) : 0;
        if (most == 0 || model_ == DiskModel::kOrdered) return "";
        const uint64_t at = draw_.Below(most);
        return absl::StrCat("map ", file, " ", at, " ", 1 + draw_.Below(most - at), " ", std::string(1, fill));
      }
      case 17:
        return exists ? absl::StrCat("append ", file, range) : "";
      case 18:
        return exists && fails_ ? "fail " + file : "";
      default:
        return exists ? absl::StrCat("write ", file, range) : "create " + file;
    }
  }

  Draw draw_;
  const DiskModel model_;
  const bool fails_;
};

std::pair<std::string, std::string> Parts(const std::string& path) {
  const size_t slash = path.find('/');
  if (slash == std::string::npos) return {".", path};
  return {path.substr(0, slash), path.substr(slash + 1)};
}

ScopedFd Open(const std::string& path) { return ScopedFd(open(path.c_str(), O_RDONLY | O_CLOEXEC)); }

struct stat StatusOf(const std::string& path) {
  struct stat status {};
  REQUIRE(stat(path.c_str(), &status) == 0);
  return status;
}

// No file is open between two operations, and during a sync only its own.
void CloseEmptied(ChangeLog& log, uint64_t synced_inode = 0) {
  for (const FilePtr& file : log.EmptiedFiles()) {
    if (file->status.st_ino != synced_inode) log.Close(file);
  }
}

// Makes the operation here, and has the log know of it as sim/host/calls/disk.cc does.
void DoLogged(const FileOp& op, const FileModel& files, int64_t now, ChangeLog& log) {
  const auto [directory, name] = Parts(op.file);
  const auto [other_directory, other_name] = Parts(op.other);
  std::optional<NameChange> change;
  if (op.what == "create" || op.what == "mkdir") {
    change = log.Make(Open(directory).get(), name);
  } else if (op.what == "link") {
    change = log.Make(Open(other_directory).get(), other_name);
  } else if (op.what == "remove" || op.what == "rmdir") {
    change = log.Remove(Open(directory).get(), name);
  } else if (op.what == "rename" || op.what == "exchange") {
    change = log.Rename(Open(directory).get(), name, Open(other_directory).get(), other_name, op.what == "exchange");
  } else if (op.what == "write") {
    log.Write(Open(op.file).get(), StatusOf(op.file), op.offset, op.size, now);
  } else if (op.what == "append") {
    log.Write(Open(op.file).get(), StatusOf(op.file), files.SizeOf(op.file), op.size, now);
  } else if (op.what == "truncate" || op.what == "empty") {
    log.Resize(Open(op.file).get(), op.size, now);
  } else if (op.what == "map") {
    log.Map(Open(op.file).get(), now);
  } else if (op.what == "fail") {
    log.FailSync(Open(op.file).get());
  } else if (op.what == "fsync" || op.what == "fdatasync") {
    CloseEmptied(log, StatusOf(op.file).st_ino);
    log.Sync(StatusOf(op.file), 0, UINT64_MAX, op.what == "fdatasync", now);
  } else if (op.what == "sync") {
    CloseEmptied(log);
    log.SyncAll();
  }
  if (op.what != "sync" && op.what != "sleep" && op.what != "fail") RunFileOp(op);
  if (change.has_value()) log.Add(*std::move(change), now);
}

uint64_t InodeOf(const std::string& path) {
  struct stat status {};
  return lstat(path.c_str(), &status) == 0 ? status.st_ino : 0;
}

void ForgetMappings() {
  for (const auto& [path, mapping] : FileMappings()) munmap(mapping.first, mapping.second);
  FileMappings().clear();
}

// Changes files at random, cuts the power, compares, and goes on with what is left. Returns what went wrong.
std::string RunHistory(uint64_t seed) {
  constexpr int kFailures = 2;
  const DiskModel model = kModels[seed % std::size(kModels)];
  const WorkingDirectory directory;
  FileModel files(model);
  ChangeLog log(model);
  OpGenerator generator(seed, model, model == DiskModel::kExt4);
  Draw lengths(seed, "lengths", 0);
  std::string story;
  int64_t now = 0;
  for (uint64_t failure = 0; failure < kFailures; ++failure) {
    std::map<uint64_t, uint64_t> numbers = {{InodeOf("."), 0}};  // the model's, by inode
    for (const char* path : {"a", "b", "c", "d", "e", "d/a", "d/b", "e/a"}) {
      if (const uint64_t inode = InodeOf(path); inode != 0) numbers[inode] = files.NumberOf(path);
    }
    for (uint64_t left = lengths.Below(50); left > 0; --left) {
      const std::string text = generator.Next(files);
      story += text + "\n";
      const FileOp op = ParseFileOp(text);
      if (op.what == "sleep") now += static_cast<int64_t>(op.size) * 1'000'000;
      DoLogged(op, files, now, log);
      files.Do(op, now);
      if (op.what == "create" || op.what == "mkdir") numbers[InodeOf(op.file)] = files.NumberOf(op.file);
    }
    if (ListFiles(".") != files.List()) return story + "the model is wrong\n";
    ForgetMappings();
    // Both ask the same questions, in whatever order.
    const auto decide = [&](const std::string& what, uint64_t file, uint64_t most) -> uint64_t {
      if (most == 0) return 0;
      Draw draw(seed, what, Key("loss").Add(failure).Add(file).hash());
      const uint64_t extreme = draw.Below(4);
      return extreme < 2 ? extreme * most : draw.Below(most + 1);
    };
    std::map<uint64_t, uint64_t> of_log;  // the model's numbers, by those of the log
    for (const FilePtr& file : log.Files()) of_log[file->number] = numbers.at(file->status.st_ino);
    CloseEmptied(log);
    const PowerLoss loss = CutPower(log, now, [&](std::string_view what, uint64_t file, uint64_t most) {
      return static_cast<int64_t>(decide(std::string(what), file == 0 ? 0 : of_log.at(file), most));
    });
    files.CutPower(now, decide, ".");
    story += "power failure\n";
    for (const Json& lost : loss.lost) story += "  " + lost.Dump() + "\n";
    const std::string found = ListFiles("."), expected = files.List();
    if (found != expected) return absl::StrCat(story, "found    ", found, "\nexpected ", expected, "\n");
  }
  return "";
}

TEST_CASE("after a power failure files are as the model of the disk has them" * doctest::test_suite("long")) {
  const uint64_t histories = Histories(1500);
  int wrong = 0;
  for (uint64_t seed = 0; seed < histories && wrong < 3; ++seed) {
    const std::string story = RunHistory(seed);
    wrong += story.empty() ? 0 : 1;
    CHECK_MESSAGE(story.empty(), absl::StrCat("history ", seed, ":\n", story));
  }
}

// What two incarnations of tests/programs/guests/file_changes.cc found, the second after a power failure that takes as
// much as it may, but no more than `most` of anything; and what was said of it.
struct Found {
  std::string before;
  std::string after;
  std::string findings;
  std::string call_digest;
};

Found CutPowerOf(const std::vector<std::string>& ops, DiskModel model, int64_t most, bool differ = false,
                 uint64_t crash_at = 0) {
  HostConfig config;
  Program program;
  config.seed = 7;
  program.bin = absl::StrCat(std::getenv("GUESTS"), "/file_changes");
  program.args = ops;
  program.env = {{"PATH", "/usr/bin:/bin"}, {"TZ", "UTC"}};
  config.differ = differ;
  config.disk_use.changes = true;
  config.disk_model = model;
  config.decide_loss = [&](std::string_view, uint64_t, Instant, int64_t, absl::FunctionRef<int64_t(Draw&)>) {
    return most;
  };
  const auto host = Host::Create(config);
  REQUIRE_MESSAGE(host.ok(), host.status());
  const std::unique_ptr<Node> node = (*host)->MakeNode({.name = "n1", .program = program}, 0).value();
  REQUIRE(node->Start(LocalInstant(0), 0, Files::kEmpty).ok());
  if (crash_at > 0) node->machine()->CrashAt({.loses_power = true, .changes = crash_at});
  LocalInstant now(0);
  Found found;
  const auto step = [&] {
    StepResult result = node->Step(now, {}, LocalInstant::Max());
    while (!result.death.has_value() && result.wake_at != LocalInstant::Max()) {
      now = result.wake_at;
      StepResult more = node->Step(now, {}, LocalInstant::Max());
      more.lines.insert(more.lines.begin(), result.lines.begin(), result.lines.end());
      more.findings.insert(more.findings.begin(), result.findings.begin(), result.findings.end());
      more.log = result.log + more.log;
      result = std::move(more);
    }
    CHECK(result.log == "");
    for (const NodeFinding& finding : result.findings) found.findings += Told(finding) + "\n";
    return result.lines;
  };
  found.before = step().back();
  if (crash_at == 0) {
    node->machine()->CutPower();
    for (const NodeFinding& finding : node->Kill(now).findings) found.findings += Told(finding) + "\n";
  }
  now = now + Seconds(2);
  REQUIRE(node->Start(now, 1, Files::kKept).ok());
  found.after = step().front();
  node->Kill(now);
  found.call_digest = (*host)->Report(0).call_digest.Hex();
  return found;
}

TEST_CASE("the next write to a block takes along what a failed sync has left there") {
  const std::vector<std::string> ops = {"create a",  "append a 0 3000 x", "fsync a", "append a 0 9000 y",
                                        "fail a",    "append a 0 100 z",  "fsync a"};
  // Blocks that got no place by the failed sync may stay zeros, whatever is written to them.
  const std::pair<int64_t, const char*> kAfter[] = {{0, "a=3000x5192.3808y100z"}, {1, "a=3000x9100."}};
  for (const auto& [dead, after] : kAfter) {
    const WorkingDirectory directory;
    FileModel files(DiskModel::kExt4);
    ChangeLog log(DiskModel::kExt4);
    for (const std::string& text : ops) {
      DoLogged(ParseFileOp(text), files, 0, log);
      files.Do(ParseFileOp(text), 0);
    }
    CutPower(log, 0, [dead = dead](std::string_view what, uint64_t, uint64_t) { return what == "dead" ? dead : 0; });
    CHECK(ListFiles(".") == after);
  }
}

struct Rule {
  const char* rule;
  DiskModel model;
  int64_t most;
  std::vector<std::string> ops;
  const char* after;
  const char* words;  // of the finding
};

constexpr int64_t kAll = INT64_MAX;

const Rule kRules[] = {
    {"nothing is lost when nothing is chosen", DiskModel::kPosix, 0, {"create a", "write a 0 3 x"}, "a=3x", ""},
    {"what was synced stays, and an fsync commits earlier names", DiskModel::kExt4, kAll,
     {"create a", "create b", "write b 0 3 x", "fsync b", "write b 3 2 y"}, "a= b=3x", "@lost-only-unsynced-write"},
    {"an fsync of a file commits no names where they need their directory's", DiskModel::kPosix, kAll,
     {"create a", "write a 0 3 x", "fsync a"}, "", "@lost-creation"},
    {"the directory's fsync does", DiskModel::kPosix, kAll,
     {"create a", "write a 0 3 x", "fsync a", "fsync ."}, "a=3x", ""},
    {"an fdatasync commits names only if the size has changed", DiskModel::kExt4, kAll,
     {"create a", "write a 0 9 x", "fsync a", "create b", "write a 0 3 y", "fdatasync a"}, "a=3y6x",
     "@lost-creation-2"},
    {"a file loses its newest writes", DiskModel::kExt4, 2,
     {"create a", "fsync a", "append a 0 4 w", "append a 0 3 x", "append a 0 2 y", "append a 0 1 z"}, "a=4w3x",
     "@lost-last-writes-byte"},
    {"a new name without its data is an empty file", DiskModel::kExt4, 1,
     {"create a", "write a 0 3 x", "create b"}, "a=", "@lost-creation-only-unsynced"},
    {"a rename over a file takes its data along", DiskModel::kExt4, 1,
     {"create a", "write a 0 3 x", "fsync a", "create b", "write b 0 2 y", "rename b a", "create c"}, "a=2y",
     "@lost-creation-3"},
    {"and without it the old file is there", DiskModel::kExt4, 1,
     {"create a", "write a 0 3 x", "fsync a", "create b", "write b 0 2 y", "fsync b", "rename b a"}, "a=3x b=2y",
     "@lost-renaming"},
    {"where nothing ties them together the new name may lead to no data", DiskModel::kPosix, kAll,
     {"create a", "write a 0 3 x", "fsync a", "create b", "write b 0 2 y", "rename b a", "fsync ."}, "a=",
     "@lost-only-unsynced-write-2"},
    {"but not what was written to a block that had its place", DiskModel::kExt4, kAll,
     {"create a", "write a 0 3 x", "fsync a", "create b", "write b 0 2 y", "fsync b", "append b 0 1 z", "rename b a",
      "sleep 6000"}, "a=2y1.", "@lost-only-unsynced-write-3"},
    {"an append has its size before its data", DiskModel::kExt4, kAll,
     {"create a", "write a 0 3 x", "fsync a", "append a 0 2 y", "sleep 6000"}, "a=3x2.", "@lost-only-unsynced-write-4"},
    {"but where it fills new blocks", DiskModel::kExt4, kAll,
     {"create a", "write a 0 4096 x", "fsync a", "append a 0 2 y", "sleep 6000"}, "a=4096x",
     "@lost-only-unsynced-write-5"},
    {"no part of a long append comes back once the file was cut", DiskModel::kExt4, 1,
     {"create a", "fsync a", "append a 0 80000 x", "truncate a 0", "sleep 6000"}, "a=", ""},
    {"blocks are written in any order", DiskModel::kExt4, kAll,
     {"create a", "write a 0 8192 x", "fsync a", "write a 4096 3 y", "write a 0 3 z"}, "a=3z8189x",
     "@lost-unsynced-writes-byte"},
    {"a file that is written anew and closed is the old one or the new one", DiskModel::kExt4, kAll,
     {"create a", "write a 0 3 x", "fsync a", "empty a", "write a 0 2 y"}, "a=3x", "@lost-unsynced-writes-byte-2"},
    {"and the new one after 5 s", DiskModel::kExt4, kAll,
     {"create a", "write a 0 3 x", "fsync a", "empty a", "write a 0 2 y", "sleep 6000"}, "a=2y", ""},
    {"all is as at one moment", DiskModel::kOrdered, 2,
     {"create a", "write a 0 3 x", "create b", "write b 0 2 y", "write a 1 1 z"}, "a=3x b=",
     "@lost-last-only-unsynced-write"},
    {"names are safe after 5 s, and data after 35", DiskModel::kExt4, kAll,
     {"create a", "write a 0 3 x", "sleep 6000", "create b"}, "a=", "@lost-creation-only-unsynced-2"},
    {"data after 35 s", DiskModel::kExt4, kAll, {"create a", "write a 0 3 x", "sleep 35000", "create b"}, "a=3x",
     "@lost-creation-4"},
    {"O_DSYNC and RWF_DSYNC are durable at the return", DiskModel::kExt4, kAll,
     {"create a", "dsync a 0 3 x", "rwf-dsync a 3 2 y", "write a 0 1 z"}, "a=3x2y", "@lost-only-unsynced-write-6"},
    {"each way to write counts", DiskModel::kExt4, kAll,
     {"create a", "fsync a", "writev a 0 3 x", "pwritev a 3 3 y", "splice a 2 s", "create b", "fsync b", "copy a b",
      "sendfile a b"}, "a= b=", "@lost-unsynced-unsynced-writes"},
    {"and each way to set a size", DiskModel::kExt4, kAll,
     {"create a", "write a 0 9 x", "fsync a", "truncate a 8", "truncate-path a 7", "allocate a 12", "punch a 0 2",
      "empty a"}, "a=9x", "@lost-unsynced-writes-byte-3"},
    {"mapped files lose pages that were not synced", DiskModel::kExt4, kAll,
     {"create a", "write a 0 9 x", "fsync a", "map a 0 2 y", "msync a", "map a 2 2 z"}, "a=2y7x",
     "@lost-only-unsynced-write-7"},
    {"what was removed is there again, with its links", DiskModel::kExt4, kAll,
     {"mkdir d", "create d/a", "write d/a 0 3 x", "link d/a b", "symlink b c", "sync", "remove b", "remove d/a",
      "rmdir d", "remove c"}, "b=3x c->b d/ d/a=3x", "@lost-removal-removal-removal"},
    {"an exchange and an unnamed file that got a name", DiskModel::kExt4, kAll,
     {"create a", "write a 0 3 x", "create b", "sync", "exchange a b", "unnamed c 3 u"}, "a=3x b=",
     "@lost-creation-exchange"},
    {"what was submitted by io_submit is lost as other writes are", DiskModel::kExt4, kAll,
     {"create a", "submit a 0 3 x", "submit-fsync a", "submit a 3 2 y"}, "a=3x", "@lost-only-unsynced-write-8"},
    {"and durable where it asks for that", DiskModel::kExt4, kAll,
     {"create a", "fsync a", "submit-dsync a 0 3 x", "submit a 0 1 y"}, "a=3x", "@lost-only-unsynced-write-9"},
    {"syncfs is for all", DiskModel::kPosix, kAll, {"create a", "write a 0 3 x", "syncfs a"}, "a=3x", ""},
};

TEST_CASE("each call changes files as the kernel does, and loses what was not synced") {
  for (const Rule& rule : kRules) {
    CAPTURE(std::string(rule.rule));
    const Found found = CutPowerOf(rule.ops, rule.model, rule.most);
    CHECK(found.after == rule.after);
    CHECK(found.findings == Golden(rule.words));
    const Found again = CutPowerOf(rule.ops, rule.model, rule.most, true);
    CHECK(again.after == found.after);
    CHECK(again.call_digest == found.call_digest);
  }
}

TEST_CASE("random operations of a program under the host") {
  const uint64_t histories = Histories(1500) / 50;
  for (uint64_t seed = 0; seed < histories; ++seed) {
    const DiskModel model = kModels[seed % std::size(kModels)];
    FileModel files(model);
    OpGenerator generator(seed, model);
    std::vector<std::string> ops;
    int64_t now = 0;
    while (ops.size() < 40) {
      const std::string text = generator.Next(files);
      const FileOp op = ParseFileOp(text);
      if (op.what == "map") continue;
      if (op.what == "sleep") now += static_cast<int64_t>(op.size) * 1'000'000;
      files.Do(op, now);
      ops.push_back(text);
    }
    const uint64_t most = seed % 5 == 4 ? UINT64_MAX : seed % 5;
    const Found found = CutPowerOf(ops, model, static_cast<int64_t>(std::min<uint64_t>(most, INT64_MAX)));
    CAPTURE(seed);
    INFO(absl::StrJoin(ops, "; "));
    CHECK(found.before == files.List());
    files.CutPower(now, [&](const std::string&, uint64_t, uint64_t all) { return std::min(most, all); }, ".");
    CHECK(found.after == files.List());
  }
}

// What tests/programs/guests/disk_faults.cc says of its second round, with that fault of the disk, and of its third;
// then the power fails, and takes no more than it must: what the next incarnation finds.
std::vector<std::string> LivesWith(DiskFault fault) {
  HostConfig config;
  Program program;
  program.bin = absl::StrCat(std::getenv("GUESTS"), "/disk_faults");
  program.env = {{"PATH", "/usr/bin:/bin"}, {"TZ", "UTC"}};
  config.disk_use = {.changes = true, .reads = true};
  const auto host = Host::Create(config);
  REQUIRE_MESSAGE(host.ok(), host.status());
  const std::unique_ptr<Node> node = (*host)->MakeNode({.name = "n1", .program = program}, 0).value();
  REQUIRE(node->Start(LocalInstant(0), 0, Files::kEmpty).ok());
  std::vector<std::string> lines;
  const auto run_until = [&](LocalInstant from, LocalInstant until) {
    for (LocalInstant now = from; now < until;) {
      StepResult result = node->Step(now, {}, until);
      for (std::string& line : result.lines) lines.push_back(std::move(line));
      for (const NodeFinding& finding : result.findings) lines.push_back(Told(finding));
      now = std::max(result.wake_at, result.output_at);
    }
  };
  const LocalInstant begin = LocalInstant(0) + Milliseconds(1500);
  run_until(LocalInstant(0), begin);
  lines.clear();
  for (const NodeFinding& finding : node->machine()->SetDiskFault(fault, 42)) lines.push_back(Told(finding));
  run_until(begin, begin + Seconds(1));
  node->machine()->SetDiskFault(DiskFault::kNone, 0);
  const LocalInstant end = begin + Seconds(2);
  run_until(begin + Seconds(1), end);
  node->machine()->CutPower();
  for (const NodeFinding& finding : node->Kill(end).findings) lines.push_back(Told(finding));
  REQUIRE(node->Start(end, 1, Files::kKept).ok());
  lines.push_back(node->Step(end, {}, LocalInstant::Max()).lines.front());
  return lines;
}

TEST_CASE("a bad disk fails, stalls or forgets, and is good again afterwards") {
  using Lines = std::vector<std::string>;
  const std::string good = "append ok, sync ok ok after 0 ms, read ok ok";
  CHECK(LivesWith(DiskFault::kNone) == Lines{good, good, "found 3 bytes"});
  // The next write to the block takes the byte of the failed sync along.
  CHECK(absl::StrJoin(LivesWith(DiskFault::kFsyncError), "\n") == Golden("@disk-fsync-error", {{"good", good}}));
  CHECK(LivesWith(DiskFault::kFull) == Lines{good, good, "found 3 bytes"});  // the last block has room
  CHECK(absl::StrJoin(LivesWith(DiskFault::kReadError), "\n") == Golden("@disk-read-error", {{"good", good}}));
  CHECK(LivesWith(DiskFault::kSlow) ==
        Lines{"append ok, sync ok ok after 400 ms, read ok ok", good, "found 3 bytes"});
  CHECK(absl::StrJoin(LivesWith(DiskFault::kFlippedBit), "\n") == Golden("@disk-flipped-bit", {{"good", good}}));
}

TEST_CASE("a node ends before the n-th change or sync of a file") {
  const std::vector<std::string> ops = {"create a", "write a 0 3 x", "fsync a", "write a 3 3 y"};
  const std::pair<uint64_t, const char*> kEnds[] = {{1, ""}, {2, "a="}, {3, "a=3x"}, {4, "a=3x"}};
  for (const auto& [changes, after] : kEnds) {
    const Found found = CutPowerOf(ops, DiskModel::kExt4, 0, false, changes);
    CHECK(found.after == after);
    CHECK(found.findings == GoldenExcerpt("@node-ended-before-call"));
  }
  CHECK(CutPowerOf(ops, DiskModel::kExt4, kAll, false, 3).after == "");
  CHECK(CutPowerOf(ops, DiskModel::kExt4, kAll, false, 4).after == "a=3x");
}

}  // namespace
}  // namespace gyre::disk_test
