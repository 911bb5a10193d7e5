#include "tools/trace/log_line.h"

#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"
#include "sim/base/json.h"

namespace gyre {
namespace {

struct KnownLine {
  std::string_view part;
  std::string_view meaning;  // # stands for the number that follows the part
};

constexpr KnownLine kKnownLines[] = {
    // etcd, and other users of its Raft library
    {" became candidate at term ", "starts an election in term #"},
    {" became follower at term ", "becomes a follower in term #"},
    {" became leader at term ", "becomes leader of term #"},
    {" stepped down to follower since quorum is not active", "steps down because it lost its quorum"},
    // Redis and its Sentinels
    {" +odown master ", "has a quorum that agrees the master is down"},
    {" +sdown master ", "suspects that the master is down"},
    {" +switch-master ", "learns of a new master"},
    {" MASTER <-> REPLICA sync: Flushing old data", "discards its data to resync from the master"},
    {" MASTER MODE enabled", "becomes master"},
};

}  // namespace

std::string LogLineInWords(std::string_view line) {
  if (!line.starts_with('{')) return std::string(line);
  const absl::StatusOr<Json> json = ParseJson(line);
  const Json* message = json.ok() ? json->Find("msg") : nullptr;
  if (message == nullptr || !message->is_string()) return std::string(line);
  std::string text = message->AsString();
  for (const auto& [name, value] : json->AsObject()) {
    const bool is_known = name == "msg" || name == "level" || name == "ts" || name == "time" || name == "caller";
    if (!is_known) text += Concat(" ", name, "=", value.is_string() ? value.AsString() : value.Dump());
  }
  return text;
}

std::string MeaningOfLogLine(std::string_view words) {
  for (const auto& [part, meaning] : kKnownLines) {
    const size_t at = words.find(part);
    if (at == std::string_view::npos) continue;
    const std::string_view rest = words.substr(at + part.size());
    return absl::StrReplaceAll(ToAbsl(meaning), {{"#", ToAbsl(rest.substr(0, rest.find_first_not_of("0123456789")))}});
  }
  return "";
}

bool IsAccessLogLine(std::string_view line) {
  const size_t version = line.find(" HTTP/");
  return version != std::string_view::npos &&
         line.find("\" ", version) == version + std::string_view(" HTTP/1.1").size();
}

}  // namespace gyre
