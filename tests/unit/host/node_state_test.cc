// What is known of a node stays bounded, however long it lives.
#include <doctest/doctest.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/host/files/private_files.h"
#include "sim/host/tracee/node_state.h"

namespace gyre::node_state_test {
namespace {

TEST_CASE("files that are no more are forgotten, and others keep their numbers") {
  // A file system that is not that of /tmp, as a node's volume is.
  std::string directory = "/dev/shm/node-state-XXXXXX";
  REQUIRE(mkdtemp(directory.data()) != nullptr);
  NodeState node;
  node.directory = directory;
  node.root = ScopedFd(open("/", O_PATH | O_CLOEXEC));
  std::vector<struct stat> kept(3);
  std::vector<uint64_t> numbers;
  for (size_t i = 0; i < kept.size(); ++i) {
    const std::string path = absl::StrCat(directory, "/", i);
    std::ofstream(path) << i;
    REQUIRE(stat(path.c_str(), &kept[i]) == 0);
    node.volume_device = kept[i].st_dev;
    node.private_devices = {kept[i].st_dev};
    numbers.push_back(FileOf(node, kept[i]).number);
  }
  constexpr uint64_t kNone = uint64_t{1} << 60;  // inodes that no file has
  size_t most = 0;
  for (uint64_t i = 0; i < 100'000; ++i) {
    FileOf(node, i % 2 == 0 ? node.volume_device : 0, kNone + i);
    most = std::max(most, node.files.size());
  }
  CHECK(most < 20'000);
  CHECK(node.file_numbers == 100'003);
  for (size_t i = 0; i < kept.size(); ++i) {
    CHECK(FileOf(node, kept[i]).number == numbers[i]);
    unlink(absl::StrCat(directory, "/", i).c_str());
  }
  rmdir(directory.c_str());
}

TEST_CASE("each text is reported once, and so many of one kind") {
  using Answer = ReportedFindings::Answer;
  ReportedFindings reported;
  CHECK(reported.Add({"call", "first", false}) == Answer::kNew);
  CHECK(reported.Add({"call", "first", false}) == Answer::kKnown);
  int news = 1;
  for (int i = 0; i < 1000; ++i) {
    const Answer answer = reported.Add({"call", absl::StrCat("call ", i), false});
    CHECK((answer == Answer::kLast) == (i == 98));
    if (answer != Answer::kKnown) ++news;
  }
  CHECK(news == 100);
  // What makes the run invalid is reported all the same.
  CHECK(reported.Add({"call", "last", true}) == Answer::kNew);
  CHECK(reported.Add({"network", "first", false}) == Answer::kNew);
}

TEST_CASE("both events of a rename have one cookie, long after the kernel has used it again") {
  RenameCookies cookies;
  uint32_t expected = 0;
  for (uint32_t kernel = 1000; kernel < 100'000; ++kernel) {
    ++expected;
    CHECK(cookies.NumberOf(kernel) == expected);
    CHECK(cookies.NumberOf(kernel) == expected);
  }
  CHECK(cookies.NumberOf(1000) == expected + 1);
}

}  // namespace
}  // namespace gyre::node_state_test
