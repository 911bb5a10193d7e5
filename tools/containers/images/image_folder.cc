#include "tools/containers/images/image_folder.h"

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/json.h"

namespace gyre {
namespace {

constexpr int64_t kVersion = 1;
constexpr char kConfigFile[] = "/config.json";
constexpr char kRecordFile[] = "/image.json";

}  // namespace

absl::Status WriteImageRecord(const std::string& folder, const std::string& config, const ImageRecord& record) {
  const Json json = Json::ObjectOf({{"version", kVersion},
                                    {"bytes", record.bytes},
                                    {"unpacked", record.unpacked},
                                    {"ids", static_cast<uint64_t>(record.ids)},
                                    {"archive", record.archive}});
  absl::Status status = WriteFileAtomically(Concat(folder, kConfigFile), config);
  if (status.ok()) status = WriteFileAtomically(Concat(folder, kRecordFile), json.Dump() + "\n");
  return status;
}

absl::StatusOr<ImageRecord> ReadImageRecord(const std::string& folder) {
  const std::string path = Concat(folder, kRecordFile);
  const absl::StatusOr<std::string> text = ReadFile(path);
  if (!text.ok()) return text.status();
  const absl::StatusOr<Json> json = ParseJson(*text);
  if (!json.ok()) return absl::DataLossError(Concat(path, " is ", json.status().message()));
  if (json->IntField("version") != kVersion) {
    return absl::FailedPreconditionError(Concat(path, " was written by another version of gyre"));
  }
  return ImageRecord{static_cast<uint64_t>(json->IntField("bytes")), json->IntField("unpacked"),
                     static_cast<uint32_t>(json->IntField("ids")), json->StringField("archive")};
}

absl::StatusOr<std::string> ReadImageConfigText(const std::string& folder) {
  return ReadFile(Concat(folder, kConfigFile));
}

}  // namespace gyre
