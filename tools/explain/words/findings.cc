#include "tools/explain/words/findings.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/time_words.h"
#include "tools/explain/words/finding_sentences.h"
#include "tools/explain/words/layout.h"
#include "tools/explain/words/template.h"

namespace gyre {
namespace {

constexpr size_t kEventBytes = 2'000;
// In Sentence::text, ends the part by which setup failures are grouped.
constexpr char kAlike = '|';

// The context that all sentences of one finding share.
struct Scene {
  std::string_view node;
  Instant time;
  const Wording* wording;
  const Json* outer = nullptr;  // for nested facts, the enclosing facts

  // Facts that do not belong to a finding carry their own node and time.
  Scene(const Json& facts, std::string_view name, Instant when, const Wording& how)
      : node(name), time(when), wording(&how) {
    const Json* at = facts.Find("at_ns");
    if (at != nullptr && at->is_int()) time = Instant(at->AsInt());
    const Json* of = facts.Find("node");
    if (node.empty() && of != nullptr && of->is_string()) node = of->AsString();
  }
  std::string At() const { return wording->says_when ? Concat(" at ", TimeInWords(time)) : ""; }
};

MarkedText Text(const Json& facts, const Scene& scene);
MarkedText SetupInWords(const Json& facts, const Wording& wording);

// Formats one fact for a sentence.
std::string ValueInWords(std::string_view name, const Json& value, const Scene& scene) {
  if (value.is_string()) return name == "stderr" ? QuotedLines(value.AsString()) : value.AsString();
  if (value.is_int() && name.ends_with("_ns")) return TimeInWords(Instant(value.AsInt()));
  if (value.is_object()) return Text(value, scene).text;
  if (!value.is_array()) return value.Dump();
  std::string list;
  for (const Json& each : value.AsArray()) {
    const std::string words = ValueInWords("", each, scene);
    list += Concat(!each.is_object() ? "\n  " : list.empty() || words.starts_with('\n') ? "" : "; ", words);
  }
  return list;
}

std::optional<std::string> AdviceCalled(std::string_view name, const Scene& scene) {
  constexpr std::pair<std::string_view, std::string_view Advice::*> kMembers[] = {
      {"encode", &Advice::encode},   {"flush", &Advice::flush},       {"log", &Advice::log},
      {"newline", &Advice::newline}, {"one_line", &Advice::one_line}, {"run", &Advice::run}};
  for (const auto& [member, advice] : kMembers) {
    if (member != name) continue;
    const auto own = scene.wording->own_programs.find(std::string(scene.node));
    const Program& program = own == scene.wording->own_programs.end() ? scene.wording->program : own->second;
    return std::string(AdviceFor(LanguageOf(program)).*advice);
  }
  return std::nullopt;
}

// The blank {exited}. The fact "how" is "exit 1" or "signal 11 (SIGSEGV)".
std::optional<std::string> ExitInWords(const Json& facts) {
  constexpr std::string_view kExit = "exit ";
  const Json* fact = facts.Find("how");
  if (fact == nullptr || !fact->is_string()) return std::nullopt;
  const std::string& how = fact->AsString();
  if (how.starts_with(kExit)) return Concat("exited with status ", how.substr(kExit.size()));
  return how.starts_with("signal ") ? Concat("was killed by ", how) : Concat("terminated (", how, ")");
}

// Returns nullopt if there is no such fact.
std::optional<std::string> ValueOf(std::string_view name, const Json& facts, const Scene& scene) {
  if (name == "at") return scene.At();
  if (const Json* fact = facts.Find(name)) {
    Scene inner = scene;
    inner.outer = &facts;
    return ValueInWords(name, *fact, inner);
  }
  if (const Json* fact = scene.outer == nullptr ? nullptr : scene.outer->Find(name)) {
    return ValueInWords(name, *fact, scene);
  }
  if (name == "exited") return ExitInWords(facts);
  if (name == "node") return std::string(scene.node);
  return AdviceCalled(name, scene);
}

// Fills in the template. Returns nullopt if a fact is missing.
std::optional<MarkedText> Filled(std::string_view text, const Json& facts, const Scene& scene) {
  return FillTemplate(text, [&](std::string_view name) { return ValueOf(name, facts, scene); });
}

const Sentence* SentenceOf(const Json& facts) {
  const Json* what = facts.Find("what");
  return what != nullptr && what->is_string() ? FindSentence(what->AsString()) : nullptr;
}

// Unknown facts, from a later release or a damaged journal, are printed as JSON.
MarkedText Text(const Json& facts, const Scene& scene) {
  const Sentence* sentence = SentenceOf(facts);
  if (sentence == nullptr) return {facts.Dump()};
  if (facts.Find("failures") != nullptr) return SetupInWords(facts, *scene.wording);
  MarkedText text = Filled(sentence->text, facts, scene).value_or(MarkedText{facts.Dump()});
  if (facts.Find("is_last") != nullptr) text.text += "\nMore findings of this kind are not listed.";
  return text;
}

std::string SubjectOf(const Json& facts, const Scene& scene) {
  const Sentence* sentence = SentenceOf(facts);
  switch (sentence == nullptr ? Lead::kName : sentence->subject) {
    case Lead::kNone:
      return "";
    case Lead::kName:
      return Concat(scene.node, " ");
    case Lead::kNameAndTime:
      return Concat(scene.node, scene.At(), " ");
    case Lead::kNode:
      return Concat("node ", scene.node, " ");
    case Lead::kNodeSays:
      return Concat("node ", scene.node, ": ");
  }
  return "";
}

const Json::Array& ListIn(const Json& facts, std::string_view name) {
  static const Json::Array* const none = new Json::Array;
  const Json* list = facts.Find(name);
  return list != nullptr && list->is_array() ? list->AsArray() : *none;
}

// Lists the nodes that failed setup. Nodes that failed in the same way are grouped, with the first as the example.
MarkedText SetupInWords(const Json& facts, const Wording& wording) {
  struct Failure {
    MarkedText alike;
    MarkedText example;
    std::vector<std::string> nodes;
  };
  std::vector<Failure> failures;
  for (const Json& each : ListIn(facts, "failures")) {
    const Scene scene(each, "", Instant(), wording);
    const std::string node(scene.node);
    const Sentence* sentence = SentenceOf(each);
    const std::string_view text = sentence == nullptr ? "" : sentence->text;
    const size_t end = std::min(text.find(kAlike), text.size());
    Failure failure{Filled(text.substr(0, end), each, scene).value_or(MarkedText()),
                    Filled(text.substr(std::min(end + 1, text.size())), each, scene).value_or(MarkedText()),
                    {}};
    auto same = std::find_if(failures.begin(), failures.end(),
                             [&](const Failure& other) { return other.alike.text == failure.alike.text; });
    if (same == failures.end()) same = failures.insert(same, std::move(failure));
    if (same->nodes.empty() || same->nodes.back() != node) same->nodes.push_back(node);
  }
  std::vector<std::string> all;
  for (const Json& name : ListIn(facts, "nodes")) all.push_back(name.is_string() ? name.AsString() : "");
  MarkedText words;
  for (const auto& [alike, example, nodes] : failures) {
    if (!words.text.empty()) words.text.push_back('\n');
    if (example.text.empty()) {
      words += Marked(NameNodes(all, nodes), " ", alike);
      continue;
    }
    words += Marked(nodes[0], " ", alike, example);
    const std::vector<std::string> others(nodes.begin() + 1, nodes.end());
    if (!others.empty()) words += Marked("\nThe same happened on ", NameNodes(all, others), ".");
  }
  return words;
}

}  // namespace

MarkedText MarkedInWords(const RunFinding& finding, const Wording& wording) {
  const Scene scene(finding.facts, finding.node, finding.time, wording);
  MarkedText text = Marked(SubjectOf(finding.facts, scene), Text(finding.facts, scene));
  const Json* cause = finding.facts.Find("cause");
  if (cause == nullptr) return text;
  MarkedText causes = Text(*cause, scene);
  if (const Json* second = finding.facts.Find("second_cause")) causes += Marked("\nAlso, ", Text(*second, scene));
  return Marked(causes, "\nResult: ", text);
}

std::string InWords(const RunFinding& finding, const Wording& wording) { return MarkedInWords(finding, wording).text; }

std::string DeedInWords(const RunFinding& finding, const Wording& wording) {
  const Scene scene(finding.facts, finding.node, finding.time, wording);
  return finding.facts.Find("cause") != nullptr ? InWords(finding, wording) : Text(finding.facts, scene).text;
}

std::string InWords(const JournalRecord& record, std::string_view node, const Wording& wording) {
  const absl::StatusOr<Json> facts = ParseJson(record.facts);
  if (!facts.ok()) return std::string(record.text);
  return InWords(RunFinding{record.time, std::string(node), "", *facts}, wording);
}

std::string InWords(const TraceEvent& event, const Trace& trace, const Wording& wording) {
  const std::string_view node = event.node < trace.endpoints.size() ? trace.endpoints[event.node].name.c_str() : "";
  JournalRecord record;
  record.time = event.time;
  record.text = event.text;
  record.facts = event.facts;
  return InWords(record, node, wording).substr(0, kEventBytes);
}

Wording WordingOf(const RunConfig& config) {
  Wording wording{.program = config.program};
  for (const NodeConfig& node : config.nodes) {
    if (node.program.has_value() && !node.container.has_value()) wording.own_programs[node.name] = *node.program;
  }
  return wording;
}

std::string EndInWords(const Json& facts, const Wording& wording) {
  return facts.is_null() ? "" : InWords(RunFinding{Instant(), "", "", facts}, wording);
}

std::string InOneLine(std::string_view text) {
  const std::string_view first = text.substr(0, text.find('\n'));
  return first.ends_with(':') || first.ends_with('?') ? JoinedLines(text) : std::string(first);
}

bool WordExceptions(const Wording& wording, History* history) {
  const auto has_facts = [](const Op& op) { return op.exception.Find("facts") != nullptr; };
  if (std::none_of(history->ops().begin(), history->ops().end(), has_facts)) return false;
  std::vector<Op> ops = history->ops();
  for (Op& op : ops) {
    if (!has_facts(op)) continue;
    const RunFinding finding{op.time, op.exception.Find("node")->AsString(), "", *op.exception.Find("facts")};
    std::string message = InWords(finding, wording);
    op.error = Concat("indeterminate: ", message.substr(0, message.find('\n')));
    op.exception = Json::ObjectOf({{"class", *op.exception.Find("class")}, {"message", std::move(message)}});
  }
  absl::StatusOr<History> worded = History::Make(std::move(ops));
  CHECK_THAT(worded.ok(), worded.status().ToString());
  *history = *std::move(worded);
  return true;
}

Json Said(std::string_view sentence) { return Json::ObjectOf({{"what", "text"}, {"text", sentence}}); }

}  // namespace gyre
