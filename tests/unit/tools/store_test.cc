#include "tools/store/store.h"

#include <doctest/doctest.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <string>

#include "absl/strings/match.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/tools/golden.h"
#include "tools/run/run_files.h"

namespace gyre::store_test {
namespace {

TEST_CASE("a run appears under its name at once, whole, and latest points to it") {
  const TemporaryDirectory directory;
  const std::string store = directory.path() + "/store";
  absl::StatusOr<StoreEntry> entry = StoreEntry::Create(store, "echo");
  REQUIRE(entry.ok());
  REQUIRE(WriteFileAtomically(entry->path() + "/file", "text").ok());
  CHECK(absl::StartsWith(entry->path(), store + "/echo/.partial-"));
  const absl::StatusOr<std::string> path = entry->Commit(42);
  REQUIRE(path.ok());
  CHECK(absl::StartsWith(*path, store + "/echo/2"));
  CHECK(absl::StrContains(*path, "-42-"));
  CHECK(*ReadFile(*path + "/file") == "text");
  CHECK(ListDirectory(store + "/echo")->size() == 1);
  REQUIRE(PointLatest(store, *path).ok());
  CHECK(*ReadFile(store + "/latest/file") == "text");

  // A second run of the same seed in the same second has another name; latest follows only when told.
  absl::StatusOr<StoreEntry> second = StoreEntry::Create(store, "echo");
  REQUIRE(second.ok());
  const absl::StatusOr<std::string> second_path = second->Commit(42);
  REQUIRE(second_path.ok());
  CHECK(*second_path != *path);
  CHECK(Exists(store + "/latest/file"));
  REQUIRE(PointLatest(store, *second_path).ok());
  CHECK_FALSE(Exists(store + "/latest/file"));
}

// Begins a run in a child that is killed, and returns its directory.
std::string LeftOver(const std::string& store) {
  const pid_t child = fork();
  if (child == 0) {
    const absl::StatusOr<StoreEntry> entry = StoreEntry::Create(store, "echo");
    _exit(entry.ok() && WriteFileAtomically(entry->path() + "/file", "text").ok() ? 0 : 1);
  }
  int status = -1;
  REQUIRE(waitpid(child, &status, 0) == child);
  REQUIRE(status == 0);
  const std::vector<std::string> names = *ListDirectory(store + "/echo");
  REQUIRE(names.size() == 1);
  return Concat(store, "/echo/", names[0]);
}

TEST_CASE("what is not committed is gone, also what a killed gyre left") {
  const TemporaryDirectory directory;
  const std::string store = directory.path();
  {
    absl::StatusOr<StoreEntry> entry = StoreEntry::Create(store, "echo");
    REQUIRE(entry.ok());
    REQUIRE(WriteFileAtomically(entry->path() + "/file", "text").ok());
  }
  CHECK(ListDirectory(store + "/echo")->empty());
  const std::string left = LeftOver(store);
  const absl::StatusOr<StoreEntry> entry = StoreEntry::Create(store, "echo");
  CHECK_FALSE(Exists(left));
  CHECK(ListDirectory(store + "/echo")->size() == 1);
}

TEST_CASE("what may be in use is left alone") {
  const TemporaryDirectory directory;
  const std::string store = directory.path();
  // Of another machine, whose locks may not be seen here.
  const std::string elsewhere = LeftOver(store);
  REQUIRE(WriteFileAtomically(elsewhere + "/.owner", "3f1c8a52-0000-4000-8000-000000000000\n").ok());
  // Just begun, or where locks do not work. No process has this id, and that means nothing.
  const std::string unclaimed = store + "/echo/.partial-99999999-abcdef";
  REQUIRE(MakeDirectories(unclaimed).ok());
  absl::StatusOr<StoreEntry> ours = StoreEntry::Create(store, "echo");
  REQUIRE(ours.ok());
  const absl::StatusOr<StoreEntry> other = StoreEntry::Create(store, "echo");
  CHECK(Exists(elsewhere + "/file"));
  CHECK(Exists(unclaimed));
  CHECK(Exists(ours->path()));
  const absl::StatusOr<std::string> path = ours->Commit(1);
  REQUIRE(path.ok());
  CHECK(ListDirectory(*path)->empty());
}

TEST_CASE("a place that cannot be written, in full text") {
  const TemporaryDirectory directory;
  REQUIRE(WriteFileAtomically(directory.path() + "/file", "").ok());
  const absl::StatusOr<StoreEntry> entry = StoreEntry::Create(directory.path() + "/file/store", "echo");
  REQUIRE_FALSE(entry.ok());
  CHECK(std::string(entry.status().message()) == Golden("@run-cannot-stored-cannot", {{"path", directory.path()}}));
}

TEST_CASE("what is streamed while a run goes on") {
  const TemporaryDirectory directory;
  RunFiles files(directory.path(), {"n1", "n2"});
  files.Record({"delay", "00000000000000ff", 5, 7});
  files.Log(1, Instant(5), "one ");
  files.Log(1, Instant(5), std::string(40000, 'x'));
  files.Log(1, Instant(70), " end");
  REQUIRE(files.Close().ok());
  CHECK(ReadFile(directory.path() + "/node-logs/n1.log")->empty());
  CHECK_FALSE(Exists(directory.path() + "/node-logs/n1.times"));
  CHECK(*ReadFile(directory.path() + "/node-logs/n2.times") == "5 0\n5 4\n70 40004\n");
  CHECK(*ReadFile(directory.path() + "/node-logs/n2.log") == Concat("one ", std::string(40000, 'x'), " end"));
  CHECK(std::string(*ReadFile(directory.path() + "/decisions.jsonl")).size() > 10);
  CHECK(Exists(directory.path() + "/journal"));
}

TEST_CASE("a full disk costs the files, not the run") {
  struct stat status;
  if (stat("/dev/full", &status) != 0) {
    MESSAGE("SKIPPED: no /dev/full here");
    return;
  }
  const TemporaryDirectory directory;
  REQUIRE(MakeDirectories(directory.path() + "/node-logs").ok());
  REQUIRE(symlink("/dev/full", (directory.path() + "/node-logs/n1.log").c_str()) == 0);
  RunFiles files(directory.path(), {"n1"});
  files.Log(0, Instant(), "text");
  files.journal().Append({});
  CHECK(std::string(files.Close().message()) ==
        "cannot write " + directory.path() + "/node-logs/n1.log: No space left on device");
}

}  // namespace
}  // namespace gyre::store_test
