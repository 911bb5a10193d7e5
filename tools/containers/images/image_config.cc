#include "tools/containers/images/image_config.h"

#include <algorithm>
#include <cstring>
#include <ctime>
#include <utility>

#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/json.h"
#include "tools/base/signal_name.h"

namespace gyre {
namespace {

absl::StatusOr<Json> Parsed(const std::string& text) {
  absl::StatusOr<Json> json = ParseJson(text);
  if (!json.ok()) return absl::DataLossError(Concat("its configuration is ", json.status().message()));
  return json;
}

// Nanoseconds; zero means the default.
void Read(const Json& json, std::string_view name, Duration* duration) {
  if (json.IntField(name) > 0) *duration = Nanoseconds(json.IntField(name));
}

HealthCheck HealthOf(const Json& json, const std::vector<std::string>& shell) {
  HealthCheck health;
  const std::vector<std::string> test = json.StringsField("Test");
  if (test.size() < 2 || test[0] == "NONE") return health;
  if (test[0] == "CMD-SHELL") health.command = shell;
  health.command.insert(health.command.end(), test.begin() + 1, test.end());
  Read(json, "Interval", &health.interval);
  Read(json, "Timeout", &health.timeout);
  Read(json, "StartPeriod", &health.start_period);
  Read(json, "StartInterval", &health.start_interval);
  if (json.IntField("Retries") > 0) health.retries = static_cast<uint32_t>(json.IntField("Retries"));
  return health;
}

}  // namespace

absl::StatusOr<ImageConfig> ReadImageConfig(const std::string& text) {
  const absl::StatusOr<Json> json = Parsed(text);
  if (!json.ok()) return json.status();
  ImageConfig config;
  const Json* const run = json->Find("config");
  if (run == nullptr) return config;
  config.entrypoint = run->StringsField("Entrypoint");
  config.command = run->StringsField("Cmd");
  config.user = run->StringField("User");
  if (const std::string& directory = run->StringField("WorkingDir"); !directory.empty()) config.directory = directory;
  config.stop_signal = ParseSignal(run->StringField("StopSignal")).value_or(config.stop_signal);
  if (const std::vector<std::string> shell = run->StringsField("Shell"); !shell.empty()) config.shell = shell;
  for (const std::string& each : run->StringsField("Env")) {
    const std::pair<std::string, std::string> variable = absl::StrSplit(each, absl::MaxSplits('=', 1));
    config.env.push_back(variable);
  }
  if (const Json* const volumes = run->Find("Volumes"); volumes != nullptr && volumes->is_object()) {
    for (const auto& [path, nothing] : volumes->AsObject()) config.volumes.push_back(path);
    std::sort(config.volumes.begin(), config.volumes.end());
  }
  if (const Json* const health = run->Find("Healthcheck"); health != nullptr) {
    config.health = HealthOf(*health, config.shell);
  }
  return config;
}

std::string ImageDescription(const std::string& text) {
  const Json json = Parsed(text).value_or(Json());
  Json description = Json::Object();
  for (const char* name : {"created", "config"}) {
    if (const Json* const value = json.Find(name)) description.Set(name, *value);
  }
  return description.Dump();
}

int64_t CreationTime(const std::string& text) {
  const std::string created = Parsed(text).value_or(Json()).StringField("created");
  // RFC 3339: "2026-05-17T09:30:00.123+02:00"
  std::tm time = {};
  const char* const rest = strptime(created.c_str(), "%Y-%m-%dT%H:%M:%S", &time);
  if (rest == nullptr || strptime(rest + std::strspn(rest, ".0123456789"), "%z", &time) == nullptr) return 0;
  const int64_t offset = time.tm_gmtoff;
  return timegm(&time) - offset;
}

absl::StatusOr<std::vector<std::string>> LayerDigests(const std::string& text) {
  const absl::StatusOr<Json> json = Parsed(text);
  if (!json.ok()) return json.status();
  return json->Field("rootfs").StringsField("diff_ids");
}

}  // namespace gyre
