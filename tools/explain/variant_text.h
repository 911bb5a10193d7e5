// Formats the result of a variant search as text and as JSON. Pure functions.
#pragma once

#include <string>

#include "tools/variants/variant_search.h"

namespace gyre {

std::string DescribeMissedPauses(const MissedPauses& missed);

// Empty if `run` is not invalid, or has the saved failure.
std::string DescribeOtherFailure(const SavedFailure& saved, const RunSummary& run);

// Text without a newline: "Still fails, in variant 3." or the counts of what was tried.
std::string HeadlineOf(const VariantSearch& search, const SavedFailure& saved);
// Lines on how far a search without a failure can be trusted, and on what would strengthen it. `config` is the replay.
std::string EvidenceOf(const VariantSearch& search, const RunConfig& config);
// The line that `gyre save` prints about its calibration.
std::string DescribeCalibration(const SavedFailure& saved);

// `store` is the directory of the variant that fails, or empty.
Json ToJson(const VariantSearch& search, const SavedFailure& saved, const RunConfig& config, const std::string& store);

}  // namespace gyre
