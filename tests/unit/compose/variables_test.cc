// ${NAME} and the files that define variables.

#include "tools/containers/compose/variables.h"

#include <doctest/doctest.h>

#include <string>

#include "tests/e2e/golden/golden.h"
#include "tests/unit/compose/project.h"

namespace gyre::compose::variables_test {
namespace {

struct Row {
  std::string text;
  std::string expected;
};

Variables SomeVariables() {
  Variables variables;
  variables.Set("V", "value");
  variables.Set("EMPTY", "");
  return variables;
}

TEST_CASE("a dollar sign begins a variable") {
  const Row rows[] = {
      {"$V ${V} $V.x ${V}x", "value value value.x valuex"},
      {"${EMPTY:-d} ${EMPTY-d} ${UNSET:-d} ${UNSET-d} ${V:-d}", "d  d d value"},
      {"${EMPTY:+r} ${EMPTY+r} ${UNSET:+r} ${UNSET+r} ${V:+r}", " r   r"},
      {"${V:?e} ${EMPTY?e}", "value "},
      {"${UNSET:-${EMPTY:-${V}}} ${UNSET:-{\"a\":1}}", "value {\"a\":1}"},
      {"$$V $${V} $$$$", "$V ${V} $$"},
      // A shell in the container may make something of these.
      {"$(date) $1 $? 5$", "$(date) $1 $? 5$"},
      {"${UNSET?}", "@variable-unset-must-value"},
      {"${EMPTY:?say $V}", "@variable-empty-must-value"},
      {"${V", "@no-variable-such-name"},
      {"${V%x} and more of it", "@more-no-variable-such"},
      {"${1}", "@no-variable-such-name-2"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.text);
    std::vector<std::string> unset;
    const absl::StatusOr<std::string> text = Interpolate(row.text, SomeVariables(), &unset);
    CHECK((text.ok() ? *text : std::string(text.status().message())) == Golden(row.expected));
  }
}

TEST_CASE("files of variables") {
  const Row rows[] = {
      {"A=1\n\n# comment\n  B = 2  # two\nC=a#b\nD=\nE='$V'\nF=$V\nG=\"${V} \\$V\"",
       "A=1 B=2 C=a#b D= E=$V F=value G=value $V"},
      {"export A=1\nexported=2", "A=1 exported=2"},
      {"A='it''s'", "@line-no-name-variable"},
      {"A=\"two\nlines\"\nB=\"\\n\\t\\\"\"", "A=two\nlines B=\n\t\""},
      {"A=#ff0000\nB= # c\nC=a\t#b", "A=#ff0000 B=# c C=a\t#b"},
      {R"(A="a\0101b \0351 \0400 \01 \c" B='\0101')", "A=aAb \u00e9 \\0400 \\01 \\c B=\\0101"},
      {"V=own\nA=$V", "V=own A=value"},
      {"A: yaml", "A=yaml"},
      {"V\nUNSET\nB=1", "V=value B=1"},
      {"A=1\nB=${A}2", "A=1 B=12"},
      {"A=1\nB=\"open", "@line-quote-not-close"},
      {"A=1\n=2", "@line-no-name-before"},
      {"A=1\nB=${", "@line-no-variable-such"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.text);
    const Variables outer = SomeVariables();
    Variables scope(&outer);
    const auto variables = ParseVariables(row.text, {}, &scope);
    std::string told;
    if (!variables.ok()) told = std::string(variables.status().message());
    if (variables.ok()) {
      for (const auto& [name, value] : *variables) told += Concat(told.empty() ? "" : " ", name, "=", value);
    }
    CHECK(told == Golden(row.expected));
  }
}

TEST_CASE("the environment comes before .env, and a variable without a value counts as empty") {
  const compose_test::Project project;
  project.Write(".env", "GYRE_COMPOSE_A=file\r\nGYRE_COMPOSE_B=file\r\n");
  setenv("GYRE_COMPOSE_A", "environment", 1);
  CHECK(project.ToldOfService("command: $GYRE_COMPOSE_A $GYRE_COMPOSE_B \"${GYRE_COMPOSE_C}\"") ==
        Golden("@runs-bin-app-environment"));
  unsetenv("GYRE_COMPOSE_A");
  CHECK(project.ToldOfService("command: $GYRE_COMPOSE_D $GYRE_COMPOSE_C $GYRE_COMPOSE_D") ==
        Golden("@variables-not-set-count"));
  CHECK(project.ToldOfService("command: ${GYRE_COMPOSE_C:?a port}") == Golden("@variable-must-value-port"));
  project.Write(".env", "A=\"");
  CHECK(project.ToldOfService("") == Golden("@env-line-quote-not"));
}

TEST_CASE("an env_file sees the project's variables, then the service's environment, then earlier lines") {
  const compose_test::Project project;
  project.Write(".env", "GYRE_DOT=dot");
  project.Write("one", "GYRE_DOT=one\nGYRE_OWN=one\nGYRE_FIRST=one");
  project.Write("two", "GYRE_FIRST=two-$GYRE_FIRST\nX=$GYRE_DOT $GYRE_OWN");
  const std::string expected = "  env GYRE_DOT=one\n  env GYRE_FIRST=two-one\n  env GYRE_OWN=own\n  env X=dot own\n";
  CHECK(project.ToldOfService("env_file: [one, two]\nenvironment: {GYRE_OWN: own}") == expected);
  CHECK(project.ToldOfService("env_file: [one, two, one]\nenvironment: {GYRE_OWN: own}") == expected);
}

TEST_CASE("COMPOSE_PROJECT_NAME is the name of the project") {
  const compose_test::Project project;
  const std::string service = "services:\n  a: {image: app, command: $COMPOSE_PROJECT_NAME}\n";
  project.Write("My.Shop/compose.yaml", "include: [other.yaml]\n" + service);
  project.Write("My.Shop/other.yaml", "name: other\n");
  CHECK(project.Told(std::vector<std::string>{"My.Shop"}) == "a\n  runs /bin/app|myshop\n");
  CHECK(project.Told("name: ${GYRE_UNSET:-Shop}\n" + service) == "a\n  runs /bin/app|shop\n");
  project.Write(".env", "COMPOSE_PROJECT_NAME=");
  CHECK(project.Told("name: shop\n" + service) == "a\n  runs /bin/app|shop\n");
  project.Write(".env", "COMPOSE_PROJECT_NAME=dot");
  CHECK(project.Told("name: shop\n" + service) == "a\n  runs /bin/app|dot\n");
}

TEST_CASE("the cluster lists the variables and the files that were read") {
  const compose_test::Project project;
  project.Write(".env", "GYRE_DOT=dot\nGYRE_UNUSED=x\nGYRE_SHELL=hidden");
  project.Write("a.env", "GYRE_FILE=file\nGYRE_PASSED");
  project.Write("sub/b.yaml", "services:\n  b: {extends: {file: base.yaml, service: base}, environment: [GYRE_SUB]}");
  project.Write("sub/base.yaml", "services:\n  base: {image: app}");
  project.Write("sub/.env", "GYRE_SUB=sub");
  project.Write("compose.yaml", R"(include: [sub/b.yaml]
services:
  a: {image: app, env_file: a.env, command: "$GYRE_DOT $GYRE_SHELL", environment: [GYRE_UNSET]})");
  setenv("GYRE_SHELL", "shell", 1);
  setenv("GYRE_PASSED", "passed", 1);
  const absl::StatusOr<ComposeCluster> cluster = project.Read({"compose.yaml"});
  unsetenv("GYRE_SHELL");
  unsetenv("GYRE_PASSED");
  REQUIRE(cluster.ok());
  using enum ComposeVariable::Source;
  const std::string in = project.path() + "/";
  CHECK(cluster->variables == std::vector<ComposeVariable>{{"COMPOSE_DISABLE_ENV_FILE"},
                                                           {"COMPOSE_ENV_FILES"},
                                                           {"COMPOSE_PROJECT_NAME"},
                                                           {"GYRE_DOT", "dot", kDotEnv, in + ".env"},
                                                           {"GYRE_FILE", "file", kEnvFile, in + "a.env"},
                                                           {"GYRE_PASSED", "passed", kShell},
                                                           {"GYRE_SHELL", "shell", kShell},
                                                           {"GYRE_SUB", "sub", kDotEnv, in + "sub/.env"},
                                                           {"GYRE_UNSET"}});
  CHECK(cluster->files == std::vector<std::string>{in + ".env", in + "a.env", in + "compose.yaml", in + "sub/.env",
                                                   in + "sub/b.yaml", in + "sub/base.yaml"});
}

}  // namespace
}  // namespace gyre::compose::variables_test
