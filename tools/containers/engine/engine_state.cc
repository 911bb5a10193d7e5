#include "tools/containers/engine/engine_state.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/strip.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/containers/images/reference.h"
#include "tools/containers/images/sha256.h"

namespace gyre::docker {
namespace {

constexpr size_t kMaxRemarks = 20;

void AddOnce(const std::string& sentence, WordList* sentences) {
  if (sentences->size() < kMaxRemarks && std::ranges::count(*sentences, sentence) == 0) sentences->push_back(sentence);
}

int HttpStatusOf(absl::StatusCode code) {
  constexpr std::pair<absl::StatusCode, int> kStatuses[] = {{absl::StatusCode::kInvalidArgument, 400},
                                                            {absl::StatusCode::kPermissionDenied, 403},
                                                            {absl::StatusCode::kNotFound, 404},
                                                            {absl::StatusCode::kFailedPrecondition, 409},
                                                            {absl::StatusCode::kUnimplemented, 501}};
  for (const auto& [each, status] : kStatuses) {
    if (each == code) return status;
  }
  return 500;
}

}  // namespace

bool IsRyuk(const std::string& image) { return absl::StrContains(image, "testcontainers/ryuk"); }

void OutputReader::Write(const OutputLine& output) const {
  if (!wants[output.stream - 1]) return;
  std::string bytes = has_timestamps ? Concat(TimeText(output.time), " ", output.text) : output.text;
  if (is_framed) {
    const size_t size = bytes.size();
    bytes.insert(0, {static_cast<char>(output.stream), 0, 0, 0, static_cast<char>(size >> 24),
                     static_cast<char>(size >> 16), static_cast<char>(size >> 8), static_cast<char>(size)});
  }
  call->Write(bytes);
}

EngineState::EngineState(EngineOptions given)
    : options(std::move(given)), bind_sources(options.host, options.relocation) {
  for (const char* name : {"bridge", "host", "none"}) networks.push_back({NewId(), name, Json(), 0});
}

std::string EngineState::NewId() { return Sha256Of(Concat(++ids)).substr(sizeof "sha256:" - 1); }

absl::StatusOr<ContainerPtr> EngineState::FindContainer(const std::string& reference) const {
  for (const ContainerPtr& each : containers) {
    if (each->name == absl::StripPrefix(reference, "/")) return each;
  }
  for (const ContainerPtr& each : containers) {
    if (!reference.empty() && each->id.starts_with(reference)) return each;
  }
  return absl::NotFoundError(Concat("No such container: ", reference));
}

absl::StatusOr<const DockerNetwork*> EngineState::FindNetwork(const std::string& reference) const {
  for (const DockerNetwork& each : networks) {
    if (each.name == (reference == "default" ? "bridge" : reference)) return &each;
  }
  for (const DockerNetwork& each : networks) {
    if (!reference.empty() && each.id.starts_with(reference)) return &each;
  }
  return absl::NotFoundError(Concat("network ", reference, " not found"));
}

absl::StatusOr<Image> EngineState::FindImage(const std::string& reference) {
  if (IsRyuk(reference)) return Image{.digest = Sha256Of("ryuk"), .description = R"({"config":{"Cmd":["/ryuk"]}})"};
  const std::string digits = DigestDigits(reference);
  const std::string name = !digits.empty() || !PinOf(reference).empty() ? reference : ShortName(WholeName(reference));
  for (const auto& [known, image] : report.images) {
    if (known == name || (!digits.empty() && image.digest.starts_with("sha256:" + digits))) return image;
  }
  absl::StatusOr<Image> image = options.find_image(name);
  if (absl::IsNotFound(image.status())) return absl::NotFoundError(Concat("No such image: ", name));
  if (!image.ok()) return absl::ResourceExhaustedError(image.status().message());
  if (!image->note.empty()) Note(image->note);
  return report.images[name] = *std::move(image);
}

std::string EngineState::Refuse(const std::string& sentence) {
  AddOnce(sentence, &report.refusals);
  return Concat("gyre: ", sentence);
}

std::string EngineState::RefuseMissingImage(const std::string& reference) {
  const std::string name = PinOf(reference).empty() ? ShortName(WholeName(reference)) : reference;
  return Refuse(Concat("The image ", name, " is missing; add it with `gyre images pull ", ShellWord(name), "`."));
}

const DockerVolume& EngineState::UseVolume(const std::string& name, const Json& labels) {
  if (!volumes.contains(name)) volumes[name] = {NewId(), labels, RealTime()};
  return volumes[name];
}

void EngineState::Fail(HttpCall* call, const absl::Status& error) {
  std::string message(error.message());
  if (absl::IsUnimplemented(error) || absl::IsResourceExhausted(error)) message = Refuse(message);
  call->Respond(HttpStatusOf(error.code()), Json::ObjectOf({{"message", message}}).Dump() + "\n");
}

void EngineState::Note(const std::string& sentence) { AddOnce(sentence, &report.notes); }

}  // namespace gyre::docker
