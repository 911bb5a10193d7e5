// Files as a container sees them.

#include "tools/containers/compose/container_files.h"

#include <doctest/doctest.h>
#include <unistd.h>

#include <string>

#include "sim/base/concat.h"
#include "tests/unit/compose/project.h"

namespace gyre::compose::container_files_test {
namespace {

using Texts = std::vector<std::string>;

TEST_CASE("links lead where they do for the container, and never out of it") {
  const compose_test::Project project;
  const std::string root = Concat(project.path(), "/image");
  const auto link = [&](const std::string& target, const std::string& path) {
    REQUIRE(symlink(target.c_str(), Concat(root, path).c_str()) == 0);
  };
  project.Write("secret", "outside");
  project.Write("image/secret", "inside");
  project.Write("image/a/b/file", "text");
  link("../../../../../secret", "/a/up");
  link(Concat(project.path(), "/secret"), "/a/whole");
  link("/secret", "/a/root");
  link("b", "/a/folder");
  link("loop", "/a/loop");
  const ContainerFiles files(root,
                             {{.kind = Mount::Kind::kFiles, .source = project.path() + "/image/a", .target = "/m/x"},
                              {.kind = Mount::Kind::kMemory, .target = "/a/b"}});
  CHECK(files.Read("/a/up") == "inside");
  CHECK(files.Read("/a/root") == "inside");
  CHECK(files.Read("/m/x/up") == "inside");
  CHECK(files.Read("/a/../secret") == "inside");
  CHECK(files.Read("/../secret") == "inside");
  CHECK(files.Read("/m/x/folder/file") == "text");
  CHECK(files.Read("/a/folder/file").empty());  // covered by memory
  CHECK(!files.Find("/a/whole"));
  CHECK(!files.Find("/a/loop"));
  CHECK(!files.Find("/none"));
  CHECK(files.List("/m") == Texts{"x"});
  CHECK(files.List("/m/x/b") == Texts{"file"});
  CHECK(files.List("/secret").empty());
}

}  // namespace
}  // namespace gyre::compose::container_files_test
