#include "sim/base/json_values.h"
#include "sim/history/labelled.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/history/edn.h"
#include "sim/history/history_files.h"
#include "sim/history/jepsen_log.h"
#include "sim/history/lines.h"
#include "sim/history/record_table.h"
#include "sim/history/records.h"
#include "sim/history/session_text.h"

namespace gyre {
namespace {

constexpr const char* kFormatNames[] = {"auto", "awdit", "cases", "csv", "edn", "gyre", "json", "log", "plume"};
constexpr size_t kBytesThatTell = 4096;  // a notation

absl::Status AddRecords(Json entries, Records* records) {
  if (!entries.is_array()) return absl::InvalidArgumentError("the history must be an array of entries");
  for (size_t i = 0; i < entries.AsArray().size(); ++i) {
    if (const absl::Status status = records->Add(std::move(entries.AsArray()[i])); !status.ok()) {
      return absl::InvalidArgumentError(Concat("entry ", i, " of the history: ", status.message()));
    }
  }
  return absl::OkStatus();
}

// The records in an object that only wraps them, as {"operations": [...]} or PowerShell's {"value": [...], "Count": 4}.
Json* WrappedRecords(Json& json) {
  if (!json.is_object()) return nullptr;
  Json* list = nullptr;
  for (auto& [name, value] : json.AsObject()) {
    if (!value.is_array() || value.AsArray().empty() || !value.AsArray()[0].is_object()) continue;
    if (list != nullptr) return nullptr;
    list = &value;
  }
  if (list == nullptr) return nullptr;
  const RecordFields fields(json);
  return fields.Find(RecordField::kType) == nullptr && fields.Find(RecordField::kF) == nullptr ? list : nullptr;
}

absl::Status ReadJsonRecords(std::string_view text, Records* records) {
  for (JsonValues values(text); values.More();) {
    absl::StatusOr<Json> json = values.Take();
    absl::Status status = json.status();
    if (json.ok()) {
      Json* wrapped = WrappedRecords(*json);
      status = wrapped == nullptr ? records->Add(*std::move(json)) : AddRecords(std::move(*wrapped), records);
    }
    if (!status.ok()) return absl::InvalidArgumentError(Concat("line ", values.line(), ": ", status.message()));
  }
  return absl::OkStatus();
}

absl::StatusOr<History> FromRecords(absl::FunctionRef<absl::Status(Records*)> read, LabelledHistory* labelled) {
  Records records;
  if (const absl::Status status = read(&records); !status.ok()) return status;
  // That a null says nothing is a convention of Knossos, which has no such records.
  if (records.has_operations() && labelled->opts.is_null()) labelled->opts = Json::ObjectOf({{"nil-read", "absent"}});
  const Overlap overlap = labelled->notation == Notation::kCases ? Overlap::kLeavesOpen : Overlap::kRefused;
  return std::move(records).Finish(overlap, &labelled->notes);
}

void TakeRuns(std::string_view text, absl::FunctionRef<void(LabelledHistory)> take) {
  LabelledHistory blank;
  blank.notation = Notation::kLog;
  absl::StatusOr<std::vector<LoggedRun>> runs = ParseJepsenLog(text);
  if (!runs.ok()) {
    blank.history = runs.status();
    return take(std::move(blank));
  }
  for (LoggedRun& run : *runs) {
    LabelledHistory labelled = blank;
    labelled.line = run.line;
    if (run.like_porcupines) labelled.opts = Json::ObjectOf({{"nil-read", "absent"}, {"failed-cas", "mismatch"}});
    labelled.history = History::Make(std::move(run.ops));
    take(std::move(labelled));
  }
}

// Whether a map with keywords comes first, but for comments, brackets and a record's tag; or nothing at all.
bool BeginsAsEdn(std::string_view text) {
  for (;; TakeLine(&text)) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n,[]()"), text.size()));
    if (!text.starts_with(';')) break;
  }
  if (text.starts_with("#_")) return true;
  if (text.starts_with('#')) text = Trimmed(text.substr(std::min(text.find_first_of("{ \n"), text.size())));
  return text.empty() || (text.starts_with('{') && Trimmed(text.substr(1)).starts_with(':'));
}

absl::StatusOr<History> FromEdn(std::string_view text) {
  absl::StatusOr<History> history = ParseHistory(text, HistoryFormat::kEdn);
  if (history.ok()) return history;
  const std::string_view start = Trimmed(text).substr(0, kBytesThatTell);
  if (BeginsAsEdn(text) && start.find(":valid?") == start.npos) return history;
  if (BeginsAsEdn(text)) return absl::InvalidArgumentError("these are the results of a run; give its history.edn");
  if (start.starts_with("{'") || start.starts_with("[{'")) {
    return absl::InvalidArgumentError("JSON has no single quotes; in Python, write each record with json.dumps");
  }
  return absl::InvalidArgumentError(
      Concat("a history cannot begin with '", Beginning(start),
             "'; expected EDN maps, JSON objects, a table with a header, or a Jepsen log with operations"));
}

// REQUIRES: `values` is at the first record.
Notation NotationOfJson(JsonValues values) {
  const std::string_view start = values.rest().substr(0, kBytesThatTell);
  const absl::StatusOr<Json> first = values.Take();
  const auto has = [&](std::string_view name) {
    return first.ok() ? first->Find(name) != nullptr : start.find(Concat("\"", name, "\"")) != start.npos;
  };
  if (has("gyre-history")) return Notation::kGyre;
  if (has("history")) return Notation::kCases;
  return has("logger_name") ? Notation::kLog : Notation::kJson;
}

absl::Status TakeText(const Json& json, std::string_view name, std::string* out) {
  const Json* member = json.Find(name);
  if (member == nullptr || member->is_null()) return absl::OkStatus();
  if (!member->is_string()) return absl::InvalidArgumentError(Concat("\"", name, "\" must be a string"));
  *out = member->AsString();
  return absl::OkStatus();
}

absl::StatusOr<History> FillCase(Json& json, LabelledHistory* labelled) {
  if (!json.is_object()) return absl::InvalidArgumentError("a case must be an object with a \"history\"");
  for (const auto& [name, text] :
       {std::pair{"id", &labelled->id}, {"workload", &labelled->kind}, {"kind", &labelled->kind}}) {
    if (const absl::Status status = TakeText(json, name, text); !status.ok()) return status;
  }
  for (const auto& [name, value] : {std::pair{"opts", &labelled->opts}, {"expected", &labelled->expected}}) {
    if (const Json* member = json.Find(name)) *value = *member;
  }
  if (json.Find("history") == nullptr) return absl::InvalidArgumentError("a case must have a \"history\"");
  return FromRecords([&](Records* records) { return AddRecords(json.Take("history"), records); }, labelled);
}

void TakeCase(absl::StatusOr<Json> json, size_t line, absl::FunctionRef<void(LabelledHistory)> take) {
  LabelledHistory labelled;
  labelled.line = line;
  labelled.notation = Notation::kCases;
  labelled.history = json.ok() ? FillCase(*json, &labelled) : absl::StatusOr<History>(json.status());
  if (!labelled.history.ok()) {
    labelled.history = absl::InvalidArgumentError(Concat("line ", line, ": ", labelled.history.status().message()));
  }
  take(std::move(labelled));
}

}  // namespace

absl::Span<const char* const> NotationNames() { return kFormatNames; }

absl::StatusOr<Notation> ParseNotation(std::string_view name) {
  const auto found = std::find(std::begin(kFormatNames), std::end(kFormatNames), name);
  if (found != std::end(kFormatNames)) return static_cast<Notation>(found - std::begin(kFormatNames));
  return absl::InvalidArgumentError(
      Concat("'", name, "' is not one of auto, awdit, cases, csv, edn, gyre, json, log and plume"));
}

Notation NotationOf(std::string_view text) {
  text = Trimmed(text);
  if (BeginsAsEdn(text)) return Notation::kEdn;
  JsonValues values(text);
  if (values.More() && values.rest().starts_with('{') && Trimmed(values.rest().substr(1)).starts_with('"')) {
    return NotationOfJson(values);
  }
  if (IsAwditText(text)) return Notation::kAwdit;
  if (IsPlumeText(text)) return Notation::kPlume;
  if (IsRecordTable(text)) return Notation::kCsv;
  return IsJepsenLog(text) ? Notation::kLog : Notation::kEdn;
}

void ReadHistories(std::string_view text, Notation notation, absl::FunctionRef<void(LabelledHistory)> take) {
  LabelledHistory labelled;
  labelled.notation = notation == Notation::kAuto ? NotationOf(text) : notation;
  switch (labelled.notation) {
    case Notation::kAwdit:
      labelled.kind = "rw-register";
      labelled.history = ParseAwditText(text);
      break;
    case Notation::kCases:
      for (JsonValues values(text); values.More();) TakeCase(values.Take(), values.line(), take);
      return;
    case Notation::kCsv:
      labelled.history = FromRecords([&](Records* records) { return ReadRecordTable(text, records); }, &labelled);
      break;
    case Notation::kEdn:
      labelled.history = FromEdn(text);
      break;
    case Notation::kGyre:
      labelled.history = ParseHistory(text, HistoryFormat::kJsonLines);
      break;
    case Notation::kJson:
      labelled.history = FromRecords([&](Records* records) { return ReadJsonRecords(text, records); }, &labelled);
      break;
    case Notation::kLog:
      return TakeRuns(text, take);
    case Notation::kPlume:
      labelled.kind = "rw-register";
      labelled.history = ParsePlumeText(text);
      break;
    case Notation::kAuto:
      CHECK(false);
  }
  take(std::move(labelled));
}

}  // namespace gyre
