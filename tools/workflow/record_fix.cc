#include "tools/workflow/record_fix.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "tools/base/interrupt.h"
#include "tools/explain/variant_text.h"
#include "tools/workflow/replay.h"
#include "tools/workflow/saved_test.h"

namespace gyre {
namespace {

using TestNames = std::pair<std::string, std::string>;  // old and new

std::string WithRenamedWords(std::string text, const TestNames& names) {
  const auto is_in_word = [&](size_t at) {
    return at < text.size() && (absl::ascii_isalnum(text[at]) || text[at] == '_');
  };
  for (size_t at = 0; (at = text.find(names.first, at)) != std::string::npos; ++at) {
    if ((at > 0 && is_in_word(at - 1)) || is_in_word(at + names.first.size())) continue;
    text.replace(at, names.first.size(), names.second);
    at += names.second.size() - 1;
  }
  return text;
}

void RenameInFields(const TestNames& names, std::string_view field, Json* json) {
  constexpr std::string_view kFields[] = {"args", "listed_test", "message", "site", "test", "words"};
  if (field == "operations") return;
  if (json->is_string() && std::ranges::count(kFields, field) > 0) *json = WithRenamedWords(json->AsString(), names);
  for (size_t i = 0; json->is_array() && i < json->AsArray().size(); ++i)
    RenameInFields(names, field, &json->AsArray()[i]);
  if (!json->is_object()) return;
  for (auto& [name, value] : json->AsObject()) RenameInFields(names, name, &value);
}

}  // namespace

FixResult RecordFix(const std::string& path, const std::string& story, VariantSearchOptions options,
                    const Console& console) {
  if (const absl::Status prepared = PrepareSeedFiles({path}); !prepared.ok()) return {.error = prepared};
  const absl::StatusOr<OpenedSeed> seed = OpenSeed(path);
  if (!seed.ok() || !seed->recorded.failure.has_value()) return {};
  RunSurroundings surroundings;
  surroundings.interrupted = InterruptFlag();
  const absl::StatusOr<ComparedReplay> replay = ReplaySeed(*seed, surroundings);
  if (!replay.ok() || !replay->digests.has_edits) return {};
  options.is_for_proof = true;
  const ReplayVerdict verdict =
      JudgeRecorded(path, seed->recorded, seed->config, replay->scenario, options, {}, console);
  if (Interrupted()) return {.error = absl::CancelledError()};
  SavedFailure failure = *seed->recorded.failure;
  const bool is_other = verdict.search && !verdict.search->same && verdict.search->problem().has_value();
  const std::string store = is_other ? StoreVariant(verdict.search->problem()->config) : "";
  FixResult result = {.evidence = DescribeOtherFailure(failure, replay->scenario.summary) +
                                  DescribeVerdict(verdict, failure, seed->config, store, true)};
  const bool is_only_in_test = verdict.search && verdict.search->other_faults + verdict.search->fresh > 0;
  if (verdict.answer == ReplayAnswer::kStillFails && !is_only_in_test) return result;
  if (verdict.answer != ReplayAnswer::kPasses || !verdict.search.has_value()) {
    const bool may_be_renamed = !failure.identity.test.empty() && verdict.answer != ReplayAnswer::kStillFails &&
                                !(verdict.search && verdict.search->is_gone());
    result.error =
        absl::AbortedError(Concat(EscapeForTerminal(path), " is unchanged, because its replay does not pass.",
                                  may_be_renamed ? " If the test has a new name, add --rename OLD=NEW." : ""));
    return result;
  }
  failure.fixed = {verdict.search->passed, verdict.search->fresh_passed, !verdict.search->doubt.empty()};
  result.error = EditSeedFile(path, [&](Json* json) {
    if (!story.empty()) json->Set("story", story);
    json->Set("expect", Json::ObjectOf({{"valid", true}, {"anomaly", Json()}}));
    json->Set("failure", ToJson(failure));
  });
  result.is_recorded = result.error.ok();
  return result;
}

absl::Status RenameTest(const std::string& path, const std::string& rename) {
  const TestNames names = absl::StrSplit(rename, absl::MaxSplits('=', 1));
  if (names.first.empty() || names.second.empty()) {
    return absl::InvalidArgumentError("--rename takes the old and the new name: --rename test_old=test_new");
  }
  bool has_name = false;
  absl::Status written = EditSeedFile(path, [&](Json* json) {
    const Json before = *json;
    RenameInFields(names, "", json);
    has_name = *json != before;
  });
  if (!written.ok() || has_name) return written;
  return absl::NotFoundError(
      EscapeForTerminal(Concat("--rename: ", path, " names no test '", names.first, "'. Give the old name first.")));
}

}  // namespace gyre
