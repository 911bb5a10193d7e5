// Lays new files over an unpacked pack, to try a fix. The pack itself stays unchanged. One thread.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/base/owned_directory.h"
#include "tools/pack/pack_contents.h"
#include "tools/store/run_record.h"

namespace gyre {

// Returns a copy of the record's pack, in which the files of the checkout `project` and the program `bin` replace the
// recorded ones. Either may be empty.
absl::StatusOr<OwnedDirectory> OverlayPack(const RunRecord& record, const std::string& project, const std::string& bin);

// Keeps the copy next to its `pack`, for a stored run. Returns its new path.
absl::StatusOr<std::string> KeepOverlay(const std::string& pack, OwnedDirectory* overlay);
// Such a copy has files that were never shared.
inline bool IsKeptOverlay(const std::string& pack) { return pack.ends_with(".overlay"); }

// Gives a private file of an unpacked pack the content that `file` asks for: that of this machine's file, or a blank.
absl::Status RewriteInPack(const std::string& pack, const std::string& path, const PackedFile& file);

// The placeholders that a run of a pack has read. It got zeros instead of their content.
std::vector<std::string> PlaceholdersReadBy(const RunRecord& run);

}  // namespace gyre
