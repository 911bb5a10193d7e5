// Files as people save them, and what is said of those that are no YAML.

#include "tools/containers/compose/yaml.h"

#include <doctest/doctest.h>

#include <string>

#include "tests/e2e/golden/golden.h"
#include "tests/unit/compose/project.h"

namespace gyre::compose::yaml_test {
namespace {

const std::string kFile = "services:\n  a:\n    image: app\n    command: grüße 😀\n";
const std::string kTold = "a\n  runs /bin/app|grüße|😀\n";

std::string WithLineEnds(std::string_view end) {
  std::string text;
  for (const char c : kFile) text += c == '\n' ? std::string(end) : std::string(1, c);
  return text;
}

TEST_CASE("files come as people save them") {
  const compose_test::Project project;
  const std::string files[] = {kFile,
                               WithLineEnds("\r\n"),
                               WithLineEnds("\r"),
                               "\xef\xbb\xbf" + kFile,
                               "\xef\xbb\xbf" + WithLineEnds("\r\n"),
                               "---\n" + kFile + "...\n",
                               "%YAML 1.2\n---\n" + kFile,
                               kFile.substr(0, kFile.size() - 1)};
  for (const std::string& file : files) {
    CAPTURE(file);
    CHECK(project.Told(file) == kTold);
  }
}

struct Row {
  std::string text;
  std::string error;
};

TEST_CASE("what is wrong with a file") {
  const compose_test::Project project;
  const Row rows[] = {
      {"", "@no-services"},
      {"services:\n", "@no-services-2"},
      {"- a\n", "@file-map-services"},
      {"services:\n  a:\n    image: gr\xfc\xdf\n", "@line-byte-not-text"},
      {std::string("\xff\xfes\0e\0", 6), "@line-not-text-utf-16"},
      {"services:\n\ta:\n\t\timage: app\n", "@tab-indents-line-takes"},
      {"version:\u00a0'3'\nservices: {}\n", "@line-no-break-space"},
      {"```yaml\nservices: {}\n", "@belongs-markdown-remove-line"},
      {"services:\n  a:\n    image: app\n   command: x\n", "@line-indented-differently-others"},
      {"services:\n  a:\n    image: app\n    command: [a\n", "@missing"},
      {"services:\n  a:\n    image: \"app\n", "@quote-opens-after-not"},
      {"services:\n  a:\n    image: app\n    command: a: b\n", "@colon-not-expected-put"},
      {"services:\n  a:\n    image: app\n    image: app\n", "@image-twice-first-line"},
      {"services:\n  a:\n    <<: *b\n", "@no-anchor-name-above"},
      {"services:\n  a:\n    <<: b\n", "@takes-map-list-maps"},
      {"services:\n  a: &a\n    b: *a\n", "@alias-inside-stands"},
      {"service:\n  a:\n    image: app\n", "@file-no-key-service"},
      {"services:\n  a:\n", "@service-no-image"},
      {"services:\n  a:\n    command: x\n", "@service-no-image-2"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.text);
    CHECK(project.Told(row.text) == Golden(row.error));
  }
  CHECK(project.Told(std::vector<std::string>{"none.yaml"}) == Golden("@cannot-open-no-such-2"));
}

TEST_CASE("a question mark is part of unquoted text, also in brackets") {
  const compose_test::Project project;
  CHECK(project.ToldOfService("command: [http://h/ready?full=1, why?, ?x, 'a?b']") ==
        "  runs /bin/app|http://h/ready?full=1|why?|?x|a?b\n");
  CHECK(project.ToldOfService("environment: {URL: pg://db/x?ssl=off}\n? command\n: a?b") ==
        "  runs /bin/app|a?b\n  env URL=pg://db/x?ssl=off\n");
}

TEST_CASE("the number of a file descriptor is dropped with its redirection") {
  const compose_test::Project project;
  const Row rows[] = {{"a 2>&1", "a"}, {"a 12>x", "a"}, {"a b2>x", "a|b2"}, {"a 2 >x", "a|2"}, {"a 2<x", "a|2"}};
  for (const Row& row : rows) {
    CAPTURE(row.text);
    CHECK(project.ToldOfService("command: " + row.text).starts_with("  runs /bin/app|" + row.error + "\n"));
  }
}

TEST_CASE("a file that is cut off anywhere is read, or refused with a sentence") {
  const compose_test::Project project;
  const std::string whole =
      "x-a: &a {image: app, restart: always}\nservices:\n  db:\n    <<: *a\n    command: \"sh -c '${V:-d}'\"\n"
      "    volumes:\n      - data:/data\n    healthcheck: {test: [CMD, a], interval: 1m30s}\n  web:\n    extends: db\n"
      "    depends_on: {db: {condition: service_healthy}}\nvolumes: {data: }\n";
  REQUIRE(project.Told(whole).starts_with("db\n"));
  for (size_t size = 0; size < whole.size(); ++size) {
    const std::string told = project.Told(whole.substr(0, size));
    CAPTURE(whole.substr(0, size));
    CHECK((told.starts_with("db\n") || (told.starts_with("docker-compose.yaml") && told.find('\n') == told.npos)));
  }
}

TEST_CASE("merge keys") {
  const compose_test::Project project;
  const std::string anchors =
      "x-a: &a {image: app, restart: always}\nx-b: &b {restart: no, working_dir: /b}\nservices:\n  s:\n    ";
  const Row rows[] = {
      {"<<: *a", "  restart always\n"},
      {"<<: [*a, *b]", "  in /b\n  restart always\n"},
      {"<<: [*b, *a]", "  in /b\n"},
      {"<<: *b\n    image: app\n    working_dir: /own", "  in /own\n"},
      {"image: app\n    working_dir: /own\n    <<: *b", "  in /own\n"},
      {"<<:\n      - *a\n      - working_dir: /c", "  in /c\n  restart always\n"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.text);
    CHECK(project.Told(Concat(anchors, row.text, "\n")) == Concat("s\n", row.error));
  }
}

}  // namespace
}  // namespace gyre::compose::yaml_test
