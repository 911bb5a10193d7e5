#include "tools/run/failure.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/clients/recovery.h"
#include "tools/base/json_fields.h"
#include "tools/secrets/masking.h"

namespace gyre {

static void ListFields(WitnessStep& of, auto visit) { visit("f", of.f), visit("after_fault", of.after_fault); }

static void ListFields(Failure& of, auto visit) {
  visit("source", of.source), visit("test", of.test), visit("place", of.place), visit("message", of.message);
  visit("checksum", of.checksum), visit("witness", of.witness), visit("listed_test", of.listed_test);
  visit("subject", of.subject), visit("symptom", of.symptom), visit("faults", of.faults), visit("events", of.events);
  visit("labels", of.labels), visit("approximate", of.is_approximate), visit("partly_masked", of.is_partly_masked);
}

namespace {

std::string WithoutDigits(std::string text) {
  std::erase_if(text, absl::ascii_isdigit);
  return text;
}

bool IsSameText(const std::string& saved, const std::string& now, bool is_edited) {
  return saved == now || (is_edited && WithoutDigits(saved) == WithoutDigits(now));
}

// The site may have the test's name anywhere, and an empty site matches each test.
bool IsRoughlySame(const Failure& saved, const Failure& now) {
  if (saved.anomaly != now.anomaly) return !now.symptom.empty() && saved.anomaly == now.symptom;
  if (now.test.empty()) return saved.test.empty();
  return SiteOf(saved).empty() || absl::StrContains(SiteOf(saved), WithoutOutput(now).test);
}

}  // namespace

FailureMatch Compare(const Failure& saved, const Failure& now, bool is_edited) {
  using enum FailureMatch;
  if (saved.is_approximate || (saved.is_partly_masked && now.message.contains(kMasked))) {
    return IsRoughlySame(saved, now) ? kSame : kOther;
  }
  if (saved.anomaly != now.anomaly) return kOther;
  if (saved.anomaly == kNoRecovery) {
    const bool has_fault = std::ranges::find_first_of(saved.faults, now.faults) != saved.faults.end();
    if (!has_fault && !is_edited && !saved.faults.empty() && !now.faults.empty()) return kOther;
  }
  if (!saved.checksum.empty() && now.checksum.empty()) return Compare(saved, WithoutOutput(now), is_edited);
  const bool has_message = IsSameText(saved.message, now.message, is_edited) && saved.checksum == now.checksum;
  const bool has_subject = saved.subject.empty() || now.subject.empty() || saved.subject == now.subject ||
                           std::ranges::count(saved.witness, now.subject, &WitnessStep::f) > 0;
  // The message of an invariant may have names in it, which no mask covers.
  if (saved.anomaly == "invariant-violated")
    return (saved.place == now.place && has_subject) || (is_edited && has_message) ? kSame : kOther;
  const bool has_source = IsSameText(saved.source, now.source, is_edited) || (is_edited && !saved.test.empty());
  if (!has_source || !has_subject || saved.test != now.test) return kOther;
  // An edit may rename the function of a crash.
  if (!is_edited && !saved.place.empty() && !now.place.empty() && saved.place != now.place) return kOther;
  if (has_message) return kSame;
  return saved.anomaly == "command-failed" || !saved.test.empty() ? kSameTest : kOther;
}

std::string SiteOf(const Failure& failure) {
  if (failure.anomaly == "invariant-violated") return failure.place;
  std::string site;
  for (const std::string* part : {&failure.source, &failure.test, &failure.message}) {
    if (!part->empty()) site += Concat(site.empty() ? "" : ": ", *part);
  }
  return site;
}

std::string NameOf(const Failure& failure) {
  const std::string site = SiteOf(failure);
  const std::string& within = site.empty() || failure.place == site ? failure.subject : failure.place;
  return Concat(failure.anomaly, within.empty() ? "" : " in ", within, site.empty() ? "" : Concat(" (", site, ")"));
}

Failure WithoutSubject(Failure failure) {
  failure.subject.clear();
  return failure;
}

Failure WithoutOutput(Failure failure) {
  for (std::string& shape : failure.events) shape.resize(std::min(shape.find(' '), shape.size()));
  // pytest puts the values of a test's parameters into its name.
  if (const size_t parameters = failure.test.find('['); parameters != std::string::npos && parameters > 0) {
    failure.test.resize(parameters);
    failure.listed_test.resize(std::min(failure.listed_test.find('['), failure.listed_test.size()));
  }
  if (failure.checksum.empty()) failure.checksum = ShortChecksumOf(WithoutDigits(std::exchange(failure.message, "")));
  return failure;
}

std::string ShortChecksumOf(std::string_view text) { return Concat("#", DigestOf(text).Hex().substr(0, 3)); }

void AddToJson(const Failure& failure, Json* object) {
  const std::string site = SiteOf(failure);
  object->Set("site", site.empty() ? Json() : Json(site));
  object->Set("anomaly", failure.anomaly.empty() ? Json() : Json(failure.anomaly));
  if (!failure.anomaly.empty()) object->Set("identity", EncodeChangedFields(failure, {"witness"}));
}

std::optional<Failure> FailureFromJson(const Json& object) {
  Failure failure;
  if (const Json* anomaly = object.Find("anomaly"); anomaly != nullptr && !anomaly->is_null()) {
    if (!anomaly->is_string()) return std::nullopt;
    failure.anomaly = anomaly->AsString();
  }
  const Json* identity = object.Find("identity");
  std::string wrong;
  return identity == nullptr || DecodeFields(*identity, &failure, &wrong) ? std::optional(failure) : std::nullopt;
}

}  // namespace gyre
