#include "tools/run/failure.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "sim/base/concat.h"
#include "sim/base/digest.h"
#include "sim/clients/recovery.h"
#include "tools/base/json_fields.h"

namespace gyre {

static void ListFields(WitnessStep& of, auto visit) { visit("f", of.f), visit("after_fault", of.after_fault); }

static void ListFields(Failure& of, auto visit) {
  visit("source", of.source), visit("test", of.test), visit("place", of.place), visit("message", of.message);
  visit("checksum", of.checksum), visit("witness", of.witness), visit("listed_test", of.listed_test);
  visit("subject", of.subject), visit("site_by_last_line", of.site_by_last_line), visit("symptom", of.symptom);
  visit("faults", of.faults), visit("events", of.events), visit("labels", of.labels);
  visit("old_checksum", of.old_checksum);
}

namespace {

std::string WithoutDigits(std::string text) {
  std::erase_if(text, absl::ascii_isdigit);
  return text;
}

bool IsSameText(const std::string& saved, const std::string& now, bool is_edited) {
  return saved == now || (is_edited && WithoutDigits(saved) == WithoutDigits(now));
}

bool HasStoredSite(const std::string& site, const Failure& now, bool is_edited) {
  // The oldest files have no site, and some have color codes in it.
  return site.empty() || site.find('\x1b') != std::string::npos || site == now.site_by_last_line ||
         IsSameText(site, SiteOf(now), is_edited);
}

std::string OldChecksumOf(const Failure& failure) {
  return failure.old_checksum.empty() ? WithoutOutput(failure).checksum : failure.old_checksum;
}

}  // namespace

FailureMatch Compare(const Failure& saved, const Failure& now, bool is_edited) {
  using enum FailureMatch;
  if (saved.anomaly != now.anomaly) return saved.may_be_symptom && saved.anomaly == now.symptom ? kSame : kOther;
  if ((!saved.old_checksum.empty() || !now.old_checksum.empty()) && OldChecksumOf(saved) == OldChecksumOf(now)) {
    Failure was = saved;
    Failure is = now;
    was.old_checksum = is.old_checksum = "";
    is.message = was.message;
    is.checksum = was.checksum;
    return Compare(was, is, is_edited);
  }
  if (saved.stored_site.has_value()) {
    if (HasStoredSite(*saved.stored_site, now, is_edited)) return kSame;
    return !now.test.empty() && saved.stored_site->starts_with(Concat(now.source, ": ", now.test, ":")) ? kSameTest
                                                                                                        : kOther;
  }
  if (saved.anomaly == kNoRecovery) {
    // Earlier releases did not tell one outage from another.
    if (saved.message.empty() && (saved.checksum.empty() || saved.checksum == ShortChecksumOf(""))) return kSame;
    const bool has_fault = std::ranges::find_first_of(saved.faults, now.faults) != saved.faults.end();
    if (!has_fault && !is_edited && !saved.faults.empty() && !now.faults.empty()) return kOther;
  }
  // Earlier releases named a crash with a long stack trace by the last line of that trace.
  if (const std::string source = now.source + ": "; now.site_by_last_line.starts_with(source)) {
    Failure by_last_line = now;
    by_last_line.message = std::exchange(by_last_line.site_by_last_line, "").substr(source.size());
    if (Compare(saved, by_last_line, is_edited) == kSame) return kSame;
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
  // An edit may rename the function of a crash, and earlier releases stored none.
  if (!is_edited && !saved.place.empty() && !now.place.empty() && saved.place != now.place) return kOther;
  // Earlier releases did not read the messages of some test runners.
  if (has_message || (!saved.test.empty() && saved.message.empty() && saved.checksum.empty())) return kSame;
  return saved.anomaly == "command-failed" || !saved.test.empty() ? kSameTest : kOther;
}

std::string SiteOf(const Failure& failure) {
  if (failure.stored_site.has_value()) return *failure.stored_site;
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
  if (failure.stored_site.has_value()) failure.stored_site = "";
  failure.site_by_last_line.clear();
  failure.old_checksum.clear();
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
  if (failure.anomaly.empty() || failure.stored_site.has_value()) return;
  Json identity = EncodeFields(failure);
  std::erase_if(identity.AsObject(), [](const Json::Member& field) { return field.second == Json(""); });
  std::erase_if(identity.AsObject(),
                [](const auto& field) { return field.first != "witness" && field.second == Json(Json::Array()); });
  object->Set("identity", std::move(identity));
}

std::optional<Failure> FailureFromJson(const Json& object) {
  Failure failure;
  std::string site;
  for (const auto& [name, text] : {std::pair("anomaly", &failure.anomaly), std::pair("site", &site)}) {
    const Json* value = object.Find(name);
    if (value == nullptr || value->is_null()) continue;
    if (!value->is_string()) return std::nullopt;
    *text = value->AsString();
  }
  const Json* identity = object.Find("identity");
  if (identity == nullptr) failure.stored_site = site;
  std::string wrong;
  return identity == nullptr || DecodeFields(*identity, &failure, &wrong) ? std::optional(failure) : std::nullopt;
}

}  // namespace gyre
