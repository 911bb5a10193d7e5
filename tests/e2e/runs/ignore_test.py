#!/usr/bin/env python3
"""`gyre run --ignore` with real test runners: an ignored failure hides no other failure, and no missing test."""

import glob
import os
import re
import shutil
import subprocess
import unittest

import runs
from golden import Message

# Each suite has the test `known`, which fails, and after it the test `total`, which compares 3 with TOTAL.
UNITTEST = {"test_shop.py": """import unittest
class Shop(unittest.TestCase):
    def test_known(self): self.fail("slow")
    def test_total(self): self.assertEqual(3, TOTAL)
"""}
GO = {"go.mod": "module shop\ngo 1.19\n", "shop_test.go": """package shop
import ("fmt"; "testing")
func Test_known(t *testing.T) { t.Fatal("slow") }
func Test_total(t *testing.T) { if 3 != TOTAL { fmt.Print("no newline"); t.Fatal("wrong") } }
func Test_parent(t *testing.T) { t.Run("flaky", func(t *testing.T) { if testing.Short() { t.Error("slow") } })
    if testing.Short() { t.Errorf("balance is 90") } }
"""}
CARGO = {"Cargo.toml": '[package]\nname = "shop"\nversion = "0.1.0"\n[lib]\npath = "lib.rs"\ndoctest = false\n',
         "lib.rs": '#[test] fn known() { panic!("slow"); }\n', "tests/total.rs": "#[test] fn total() { assert_eq!(3, TOTAL); }\n"}
# The compiled suites read TOTAL at run time, so that they are built once.
GTEST = {"total": "TOTAL", "shop.cc": """#include <gtest/gtest.h>
#include <fstream>
TEST(Shop, known) { FAIL() << "slow"; }
TEST(Shop, total) { int total = 0; std::ifstream("total") >> total; EXPECT_EQ(3, total); }
"""}
CATCH2 = {"total": "TOTAL", "shop.cc": """#define CATCH_CONFIG_MAIN
#include <catch2/catch.hpp>
TEST_CASE("known") { FAIL("slow"); }
TEST_CASE("total") { int total = 0; std::ifstream("total") >> total; REQUIRE(3 == total); }
"""}
CTEST = {"CTestTestfile.cmake": "add_test(known false)\nadd_test(total test 3 = TOTAL)\n"}
MOCHA = {"test/shop.js": """it('known', () => { throw new Error('slow'); });
it('total', () => require('assert').equal(3, TOTAL));
"""}
NODE = {"test/shop.js": "const { it } = require('node:test');\n" + MOCHA["test/shop.js"]}
JEST = {"package.json": '{"scripts": {"test": "jest -i"}, "jest": {"transform": {}}}',
        "a.test.js": "// jest starts with the largest file.\ntest('known', () => { throw new Error('slow'); });\n",
        "b.test.js": "test('total', () => expect(3).toBe(TOTAL));\n"}
RSPEC = {"spec/shop_spec.rb": "describe('shop') { it('known') { raise 'slow' }\n it('total') { expect(3).to eq(TOTAL) } }\n"}
MINITEST = {"shop_test.rb": """require 'minitest/autorun'
class Shop < Minitest::Test
  def test_known = flunk('slow')
  def test_total = assert_equal(3, TOTAL)
end
"""}
JUNIT4 = {"ShopTest.java": """public class ShopTest {
  @org.junit.Test public void known() { org.junit.Assert.fail("slow"); }
  @org.junit.Test public void total() { org.junit.Assert.assertEquals(3, TOTAL); }
}
"""}
# `total` waits, so that the runner can stop before it fails.
JAVA_PROJECT = {"src/test/java/ShopTest.java": """@org.junit.FixMethodOrder(org.junit.runners.MethodSorters.NAME_ASCENDING)
public class ShopTest {
  @org.junit.Test public void known() { org.junit.Assert.fail("slow"); }
  @org.junit.Test public void total() throws Exception { Thread.sleep(5000); org.junit.Assert.assertEquals(3, TOTAL); }
}
""", "pom.xml": """<project><modelVersion>4.0.0</modelVersion><groupId>shop</groupId><artifactId>shop</artifactId><version>1</version>
<dependencies><dependency><groupId>junit</groupId><artifactId>junit</artifactId><version>4.x</version></dependency></dependencies>
<build><plugins><plugin><artifactId>maven-surefire-plugin</artifactId><version>2.22.3</version></plugin></plugins></build></project>
""", "build.gradle": """apply plugin: 'java'
dependencies { testImplementation files('/usr/share/java/junit4.jar', '/usr/share/java/hamcrest.jar') }
"""}
VITEST = {"a.test.js": "import { expect, test } from 'vitest';\n" + JEST["a.test.js"] + JEST["b.test.js"]}
# tools/check wide installs the runners for JavaScript here. GYRE_RUNNERS names a prefix with other versions.
PREFIX = os.environ.get("GYRE_RUNNERS", f"{runs.BUILT}/../../test-runners")
os.environ["PATH"] = f"{PREFIX}/bin:{PREFIX}/node_modules/.bin:{os.environ['PATH']}"
FAILURE = r"""(throw new |raise |FAIL\(\) << )?[\w.!]*\(?["']slow["']\)?|false"""  # the statement that fails `known`
SKIP_PYTHON = r"    def ", r"    @unittest.skip('')\n\g<0>"
SKIP_SCRIPT = r"^(it|test)\(", r"\1.skip("
SKIP_JAVA = "@org.junit.Test", r"@org.junit.Ignore \g<0>"
JAR = "/usr/share/java/junit4.jar"


class Suites(runs.RunsTestCase):
    def prepare(self, files, total, build=""):
        for name, text in files.items():
            os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
            self.write(name, text.replace("TOTAL", str(total)))
        subprocess.run(build, shell=True, cwd=self.scratch, check=True, capture_output=True)

    def search(self, command, ignored="known", *options):
        words = ["sh", "-c", command] if set(command) & set("&;") else command.split()
        return self.gyre("run", "--seeds", "1-1", "--jobs", 1, "--late", 0, "--time-budget", 0.001, "--ignore", ignored, *options,
                         "--", *words)

    def check(self, files, whole, early=(), empty=(), build="", status=0, builds_once=False, skip=(), is_listed=True):
        """`whole` runs every test, each of `early` stops at the first failure, and each of `empty` selects no test.
        `skip` is a regular expression and its replacement, which skips each test that it matches."""
        if not shutil.which((build or whole).split()[0]):
            self.skipTest(f"{(build or whole).split()[0]} is not installed")
        self.prepare(files, 3, build)
        done = self.search(whole)
        self.assertEqual(done.status, status, str(done))
        (Message("ignore-none-passed") if status == 0 else Message("ignore-unproven")).assert_in(done.out)
        for command in empty:
            with self.subTest(command):
                done = self.search(command)
                self.assertEqual(done.status, 2, str(done))
                Message("no-test-ran").assert_in(done.out)
        self.prepare(files, 4, "" if builds_once else build)
        done = self.search(whole)
        self.assertEqual(done.status, 1, str(done))
        self.assertRegex(done.out, "Not ignored: .*total")
        for command in early if runs.ALL else early[:1]:
            with self.subTest(command):
                done = self.search(command)
                self.assertIn(done.status, (1, 2), str(done))
                self.assertNotRegex(done.out, "Not ignored: .*total")
        if skip and (runs.ALL or not build):
            self.check_skips(files, whole, build, skip, is_listed)

    def check_skips(self, files, whole, build, skip, is_listed):
        def edit(lines, pattern, new):
            self.prepare({name: "".join(re.sub(pattern, new, line) if re.search(lines, line) else line for line in text.splitlines(True))
                          for name, text in files.items()}, 3, build)

        run = ["run", "--seed", 1, "--late", 0, "--", *whole.split()]
        self.prepare(files, 3, build)
        self.assertNotIn("gyre-report", self.gyre(*run, status=1).out)
        self.gyre("save", "store/latest", "seeds/known.json", "--nearby", 0, status=0)
        edit("known", *skip)
        self.assertIn("NOT EXERCISED" if is_listed else "does not show whether",
                      self.gyre("replay", "seeds/known.json", "--nearby", 1, status=2 if is_listed else 0).out)
        edit("known", FAILURE, lambda found: {"s": "pass", "f": "true"}.get(found[0][0], ""))
        self.gyre("replay", "seeds/known.json", "--nearby", 1, status=0)
        edit("", *skip)
        self.gyre(*run, status=2)

    def test_unittest(self):
        self.check(UNITTEST, "python3 -m unittest", ["python3 -m unittest -f", "python3 -m unittest -vf",
                                                     "python3 -m unittest -k known && false"], ["python3 -m unittest -k typo"], skip=SKIP_PYTHON)

    def test_a_seed_that_passes_needs_no_proof(self):
        self.prepare({"test_shop.py": UNITTEST["test_shop.py"].replace('self.fail("slow")', "assert __import__('os').urandom(1)[0] < 128")}, 3)
        done = self.gyre("run", "--seeds", "1-6", "--late", 0, "--ignore", "known", "--", "python3", "-m", "unittest", "-f", status=0)
        Message("ignore-counted-apart").assert_in(done.out)

    def test_only_names_of_tests_match(self):
        done = self.search("echo known_flake.go: syntax error; exit 1", "known", "--keep-going")
        self.assertEqual(done.status, 1, str(done))
        self.assertIn("\n(unnamed failure): 1 of 1 seeds", done.out)

    def test_a_client_that_runs_no_test(self):
        self.write("server.sh", "#!/bin/sh\nexec python3 -m http.server\n", 0o755)
        done = self.gyre("test", "--serve", "./server.sh", "--client", "echo Ran 0 tests in 0.000s", "--seed", 1, status=2)
        Message("no-test-ran").assert_in(done.out)

    @runs.long
    def test_pytest(self):
        self.check(UNITTEST, "pytest -q", ["pytest -x", "pytest --maxfail=1", "pytest --stepwise"], ["pytest -k typo"], skip=SKIP_PYTHON)
        self.write("test_shop.py", "import os\ndef test_total(): os.abort()\n")
        self.assertIn("\ntest_total: 1 of 1 seeds", self.search("pytest", "known", "--keep-going").out)

    @runs.long
    def test_go(self):
        self.check(GO, "./shop.test", ["./shop.test -test.failfast"], ["./shop.test -test.run=typo"], "go test -vet=off -c",
                   skip=(r"^func .*?{", r"\g<0> t.Skip();"))
        if runs.ALL:
            self.prepare(GO, 4, "go test -vet=off -c")
        done = self.search("./shop.test -test.short -test.run=parent", "flaky")
        self.assertEqual(done.status, 2, str(done))

    @runs.long
    def test_ctest(self):
        self.check(CTEST, "ctest", ["ctest --stop-on-failure"], ["ctest -R typo"],
                   skip=(r"add_test\((\w+).*", r"add_test(\1 false)\nset_tests_properties(\1 PROPERTIES SKIP_RETURN_CODE 1)"))

    @runs.long
    def test_googletest(self):
        self.check(GTEST, "./shop", ["./shop --gtest_fail_fast"], ["./shop --gtest_filter=typo"],
                   "c++ shop.cc -o shop -lgtest -lgtest_main -pthread", builds_once=True, skip=(r"^TEST.*?{", r"\g<0> GTEST_SKIP();"))
        if runs.ALL:
            self.prepare(GTEST, 4, "c++ shop.cc -o shop -lgtest -lgtest_main -pthread")
        self.write("CTestTestfile.cmake", "add_test(unit ./shop --gtest_filter=*known)\nadd_test(smoke false)\n")
        self.assertIn("Not ignored: smoke", self.search("ctest --output-on-failure").out)

    @runs.wide
    def test_catch2(self):
        self.check(CATCH2, "./shop", ["./shop --abort", "./shop -x 1"], ["./shop typo"], "c++ shop.cc -o shop", builds_once=True,
                   skip=(r'TEST_CASE\("\w+"', r'\g<0>, "[.]"'), is_listed=False)

    @runs.wide
    def test_cargo(self):
        self.check(CARGO, "cargo test --offline --no-fail-fast", ["cargo test --offline"], ["cargo test --offline typo"],
                   "cargo test --offline --no-run", skip=(r"#\[test]", r"\g<0> #[ignore]"))

    @runs.slow
    @runs.languages
    def test_node(self):
        self.check(NODE, "node --test", skip=SKIP_SCRIPT)

    @runs.slow
    @runs.languages
    def test_node_omits_an_exit_after_a_failure(self):
        for end in "process.exit(0)", "process.exit(1)", "process.kill(process.pid, 'SIGKILL')":
            self.write("shop.test.js", "const { test } = require('node:test');\n"
                                       "test('known', () => { throw new Error('slow'); });\n"
                                       f"test('total', async () => {{ await new Promise(r => setTimeout(r, 20)); {end}; }});\n")
            done = self.search("node --test")
            self.assertEqual(done.status, 1, str(done))
            self.assertIn("Not ignored: ", done.out)
        self.write("shop.test.js", "require('node:test').test('known', () => { throw new Error('slow'); });\n")
        self.write("other.test.js", "require('node:test').test('exits', () => process.exit(0));\n")
        self.assertEqual(self.search("node --test").status, 2)

    @runs.languages
    def test_a_runner_with_a_plugin_sees_no_option_and_can_set_its_title(self):
        self.write("jest.js", "process.title = 'x'.repeat(500); "
                              "require('assert').match(Object.keys(require.cache).join(), /gyre_jest_reporter/); "
                              "process.exit(process.argv.length - 2 + process.execArgv.length)")
        self.gyre("run", "--seed", 1, "--late", 0, "--", "node", "jest.js", status=0)

    @runs.wide
    def test_a_later_script_of_npm(self):
        self.prepare({**NODE, "package.json": '{"scripts": {"test": "node --test", "posttest": "false"}}'}, 3)
        self.assertEqual(self.search("npm test").status, 2)

    @runs.wide
    def test_mocha(self):
        self.check(MOCHA, "mocha --no-bail", ["mocha --bail"], ["mocha --grep typo"], skip=SKIP_SCRIPT)
        self.write("test/shop.js", "describe('a', () => { before(() => { throw 1; }); it('known', () => {}); it('b', () => {}); });")
        self.assertEqual(self.search("mocha --no-bail").status, 2)

    @runs.wide
    def test_jest(self):
        self.check(JEST, "npm test", ["jest -i --bail"], ["jest -i -t typo", "jest -i typo"], skip=SKIP_SCRIPT)

    @runs.wide
    def test_vitest(self):
        os.symlink(f"{PREFIX}/node_modules", self.path("node_modules"))
        self.check(VITEST, "vitest run", ["vitest run --bail 1"], ["vitest run -t typo", "vitest run typo"], skip=SKIP_SCRIPT)

    @runs.wide
    def test_rspec(self):
        self.check(RSPEC, "rspec --no-fail-fast", ["rspec --fail-fast"], ["rspec -e typo"], skip=(r"\bit\(", "xit("))

    @runs.wide
    def test_minitest(self):
        self.check(MINITEST, "ruby shop_test.rb", empty=["ruby shop_test.rb -n typo"], status=2, skip=(" = .*", " = skip"))

    @runs.wide
    def test_junit4(self):
        self.check(JUNIT4, f"java -cp .:{JAR} org.junit.runner.JUnitCore ShopTest", build=f"javac -cp {JAR} ShopTest.java",
                   empty=[f"java -cp {JAR} org.junit.runner.JUnitCore"], skip=SKIP_JAVA, is_listed=False)

    @runs.wide
    def test_junit5(self):
        jars = ":".join(jar for pattern in ("junit-jupiter-*[a-z]", "junit-platform-*[a-z]", "opentest4j*", "open-test-reporting-*", "picocli", "apiguardian-api")
                        for jar in glob.glob(f"/usr/share/java/{pattern}.jar"))
        source = JUNIT4["ShopTest.java"].replace("junit.Assert", "junit.Assertions").replace("org.junit", "org.junit.jupiter.api")
        console = f"java -cp .:{jars} org.junit.platform.console.ConsoleLauncher -c ShopTest"
        self.check({"ShopTest.java": source}, console, empty=[f"{console} -t typo"], build=f"javac -cp {jars} ShopTest.java",
                   skip=("@org.junit", r"@org.junit.jupiter.api.Disabled \g<0>"), is_listed=False)

    @runs.wide
    def test_maven(self):
        maven = "mvn --offline --batch-mode -Dmaven.repo.local=/usr/share/maven-repo surefire:test"
        self.check(JAVA_PROJECT, maven, [f"{maven} -Dsurefire.skipAfterFailureCount=1"], [f"{maven} -Dtest=Typo"], status=2,
                   build=f"javac -cp {JAR} -d target/test-classes src/test/java/ShopTest.java", skip=SKIP_JAVA)

    @runs.wide
    @unittest.skipUnless(shutil.which("gradle"), "gradle is not installed")
    def test_gradle(self):
        """One run for each outcome, because a run takes half a minute."""
        gradle = "gradle --offline --no-daemon --gradle-user-home home test"
        source = "src/test/java/ShopTest.java"
        for options, edit, status, text in (("", ("", ""), 1, "known"), ("", (FAILURE, ""), 0, ""), ("", SKIP_JAVA, 2, ""),
                                            ("--tests Typo", ("", ""), 2, "")):
            with self.subTest(options=options, edit=edit):
                self.prepare({**JAVA_PROJECT, source: re.sub(*edit, JAVA_PROJECT[source])}, 3)
                done = self.gyre("run", "--seed", 1, "--late", 0, "--", *f"{gradle} {options}".split(), status=status, timeout=600)
                self.assertIn(text, done.out)
        if "Gradle 4." not in subprocess.getoutput("gradle --version"):  # Debian's version cannot stop early
            done = self.search(f"{gradle} --fail-fast")
            self.assertEqual(done.status, 2, str(done))
            Message("ignore-unproven").assert_in(done.out)


if __name__ == "__main__":
    unittest.main()
