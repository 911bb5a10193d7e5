// Several files as one, and the parts of a file that services share.

#include <doctest/doctest.h>

#include <cstdlib>
#include <string>

#include "sim/base/concat.h"
#include "tests/e2e/golden/golden.h"
#include "tests/unit/compose/project.h"

namespace gyre::files_test {
namespace {

struct Row {
  std::string over;
  std::string told;
};

TEST_CASE("a later file lies over an earlier one") {
  const compose_test::Project project;
  project.Write("a.yaml", R"(services:
  s:
    image: app
    command: [one, two]
    environment: {A: 1, B: 1}
    restart: always
    volumes: [data:/data]
    post_start: [{command: first}]
volumes: {data: }
)");
  const Row rows[] = {
      {"image: app",
       "  runs /bin/app|one|two\n  env A=1\n  env B=1\n  mount volume data:/data\n  restart always\n  then first\n"},
      {"command: three\n    environment: [B=2, C=2]",
       "  runs /bin/app|three\n  env A=1\n  env B=2\n  env C=2\n  mount volume data:/data\n  "
       "restart always\n  then first\n"},
      {"volumes: [/data, /more]\n    post_start: [{command: second}]",
       "  runs /bin/app|one|two\n  env A=1\n  env B=1\n  mount volume :/data\n  mount volume :/more\n  restart "
       "always\n  then first\n  then second\n"},
      {"environment: !reset\n    volumes: !override [/more]\n    restart: !reset null\n    post_start: !reset []",
       "  runs /bin/app|one|two\n  mount volume :/more\n"},
      {"volumes: {a: b}", "@another-kind-should-extend"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.over);
    project.Write("b.yaml", Concat("services:\n  s:\n    ", row.over, "\n"));
    const std::string told = project.Told(std::vector<std::string>{"a.yaml", "b.yaml"});
    CHECK(told == Golden(row.told.starts_with(' ') ? Concat("s\n", row.told) : row.told));
  }
}

TEST_CASE("keys that have their own rule for merging") {
  const compose_test::Project project;
  project.Write("yes.conf", "");
  const struct {
    std::string base, over, told;
  } rows[] = {
      {"depends_on: {b: {condition: service_healthy}}", "depends_on: [b]", "  after b starts\n"},
      {"depends_on: [b]", "depends_on: {b: {condition: service_completed_successfully}}", "  after b ends well\n"},
      {"environment: {A: 1, B: 2}", "environment: {A: !reset null, C: 3}", "  env B=2\n  env C=3\n"},
      {"environment: [A=1]", "environment: {A: !reset null}", "  env A=1\n"},
      {"environment: {A: 1}", "environment: [!reset A, C=3]", "  env A=1\n  env C=3\n"},
      {"volumes: [./no.conf:/a]", "volumes: [{type: bind, source: yes.conf, target: /a}]",
       "  mount files yes.conf:/a\n"},
      {"dns: 1.1.1.1, build: {args: {A: 1}}", "dns: [8.8.8.8], build: {args: [B=2]}", "@ignores-dns-only-names"},
      {"build: ., deploy: {labels: [a=1]}", "build: {target: x}, deploy: {labels: {b: 2}}", ""},
  };
  for (const auto& row : rows) {
    CAPTURE(row.over);
    project.Write("a.yaml", Concat("services:\n  b: {image: app}\n  s: {image: app, ", row.base, "}\n"));
    project.Write("b.yaml", Concat("services:\n  s: {", row.over, "}\n"));
    CHECK(project.Told(std::vector<std::string>{"a.yaml", "b.yaml"}) ==
          Golden(row.told.starts_with('@') ? row.told : "b\ns\n" + row.told));
  }
}

TEST_CASE("later subnets replace earlier ones, and keep their settings") {
  const compose_test::Project project;
  const auto with = [](const std::string& config) {
    return "networks: {default: {ipam: {config: [" + config + "]}}}\n";
  };
  const std::string base = with("{subnet: 10.1.0.0/24, gateway: 10.1.0.2}") + "services: {a: {image: app}}\n---\n";
  CHECK(project.Told(base + with("{subnet: 10.2.0.0/24}")) == "a\n  address 10.2.0.2\n");
  CHECK(project.Told(base + with("{subnet: 10.1.0.0/24}")) == "a\n  address 10.1.0.1\n");
}

TEST_CASE("a folder stands for the files that Docker finds there") {
  const compose_test::Project project;
  project.Write("p/docker-compose.yaml", "services:\n  a: {image: app}\n");
  project.Write("empty/x", "");
  const auto told = [&](const std::string& path) { return project.Told(std::vector<std::string>{path}); };
  CHECK(told("p") == "a\n");
  project.Write("p/docker-compose.override.yml", "services:\n  a: {restart: always}\n");
  CHECK(told("p") == "a\n  restart always\n");
  CHECK(told("p/") == "a\n  restart always\n");
  CHECK(told("p/docker-compose.yaml") == "a\n");
  project.Write("p/compose.yaml", "services:\n  b: {image: app}\n  a: {image: app}\n");
  CHECK(told("p") == "b\na\n  restart always\n");
  CHECK(told("empty") == Golden("@empty-no-folder"));
}

TEST_CASE("COMPOSE_FILE names the files of a folder") {
  const compose_test::Project project;
  project.Write("p/compose.yaml", "services:\n  a: {image: app, command: base}\n");
  project.Write("p/compose.override.yaml", "services:\n  a: {restart: always}\n");
  project.Write("p/prod.yaml", "services:\n  a: {command: prod}\n");
  project.Write("p/sub/c.yaml", "services:\n  a: {image: app, command: $GYRE_A $GYRE_B}\n");
  project.Write("p/sub/.env", "GYRE_A=sub\nGYRE_B=sub");
  const auto told = [&](const std::string& path, const std::string& variables) {
    project.Write("p/.env", variables);
    return project.Told(std::vector<std::string>{path});
  };
  CHECK(told("p", "COMPOSE_FILE=compose.yaml:prod.yaml") == "a\n  runs /bin/app|prod\n");
  CHECK(told("p", "COMPOSE_FILE=compose.yaml;prod.yaml\nCOMPOSE_PATH_SEPARATOR=;") == "a\n  runs /bin/app|prod\n");
  CHECK(told("p", "COMPOSE_FILE=sub/c.yaml\nGYRE_A=top") == "a\n  runs /bin/app|top|sub\n");
  CHECK(told("p/compose.yaml", "COMPOSE_FILE=compose.yaml:prod.yaml") == "a\n  runs /bin/app|base\n");
}

TEST_CASE("the shell can replace or disable .env, and a directory of that name is skipped") {
  const compose_test::Project project;
  project.Write("other.env", "GYRE_A=other");
  project.Write(".env", "GYRE_A=dot");
  const auto told_with = [&](const char* name, const std::string& value) {
    setenv(name, value.c_str(), 1);
    std::string told = project.ToldOfService("command: ${GYRE_A:-none}");
    unsetenv(name);
    return told;
  };
  CHECK(told_with("COMPOSE_ENV_FILES", project.path() + "/other.env") == "  runs /bin/app|other\n");
  CHECK(told_with("COMPOSE_DISABLE_ENV_FILE", "1") == "  runs /bin/app|none\n");
  CHECK(told_with("COMPOSE_DISABLE_ENV_FILE", "false") == "  runs /bin/app|dot\n");
  project.Write("python/.env/bin/python", "");
  project.Write("python/compose.yaml", "services:\n  a: {image: app}\n");
  CHECK(project.Told(std::vector<std::string>{"python"}) == "a\n");
}

TEST_CASE("a service extends another one, whose paths begin beside its own file") {
  const compose_test::Project project;
  project.Write("base/compose.yaml", R"(services:
  base:
    image: app
    env_file: a.env
    volumes: [./data:/data]
  more:
    extends: base
    environment: {B: 1}
  loop: {extends: other}
  other: {extends: loop}
)");
  project.Write("base/a.env", "A=1");
  project.Write("base/data/x", "");
  const std::string base = "  env A=1\n  mount files base/data:/data\n";
  const Row rows[] = {
      {"extends: {file: base/compose.yaml, service: base}", "s\n" + base},
      {"extends: {file: base/compose.yaml, service: more}\n    environment: {A: 2}",
       "s\n  env A=2\n  env B=1\n  mount files base/data:/data\n"},
      {"extends: t\n  t:\n    extends: {file: base/compose.yaml, service: base}", Concat("s\n", base, "t\n", base)},
      {"extends: {file: base/compose.yaml, service: bass}", "@no-service-bass-extend"},
      {"extends: {file: none.yaml, service: a}", "@no"},
      {"extends: {file: base/compose.yaml, service: loop}", "@loop-extends-itself"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.over);
    CHECK(project.Told(Concat("services:\n  s:\n    ", row.over, "\n")) == Golden(row.told));
  }
}

TEST_CASE("a file includes others, which are projects of their own") {
  const compose_test::Project project;
  project.Write("db/compose.yaml", "services:\n  db: {image: app, env_file: a.env, command: $X}\n");
  project.Write("db/a.env", "A=1");
  project.Write("db/.env", "X=own");
  project.Write("db/later.env", "X=later-$X");
  project.Write("db/over.yaml", "services:\n  db: {restart: always}\n");
  project.Write("loop.yaml", "include: [docker-compose.yaml]\n");
  const std::string services = "\nservices:\n  s: {image: app, depends_on: [db]}\n";
  const Row rows[] = {
      {"[db/compose.yaml]", "db\n  runs /bin/app|own\n  env A=1\ns\n  after db starts\n"},
      {"[{path: [db/compose.yaml, db/over.yaml], env_file: db/a.env}]", "@db-env-restart-always"},
      {"[{path: db/compose.yaml, env_file: [db/.env, db/later.env]}]",
       "db\n  runs /bin/app|later-own\n  env A=1\ns\n  after db starts\n"},
      {"[loop.yaml]", "@includes-itself"},
      {"[none.yaml]", "@cannot-open-no-such"},
      {"[{}]", "@include-takes-list-files"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.over);
    CHECK(project.Told(Concat("include: ", row.over, services)) == Golden(row.told));
  }
}

TEST_CASE("secrets and configs are files") {
  const compose_test::Project project;
  project.Write("password.txt", "");
  const std::string shared =
      "secrets: {password: {file: password.txt}, gone: {file: gone.txt}, text: {external: true}}\nconfigs: {c: "
      "{file: ./password.txt}}\n"
      "services:\n  s:\n    image: app\n    ";
  const Row rows[] = {
      {"secrets: [password]", "s\n  mount files password.txt:/run/secrets/password read-only\n"},
      {"secrets: [{source: password, target: db}]", "s\n  mount files password.txt:/run/secrets/db read-only\n"},
      {"secrets: [{source: password, target: /db}]", "s\n  mount files password.txt:/db read-only\n"},
      {"configs: [c]", "s\n  mount files password.txt:/c read-only\n"},
      {"secrets: [c]", "@no-secret-name-file"},
      {"secrets: [gone]", "@no-gone-txt-create"},
      {"secrets: [text]", "@secret-text-not-file"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.over);
    CHECK(project.Told(Concat(shared, row.over, "\n")) == Golden(row.told));
  }
}

TEST_CASE("images that are built have the names that Docker gives them") {
  compose_test::Project project;
  const std::string text = "name: My.Project\nservices:\n  a:\n    build: .\n";
  CHECK(project.Told(text) == Golden("@no-image-myproject-build"));
  project.AddImage("myproject_a");
  CHECK(project.Told(text) == "a\n  image myproject_a\n");
  project.AddImage("myproject-a");
  CHECK(project.Told(text) == "a\n  image myproject-a\n");
}

TEST_CASE("without an engine, a build context that is newer than its image gets a warning") {
  compose_test::Project project;
  project.SetBuild(0, false);
  project.Write("p/compose.yaml", "services:\n  a: {image: app, build: ., volumes: [./mounted:/m]}\n");
  project.Write("p/.dockerignore", "# notes\n/docs\n**/*.md\n!docs/api.txt\n");
  for (const char* file : {".git/HEAD", "README.md", "docs/a.txt", "images.tar", "mounted/x", "src/deep/a.md",
                           "store/latest/run.json", "store/commands/1/history.jsonl"}) {
    project.Write(Concat("p/", file), "");
  }
  const auto told = [&] { return project.Told(std::vector<std::string>{"p"}); };
  const std::string quiet = "a\n  mount files p/mounted:/m\n";
  CHECK(told() == quiet);
  project.Write("p/src/deep/main.go", "");
  CHECK(told() == Golden("@src-deep-main-go", {{"quiet", quiet}}));
  project.Write("p/docs/api.txt", "");
  CHECK(told() == Golden("@docs-api-txt-newer", {{"quiet", quiet}}));
  project.SetBuild(0, true);
  CHECK(told() == quiet);
  project.SetBuild(int64_t{1} << 40, false);
  CHECK(told() == quiet);
}

TEST_CASE("missing images are named at once") {
  const compose_test::Project project;
  CHECK(project.Told("services:\n  a: {image: x}\n  b: {image: app}\n  c: {image: x}\n") == Golden("@no-image"));
  CHECK(project.Told("name: p\nservices:\n  a: {image: \"x:1\"}\n  b: {image: app}\n  c: {build: .}\n") ==
        Golden("@images-not-save-them"));
}

TEST_CASE("profiles leave services out") {
  const compose_test::Project project;
  const std::string text = "services:\n  a: {image: app}\n  b: {image: app, profiles: [debug, x]}\n";
  CHECK(project.Told(text) == Golden("@left-out-profiles-debug"));
  for (const char* profiles : {"x,y", "y, x", "y,*"}) {
    project.Write(".env", Concat("COMPOSE_PROFILES=", profiles));
    CHECK(project.Told(text) == "a\nb\n");
  }
  project.Write(".env", "");
  CHECK(project.Told("services:\n  b: {image: app, profiles: [debug]}\n") == Golden("@services-profiles-set-profiles"));
}

}  // namespace
}  // namespace gyre::files_test
