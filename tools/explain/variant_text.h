// Formats the result of a variant search as text and as JSON. Pure functions.
#pragma once

#include <string>

#include "tools/variants/judge.h"

namespace gyre {

std::string DescribeMissedPauses(const MissedPauses& missed);

// Empty if `run` is not invalid, or has the saved failure.
std::string DescribeOtherFailure(const SavedFailure& saved, const RunSummary& run);

// One line on the runs of the search, without a line break.
std::string DescribeSearch(const VariantSearch& search, const SavedFailure& saved);
// Lines on what the search tried, and on how far a pass can be trusted. `config` is the replay. `store` has a failing
// run that the report does not show, or is empty. `may_be_fix`: the user has edited the program since the failure.
std::string DescribeVerdict(const ReplayVerdict& verdict, const SavedFailure& saved, const RunConfig& config,
                            const std::string& store, bool may_be_fix);
// The command that records the fix in the seed file, or an empty text if there is nothing to record.
std::string AdviceToRecordFix(const ReplayVerdict& verdict, const Recorded& recorded, const std::string& path);

// The line that `gyre save` prints about its calibration.
std::string DescribeCalibration(const SavedFailure& saved);

// Sets "answer" and "variants". `store` is the directory of the variant that fails, or empty.
void AddToJson(const ReplayVerdict& verdict, const Recorded& recorded, const RunConfig& config,
               const std::string& store, Json* json);

// The obligation that the fix holds. `shown` is the result of ReplayVerdict::Applied.
Obligation FixObligationOf(const ReplayVerdict& verdict, const SavedFailure& saved, const RunSummary& shown);
// Appends to "obligations".
void AddToJson(const Obligation& fix, Json* json);

}  // namespace gyre
