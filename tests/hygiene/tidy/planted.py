"""The self-test: each rule must report the breaches that are planted for it, and nothing else."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping

Rule = Callable[[Mapping[str, str]], Iterable[str]]


def function(head: str, lines: int, tail: str = "}") -> str:
    return head + "\n" + '  if (a) { b("}", \'}\', 1\'000); }  // }\n' * (lines - 2) + tail + "\n"


def include(path: str) -> str:
    return f'#include "{path}"'


# Files that break no rule. Many come close to a breach.
CLEAN = {
    **dict.fromkeys(["LICENSE", "meson.build", "meson_options.txt", "seeds/a"], ""),
    **dict.fromkeys(["checkers/verdict.h", "sim/history/op.h", "sim/nodes/node.h", "sim/loop/simulation.h", "workloads/workload.h",
                     "tools/containers/images/image.h", "tools/explain/report.h", "tools/explain/words/sentence.h",
                     "tools/run/run.h", "tools/store/store.h", "tools/web/plot/plot.h"], ""),
    "README.md": "# gyre\n" + "word " * 200,
    "docs/README.md": "word " * 200,
    "docs/page.md": "# The `--time_limit` option: _why_?\n## Twice\n## Twice\n```sh\n# comment\n```\n<a id=\"own\"></a>",
    "docs/links.md": "[a](page.md#the---time_limit-option-why) [b](page.md#twice-1) [c](../sim) [d](..#gyre)\n"
                     "[e](page.md#own) [f](https://example.com/a) [g](/sim/nodes/node.h#L1) `[h](absent.md)`\n"
                     "```\n[i](absent.md)\n```",
    "docs/words.md": "There\nis no file. It is no longer used, is no slower than `time-out`, and is no-op. Amend it.\n"
                     "Use --convict-only.\n```\nmended\n```",
    "sim/net/README.md": "| word |\n" * 150,
    "tests/e2e/golden/README.md": "[mended](absent.md) " * 200,
    "sim/host/clock.cc": include("sim/nodes/node.h") + "\nstd::chrono::steady_clock::now();",
    "sim/net/sum.cc": "absl::flat_hash_map<int, int> seen;\n// any order: summed\nfor (auto& [k, v] : seen) {}",
    "sim/net/cites.cc": "// README.md of this directory, and docs/page.md.",
    "sim/net/words.cc": '// mended\nint mend = F("time-out", "under", "way", "there " "is no file");',
    "tools/web/page/words.js": '// mended\nconst a = {"under way": `${mend({})} b`, c: /"/, mishap: "d"};',
    "tools/run/layers.cc": include("checkers/verdict.h") + "\n" + include("tools/trace/trace.h"),
    "tools/explain/layers.cc": include("tools/explain/words/sentence.h") + "\n" + include("tools/store/store.h"),
    "sim/faults/pause.cc": 'const Nemesis kPause{.name = "pause", .end = {.f = "stop-pause"}};',
    "tools/run/signal.cc": 'Send("pause");  // not "stop-pause"',
    "tools/resolve/kind.cc": "const bool has_bin = config.provenance.compose.empty();",
    "tools/resolve/provenance.h": "",
    "tools/run/node_json.h": "",
    "tools/search/traits.cc": include("tools/resolve/provenance.h") + '\n// No provenance.\nHasNode(config, trait, "test");',
    "tools/run/config_fields.cc": "Json Write() { return config.files; }",
    "tools/trace/trace.h": "JournalReader reader;",
    "tools/run/journal.cc": "// Not a JournalReader.",
    "tests/unit/sim/journal_test.cc": "JournalReader reader;\nnamespace gyre { struct Taken {}; }\n" + function("void F() {", 99),
    "checkers/types.h": "namespace gyre {\nstruct Taken {};\ntemplate <class T> struct Box {};\n}",
    "sim/types.cc": "namespace gyre {\nstruct Taken;\nclass Outer { struct Taken {}; using Box = int; };\n"
                    "template <> struct Box<int> {};\nvoid F() { struct Taken {}; }\nstruct Taken taken{};\n"
                    "namespace inner { struct Taken {}; }\n}",
    "sim/host/arch/arm64/absent_calls.h": "SYS_open,",
    "sim/host/arch/call_numbers.h": "",
    "sim/host/calls/open.h": include("sim/host/arch/call_numbers.h"),
    "sim/host/calls/open.cc": include("sim/host/calls/open.h") + "\nif (nr == SYS_open) return;",
    "sim/host/arch/arm64/registers.h": "namespace gyre { struct Registers {}; }",
    "sim/host/arch/x86_64/registers.h": "namespace gyre { struct Registers {}; }",
    "sim/net/functions.cc": function("void Fits() {", 70) + function("const Row kRows[] = {", 99, "};") +
                            "// Longer than 70 lines: one case\n// for each kind.\n" + function("void Explained() {", 99),
}

# (rule, path, contents, part of the expected message). Each file is added to CLEAN by itself.
PLANTED = [
    ("bans", "sim/net/a.cc", "std::uniform_int_distribution<int> d(0, 9);", "use Draw"),
    ("bans", "sim/net/a.cc", "std::shuffle(a, b, c);", "use Shuffle"),
    ("bans", "sim/net/a.cc", "const auto now = std::chrono::steady_clock::now();", "wall time"),
    ("bans", "sim/net/a.cc", "std::hash<int> hash;", "use Hash64"),
    ("bans", "sim/net/a.cc", "// TODO: later", "finish it"),
    ("bans", "tools/explain/story/a.cc", "const size_t at = anomaly.text.find(kPhrase);", "not searched"),
    ("bans", "tools/explain/a.cc", 'if (said.find(" exited with ") != std::string::npos) return;', "not searched"),
    ("bans", "tools/cli/a.cc", 'RunCommand({"explain", run}, console);', "another command"),
    ("bans", "tools/workflow/a.cc", "ReadRecord(LatestIn(store));", "an older one"),
    ("bans", "tools/web/page/a.js", 'const says = !message.label.endsWith(" ok");', "not searched"),
    ("bans", "tools/web/page/a.js", 'const name = fault.text.split(":")[0];', "not searched"),
    ("config-fields", "tools/run/config.h", "struct RunConfig {\n  Texts files;\n  int seed = Option(&seed, 0, {});\n"
     "  bool is_late = false;  // not stored\n  NodeList old_nodes;\n};", ":5: old_nodes needs a row"),
    ("call-numbers", "sim/host/calls/a.cc", "if (nr == SYS_open) return;", "arm64 lacks SYS_open"),
    ("fault-names", "tools/run/a.cc", 'Find("stop-pause");', '"stop-pause" names a fault'),
    ("fault-names", "sim/clients/a.cc", 'if (fault.f == "pause") return;', '"pause" names a fault'),
    ("citations", "sim/net/a.cc", "// Ordered as absent.md says.", "absent.md"),
    ("function-length", "sim/a.cc", "namespace {\n" + function("int F(Options o = {}) {", 71) + "}", ":2: F has 71"),
    ("function-length", "sim/a.h", "class A {\n public:\n" + function("A() : b_{1} {", 71) + "};", ":3: A has 71"),
    ("function-length", "sim/a.cc", function("bool A::operator==(A a) const {", 71), "operator== has 71"),
    ("function-length", "sim/a.cc", "// Longer than 70 lines:\n" + function("struct stat F() {", 71), "F has 71"),
    ("hash-order", "sim/net/a.cc", "absl::flat_hash_map<int, Box<int>> seen;\nfor (auto& [k, v] : seen) {}", ":2: seen"),
    ("includes", "checkers/a.cc", include("sim/loop/simulation.h"), "may not include"),
    ("includes", "sim/base/a.cc", include("sim/history/op.h"), "may not include"),
    ("includes", "sim/host/a.cc", include("sim/loop/simulation.h"), "may not include"),
    ("includes", "tools/run/a.cc", include("tools/explain/words/sentence.h"), "may not include"),
    ("includes", "tools/run/a.cc", include("tools/store/store.h"), "may not include"),
    ("includes", "tools/store/a.cc", include("tools/web/plot/plot.h"), "may not include"),
    ("includes", "tools/search/a.cc", include("tools/explain/report.h"), "may not include"),
    ("includes", "tools/trace/a.cc", include("tools/containers/images/image.h"), "may not include"),
    ("includes", "workloads/a.cc", include("tools/run/run.h"), "may not include"),
    ("includes", "workloads/a.cc", include("workload.h"), "path from the root"),
    ("journal-readers", "tools/explain/a.cc", "\nJournalReader reader(path);", ":2: JournalReader"),
    *(("kind-of-run", "tools/search/a.cc", code, "only tools/resolve knows") for code in (
        "if (!config.provenance.compose.empty()) return;",
        "if (std::ssize(best()->provenance.run_words) > 0) return;",
        "const auto& [compose, archives] = config\n    .provenance;",
        "const auto member = &RunConfig::provenance;",
        "bool IsCompose(const Provenance& from);",
        "#define KIND(run) (run).provenance",
        "using namespace node_kind;",
        include("tools/run/node_json.h") + "\nif (WriteCommand(config).is_null()) return;",
        'const Json json = ConfigToJson(config);\nif (json.Find("docker")) return;')),
    ("kind-of-run", "tools/run/run.cc", "if (config.provenance.workload != name) return;", ":1: provenance"),
    ("links", ".github/a.md", "\n[a `b`\nc](absent.md)", ":3: absent.md"),
    ("links", "docs/a.md", "![a](page.png)", "does not exist"),
    ("links", "docs/a.md", "[a]: ../../README.md", "does not exist"),
    ("links", "docs/a.md", "[a](page.md#comment)", "no heading"),
    ("links", "docs/a.md", "[a](page.md#twice-2)", "no heading"),
    ("links", "docs/a.md", "[a](../sim/net#absent)", "no heading"),
    ("links", "docs/a.md", "# Title\n[a](#Title)", "no heading"),
    ("readme-length", "sim/README.md", "word " * 151, "151 words"),
    ("shape", "sim/net/a.cc", "x" * 121, "121 columns"),
    ("shape", "sim/net/a.cc", "x\n" * 601, "601 lines"),
    ("shape", "sim/net/string_util.h", "", "name the thing"),
    ("top-level", "notes", "", "top level"),
    ("type-names", "tools/run/a.cc", "namespace gyre {\nnamespace {\nclass Taken final : public B {};\n}\n}", ":3: gyre::"),
    ("type-names", "tools/run/a.h", "namespace gyre { enum class Taken : int { kA }; }", "checkers/types.h:2"),
    ("type-names", "tools/run/a.h", "namespace gyre { using Box = std::function<void()>; }", "checkers/types.h:3"),
    ("type-names", "tools/run/a.h", "namespace gyre::inner { struct Taken {}; }", "gyre::inner::Taken"),
    ("type-names", "tools/run/a.h", "namespace gyre { struct Registers {}; }", "gyre::Registers"),
    ("words", "docs/a.md", "Text.\nMended.", ':2: "Mended": write "fix"'),
    ("words", "docs/a.md", "The node stood\nstill.", ':1: "stood still"'),
    ("words", "docs/a.md", "It is no `list`.", '"is no"'),
    ("words", "sim/a.cc", 'F(1\'000,\n  "it ended with "\n  "status 1");', ':2: "ended with status"'),
    ("words", "sim/a.cc", 'StrCat(text, " is no ", kind);', '"is no"'),
    ("words", "sim/a.cc", 'F("a\\ntime-out");', '"time-out"'),
    ("words", "tools/cli/a.cc", 'F(R"(usage: "a"\n  processor time)");', ':2: "processor time"'),
    ("words", "tools/web/page/a.js", "const a = `${b ? `still under way` : c}`;", '"under way"'),
    ("words", "tools/web/page/a.html", "<p>A mishap</p>", '"mishap"'),
    ("words", "workloads/sdk/go/a.txt", "// Faults befall the node.", '"befall"'),
]


def self_test(rules: Mapping[str, Rule]) -> list[str]:
    """One line for each failure."""
    def breaches(files: Mapping[str, str]) -> list[tuple[str, str]]:
        return [(name, breach) for name, rule in rules.items() for breach in rule(files)]

    failures = [f"{name} reports a clean file: {breach}" for name, breach in breaches(CLEAN)]
    failures += [f"{name} has no planted breach" for name in rules if all(name != row[0] for row in PLANTED)]
    for name, path, text, expected in PLANTED:
        found = breaches({**CLEAN, path: text})
        if [rule for rule, _ in found] != [name] or not found[0][1].startswith(path) or expected not in found[0][1]:
            failures.append(f"{path}: expected one breach of {name} with '{expected}', got {found}")
    return failures
