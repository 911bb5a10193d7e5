// `gyre check`: judges histories from files.
#include <algorithm>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/history/edn.h"
#include "sim/history/edn_json.h"
#include "sim/history/labelled.h"
#include "tools/base/plural.h"
#include "tools/cli/check_judgement.h"
#include "tools/cli/command.h"
#include "tools/explain/words/anomaly.h"
#include "tools/pack/open_pack.h"
#include "tools/resolve/workload_options.h"
#include "tools/run/config.h"
#include "tools/run/expectation.h"
#include "tools/store/run_record.h"
#include "tools/web/plot/cycle_picture.h"
#include "workloads/judges.h"

namespace gyre {
namespace {

constexpr size_t kAnomaliesShown = 3;

struct CheckCommandOptions {
  std::string workload = Option(&workload, "", {.name = "workload",
                                                .takes = "KIND",
                                                .help = "Kind of history (default: detected)",
                                                .letter = 'w'});
  std::string properties = Option(
      &properties, "", {.name = "properties", .takes = "PROGRAM", .help = "Program that checks a stored run's events"});
  std::string format = Option(&format, "auto", {.name = "format",
                                                .takes = "NAME",
                                                .help = "auto, awdit, cases, csv, edn, gyre, json, log or plume",
                                                .choices = "auto awdit cases csv edn gyre json log plume"});
  std::string opts = Option(&opts, "", {.name = "opts",
                                        .takes = "OBJECT",
                                        .help = "Checker options, as a JSON or EDN object"});
  std::optional<std::string> initial = Option(&initial, {}, {.name = "initial",
                                                             .takes = "VALUE",
                                                             .help = "Initial value, as JSON or EDN (default: null)"});
  std::string nil_read = Option(&nil_read, "", {.name = "nil-read",
                                                .takes = "NAME",
                                                .help = "Meaning of a nil read: any or absent",
                                                .choices = "absent any"});
  std::string failed_cas = Option(&failed_cas, "", {.name = "failed-cas",
                                                    .takes = "NAME",
                                                    .help = "Meaning of a failed cas: nothing or mismatch",
                                                    .choices = "mismatch nothing"});
  std::vector<std::string> consistency_models = Option(&consistency_models, {},
                                                       {.name = "consistency-models",
                                                        .takes = "A,B",
                                                        .help = "Models that transactions must satisfy",
                                                        .choices = ConsistencyModelChoices});
  std::string parity = Option(&parity, "", {.name = "parity",
                                            .takes = "NAME",
                                            .help = "Checking rules: jepsen, maelstrom or ours",
                                            .choices = "jepsen maelstrom ours"});
  std::string pictures = Option(&pictures, "", {.name = "pictures",
                                                .takes = "DIR",
                                                .help = "Draw each cycle as an SVG file in DIR"});
  bool keyed = Option(&keyed, false, {.name = "keyed",
                                      .help = "Values are [key, value]; check keys separately"});
  bool linearizable = Option(&linearizable, false, {.name = "linearizable",
                                                    .help = "Sets: every later read must have the element"});
  bool expect = Option(&expect, false, {.name = "expect",
                                        .help = "Compare with the file's expected results"});
  bool json = Option(&json, false, {.name = "json", .help = "Print a JSON object for each history"});
};

// What the command was asked, the options of judges gathered in `opts`.
struct CheckRequest : JudgementRequest {
  CheckCommandOptions flags;
  Notation notation = Notation::kAuto;
};

struct CheckCounts {
  size_t valid = 0;
  size_t invalid = 0;
  size_t unknown = 0;
  size_t unread = 0;
  size_t agreeing = 0;
  size_t differing = 0;
  PictureCounts pictures;
};

// What came of one history.
struct CheckedHistory : CheckOutcome {
  explicit CheckedHistory(CheckOutcome judgement) : CheckOutcome(std::move(judgement)) {}

  std::string name;  // for people
  LabelledHistory history;
  Json result;  // PlainResults of its details
  std::vector<std::string> differences;
  std::vector<std::string> pictures;  // paths
  bool compared = false;
};

// All kinds, in lines of help.
std::string Kinds() {
  std::vector<std::string> kinds;
  for (const Judge& judge : Judges()) kinds.emplace_back(judge.kind);
  return Hanging("Kinds: ", absl::StrJoin(kinds, ", "));
}

// A value as JSON or, if it is none, as EDN: {"x": 0} or {:x 0}.
absl::StatusOr<Json> ParseValue(const std::string& text) {
  absl::StatusOr<Json> json = ParseJson(text);
  if (json.ok()) return json;
  const absl::StatusOr<Edn> edn = ParseEdn(text);
  return edn.ok() ? ToJson(*edn) : json;
}

absl::StatusOr<CheckRequest> MakeRequest(const CheckCommandOptions& flags) {
  CheckRequest request;
  request.flags = flags;
  request.kind = flags.workload;
  if (flags.parity == "jepsen") request.parity = Parity::kJepsen;
  if (flags.parity == "maelstrom") request.parity = Parity::kMaelstrom;
  if (flags.parity == "ours") request.parity = Parity::kOurs;
  const absl::StatusOr<Notation> notation = ParseNotation(flags.format);
  if (!notation.ok()) return notation.status();
  request.notation = *notation;
  if (!flags.opts.empty()) {
    const absl::StatusOr<Json> opts = ParseValue(flags.opts);
    if (!opts.ok() || !opts->is_object()) {
      return absl::InvalidArgumentError(Concat("--opts takes an object such as {\"init\": 0}, not '", flags.opts, "'"));
    }
    request.opts = *opts;
  }
  if (flags.initial.has_value()) {
    const absl::StatusOr<Json> initial = ParseValue(*flags.initial);
    if (!initial.ok()) {
      return absl::InvalidArgumentError(
          Concat("--initial takes a JSON or EDN value, not '", *flags.initial, "'"));
    }
    request.opts.Set("init", *initial);
  }
  if (!flags.nil_read.empty()) request.opts.Set("nil-read", flags.nil_read);
  if (!flags.failed_cas.empty()) request.opts.Set("failed-cas", flags.failed_cas);
  if (!flags.consistency_models.empty()) {
    request.opts.Set("consistency-models",
                     Json::Array(flags.consistency_models.begin(), flags.consistency_models.end()));
  }
  if (flags.keyed) request.opts.Set("keyed", true);
  if (flags.linearizable) request.opts.Set("linearizable?", true);
  if (!flags.properties.empty()) {
    std::vector<std::string> ignored;
    const absl::Status status = ResolveProperties(flags.properties, &ignored, &request.properties.emplace());
    if (!status.ok()) return status;
  }
  if (!IsWorkloadCommand(flags.workload)) return request;
  if (request.opts.AsObject().size() > (flags.keyed ? 1 : 0)) {
    return absl::InvalidArgumentError("A workload program sets its own options. Only --keyed applies to it.");
  }
  absl::StatusOr<std::unique_ptr<WorkloadProgram>> program = StartWorkloadCommand(flags.workload);
  if (!program.ok()) return program.status();
  request.program = *std::move(program);
  return request;
}

Json AnomalyTypes(const CheckedHistory& judged) {
  if (const Json* types = judged.result.Find("anomaly-types")) return *types;
  std::set<std::string> kinds;
  for (const Anomaly& anomaly : judged.verdict.anomalies) kinds.insert(anomaly.kind);
  return Json::Array(kinds.begin(), kinds.end());
}

Json ToJson(const CheckedHistory& judged) {
  Json::Object members = {{"id", judged.history.id.empty() ? judged.name : judged.history.id},
                          {"kind", judged.kind},
                          {"valid", ToJson(judged.verdict.valid)},
                          {"anomaly-types", AnomalyTypes(judged)}};
  const Json* ruled_out = judged.result.Find("not");
  members.emplace_back("not", ruled_out == nullptr ? Json(Json::Array()) : *ruled_out);
  Json json(std::move(members));
  for (const auto& [name, value] : judged.result.AsObject()) {
    if (json.Find(name) == nullptr) json.Set(name, value);
  }
  if (judged.keyed) json.Set("keyed", true);
  if (!judged.notes.empty()) json.Set("notes", Json::Array(judged.notes.begin(), judged.notes.end()));
  if (judged.compared) {
    json.Set("agrees", judged.differences.empty());
    if (!judged.differences.empty()) {
      json.Set("differences", Json::Array(judged.differences.begin(), judged.differences.end()));
    }
  }
  return json;
}

std::string Indented(std::string_view text) {
  return absl::StrReplaceAll(EscapeLines(ToStd(absl::StripTrailingAsciiWhitespace(ToAbsl(text)))), {{"\n", "\n    "}});
}

std::string ToText(const CheckedHistory& judged) {
  std::string word = absl::AsciiStrToUpper(ToAbsl(ToString(judged.verdict.valid)));
  word.resize(8, ' ');
  std::string text = Concat(word, " ", EscapeForTerminal(judged.name));
  if (judged.kind_was_found) {
    text += Concat("  (", judged.kind, judged.keyed ? " --keyed" : "", ", detected)");
  } else if (!judged.kind.empty()) {
    text += Concat("  (", EscapeForTerminal(judged.kind), ")");
  }
  text += "\n";
  if (const Json* error = judged.result.Find("error"); error != nullptr && judged.verdict.anomalies.empty()) {
    text += Concat("  ", Indented(error->is_string() ? error->AsString() : error->Dump()), "\n");
  }
  const std::vector<Anomaly>& anomalies = judged.verdict.anomalies;
  for (size_t i = 0; i < std::min(anomalies.size(), kAnomaliesShown); ++i) {
    const std::string words = TextOf(anomalies[i], *judged.history.history, judged.options);
    text += Concat("  ", anomalies[i].kind, ": ", Indented(words), "\n");
  }
  if (anomalies.size() > kAnomaliesShown) {
    text += Concat("  and ", anomalies.size() - kAnomaliesShown, " more; --json lists their kinds\n");
  }
  for (const std::string& note : judged.notes) text += Concat("  ", EscapeForTerminal(note), "\n");
  text += judged.printed;
  if (!judged.pictures.empty()) text += Concat("  Picture: ", ShellWord(judged.pictures.front()), "\n");
  for (const std::string& difference : judged.differences) {
    text += Concat("  NOT AS EXPECTED: ", EscapeForTerminal(difference), "\n");
  }
  return text;
}

void Count(const CheckedHistory& judged, CheckCounts* counts) {
  if (!judged.history.history.ok()) ++counts->unread;
  ++(judged.verdict.valid == Validity::kValid     ? counts->valid
     : judged.verdict.valid == Validity::kInvalid ? counts->invalid
                                                  : counts->unknown);
  if (judged.compared) ++(judged.differences.empty() ? counts->agreeing : counts->differing);
}

// Judges all histories of a source; false when one could not be read or judged.
bool CheckSource(const CheckRequest& request, const HistorySource& source, const Console& console,
                 CheckCounts* counts) {
  bool whole = true;
  ReadHistories(source.text, request.notation, [&](LabelledHistory labelled) {
    CheckedHistory judged(JudgeLabelled(request, source, &labelled));
    judged.name = source.name;
    if (!labelled.id.empty()) {
      judged.name = labelled.id;
    } else if (labelled.line > 1) {
      judged.name += Concat(":", labelled.line);
    }
    judged.history = std::move(labelled);
    if (!judged.status.ok()) {
      whole = false;
      const std::string where = judged.history.id.empty() ? source.name : Concat(source.name, ": ", judged.name);
      const std::string why(judged.status.message());  // a workload program's error has a traceback
      const bool has_program = request.program != nullptr || request.properties.has_value();
      console.Complain(Concat(EscapeForTerminal(where), ": ", has_program ? EscapeLines(why) : EscapeForTerminal(why)));
    }
    judged.result = PlainResults(judged.verdict.details);
    if (request.flags.expect && judged.history.expected.is_object()) {
      const Judge* judge = FindJudge(judged.kind);
      Json ours = judged.result;
      ours.Set("anomaly-types", AnomalyTypes(judged));
      judged.compared = true;
      const std::string_view compared = judge == nullptr ? "" : judge->compared;
      judged.differences = Differences(judged.history.expected, ours, compared);
      ours.Set("valid?", ToJson(judged.as_others));
      if (Differences(judged.history.expected, ours, compared).empty()) judged.differences.clear();
    }
    if (judged.status.ok() && !request.flags.pictures.empty()) {
      absl::StatusOr<std::vector<std::string>> pictures = WritePictures(
          request.flags.pictures, *judged.history.history, judged.verdict.anomalies, &counts->pictures);
      whole = whole && pictures.ok();
      if (pictures.ok()) judged.pictures = *std::move(pictures);
      if (!pictures.ok()) console.Complain(pictures.status());
    }
    Count(judged, counts);
    if (request.flags.json) {
      console.PrintLines(Concat(ToJson(judged).Dump(), "\n"));
    } else if (judged.status.ok()) {
      console.Print(ToText(judged));
    }
  });
  return whole;
}

ExitStatus ExitStatusOf(const CheckCounts& counts, bool whole, bool expect) {
  if (!whole) return ExitStatus::kUsage;
  if (expect) return counts.differing > 0 ? ExitStatus::kDisagrees : ExitStatus::kValid;
  if (counts.invalid > 0) return ExitStatus::kInvalid;
  return counts.unknown > 0 ? ExitStatus::kUnknown : ExitStatus::kValid;
}

std::string Totals(const CheckCounts& counts, bool expect) {
  const size_t all = counts.valid + counts.invalid + counts.unknown;
  std::string text = Concat("\n", Counted(all, "history", "histories"), ": ", counts.valid, " valid, ",
                            counts.invalid, " invalid, ", counts.unknown, " unknown.");
  if (counts.unread > 0) text += Concat(" ", counts.unread, " of them could not be read.");
  if (expect) {
    text += Concat(" ", counts.agreeing, " as expected, ", counts.differing, " not");
    const size_t unlabelled = all - counts.agreeing - counts.differing;
    text += unlabelled == 0 ? "." : Concat(", ", unlabelled, " without an expectation.");
  }
  return text + "\n";
}

std::string KindsAndStatuses() {
  return Concat(
      Kinds(),
      "\n\nExit status: 0 all valid, 1 some invalid, 2 some unknown, 4 not as expected (--expect), 254 unreadable");
}

ExitStatus Check(CommandLine<CheckCommandOptions>& line, const Console& console) {
  // Another compressed file is more likely a history.
  for (std::string& place : line.positional) {
    if (!place.ends_with(".pack") || !IsPack(place)) continue;
    const absl::StatusOr<std::string> pack = OpenPack(place);
    if (!pack.ok()) return Refuse(pack.status(), console);
    place = *pack + kRunOfPack;
  }
  const absl::StatusOr<CheckRequest> request = MakeRequest(line.options);
  if (!request.ok()) return Refuse(request.status(), console);
  CheckCounts counts;
  bool whole = true;
  for (const std::string& word : line.positional) {
    for (const std::string& path : HistoryPathsIn(word)) {
      const absl::StatusOr<HistorySource> source = OpenHistorySource(path);
      if (!source.ok()) console.Complain(source.status());
      whole = source.ok() && CheckSource(*request, *source, console, &counts) && whole;
    }
  }
  const size_t all = counts.valid + counts.invalid + counts.unknown;
  const bool expect = request->flags.expect;
  if (!request->flags.json && (all > 1 || expect)) console.Print(Totals(counts, expect));
  return ExitStatusOf(counts, whole, expect);
}

const Subcommand<CheckCommandOptions> kCheckCommand(
    {.name = "check",
     .words = "[-w KIND] FILE...",
     .summary = "Check histories from files",
     .about = "Checks histories for anomalies. FILE can be a run directory from gyre, Jepsen or etcd's robustness "
              "tests, a pack named *.pack, Jepsen's history.edn, history.txt or log, your own operations as JSON or "
              "CSV, or - for standard input. Histories from other tools are checked by Jepsen's current rules, and "
              "gyre's histories by gyre's rules.",
     .example = "gyre check -w cas-register --initial 0 history.edn",
     .least = 1,
     .most = CommandForm::kAny,
     .question = "Which history? Give a file or a run directory: gyre check -w cas-register history.edn",
     .more = KindsAndStatuses},
    Check);

}  // namespace
}  // namespace gyre
