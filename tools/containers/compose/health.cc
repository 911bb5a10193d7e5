#include "tools/containers/compose/service_part.h"

namespace gyre::compose {
namespace {

void ReadTest(const ServicePart& part, const Yaml& test) {
  ServiceHealth& health = part.service->health;
  Texts words = ReadTexts("test", test, part.remarks);
  const std::string kind = test.is_text() ? "CMD-SHELL" : words.empty() ? "" : words[0];
  if (!test.is_text() && !words.empty()) words.erase(words.begin());
  const bool has_command = (kind == "CMD" || kind == "CMD-SHELL") && !words.empty();
  if (!has_command && kind != "NONE") {
    part.remarks->Refuse(test.place, "test takes a string, or a list that begins with CMD, CMD-SHELL or NONE.");
  }
  health.is_disabled = kind == "NONE";
  health.is_for_shell = kind == "CMD-SHELL";
  health.command = std::move(words);
}

}  // namespace

void ReadHealth(const ServicePart& part) {
  CheckKeys("healthcheck", part.value,
            {"disable", "interval", "retries", "start_interval", "start_period", "test", "timeout"}, part.remarks);
  ServiceHealth& health = part.service->health;
  const std::pair<std::string_view, std::optional<Duration>*> times[] = {{"interval", &health.interval},
                                                                         {"start_interval", &health.start_interval},
                                                                         {"start_period", &health.start_period},
                                                                         {"timeout", &health.timeout}};
  for (const auto& [name, time] : times) {
    if (const Yaml* value = part.value.Find(name)) *time = ReadTime(name, *value, part.remarks);
  }
  if (const Yaml* retries = part.value.Find("retries")) health.retries = ReadNumber("retries", *retries, part.remarks);
  if (const Yaml* test = part.value.Find("test")) ReadTest(part, *test);
  if (const Yaml* disable = part.value.Find("disable")) {
    if (ReadBool("disable", *disable, part.remarks)) health.is_disabled = true;
  }
}

}  // namespace gyre::compose
