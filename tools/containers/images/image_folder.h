// An image's directory in the store: files/ has its files, config.json its original configuration, and image.json a
// record of the unpacking. Plain values, any thread.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace gyre {

struct ImageRecord {
  uint64_t bytes = 0;    // of the files of its layers
  int64_t unpacked = 0;  // seconds since 1970
  // Zero if all files have the owners that the image specifies. Otherwise, the number of user ids that were available
  // at the time. The image is worth unpacking again once more ids are available.
  uint32_t ids = 0;
  std::string archive = {};  // absolute path of the file that it came from; empty: it came from an engine

  bool operator==(const ImageRecord& other) const = default;
};

inline std::string ImageFilesIn(const std::string& folder) { return folder + "/files"; }
// `config` is the configuration's text, byte for byte.
absl::Status WriteImageRecord(const std::string& folder, const std::string& config, const ImageRecord& record);
absl::StatusOr<ImageRecord> ReadImageRecord(const std::string& folder);
absl::StatusOr<std::string> ReadImageConfigText(const std::string& folder);

}  // namespace gyre
