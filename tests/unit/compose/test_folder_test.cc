// Test commands, in images and in mounted folders.

#include <doctest/doctest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <string>

#include "sim/base/concat.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/compose/project.h"

namespace gyre::test_folder_test {
namespace {

const std::string kFolder = "/opt/antithesis/test/v1/";

TEST_CASE("commands are found where the container sees them") {
  const compose_test::Project project;
  const std::string image = "image" + kFolder;
  project.WriteProgram(image + "main/first_fill");
  project.WriteProgram(image + "main/helper_lib.sh");
  project.Write(image + "main/.hidden", "");
  project.Write(image + "main/sub/anything", "");
  project.Write(image + "readme.txt", "");
  project.WriteProgram(image + "other/eventually_same.py");
  project.WriteProgram("image/usr/bin/driver");
  // Leads to the image's /usr/bin, whatever this machine has there.
  REQUIRE(symlink("/usr/bin/driver", Concat(project.path(), "/", image, "main/parallel_driver_go").c_str()) == 0);
  CHECK(project.ToldOfService("") ==
        "  test /opt/antithesis/test/v1/main/first_fill\n"
        "  test /opt/antithesis/test/v1/main/parallel_driver_go\n"
        "  test /opt/antithesis/test/v1/other/eventually_same.py\n");

  project.WriteProgram("tests/anytime_look");
  CHECK(project.ToldOfService("volumes: [\"./tests:/opt/antithesis/test/v1/main\"]") ==
        "  mount files tests:/opt/antithesis/test/v1/main\n"
        "  test /opt/antithesis/test/v1/main/anytime_look\n"
        "  test /opt/antithesis/test/v1/other/eventually_same.py\n");
  CHECK(project.ToldOfService("volumes: [\"./tests/anytime_look:/opt/antithesis/test/v1/new/finally_look\"]\n"
                              "tmpfs: /opt/antithesis/test/v1/main") ==
        "  mount memory :/opt/antithesis/test/v1/main\n"
        "  mount files tests/anytime_look:/opt/antithesis/test/v1/new/finally_look\n"
        "  test /opt/antithesis/test/v1/new/finally_look\n"
        "  test /opt/antithesis/test/v1/other/eventually_same.py\n");
}

TEST_CASE("a file that could never run is refused") {
  const compose_test::Project project;
  project.Write("tests/main/first_fill.sh", "");
  const std::string mount = "volumes: [\"./tests:/opt/antithesis/test/v1\"]";
  CHECK(project.ToldOfService(mount) == Golden("@opt-antithesis-run-chmod-tests"));
  project.Write("tests/main/finally_look it", "");
  CHECK(project.ToldOfService(mount) == Golden("@opt-antithesis-finally-look-more"));
  project.WriteProgram("tests/main/fill.sh");
  CHECK(project.ToldOfService(mount) == Golden("@opt-antithesis-fill-sh-no"));

  project.Write("image" + kFolder + "main/first_fill.sh", "");
  CHECK(project.ToldOfService("") == Golden("@opt-antithesis-add-run-chmod"));
  std::filesystem::remove(Concat(project.path(), "/image", kFolder, "main/first_fill.sh"));
  REQUIRE(symlink("/etc/hostname", Concat(project.path(), "/image", kFolder, "main/first_fill.sh").c_str()) == 0);
  CHECK(project.ToldOfService("") == Golden("@opt-antithesis-symbolic-link"));
}

}  // namespace
}  // namespace gyre::test_folder_test
