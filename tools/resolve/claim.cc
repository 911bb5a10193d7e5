#include "tools/resolve/claim.h"

#include <algorithm>
#include <map>

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/resolve/run_options.h"

namespace gyre {
namespace {

// The member, or null if there is none.
const Json& MemberOf(const Json& object, std::string_view name) {
  static const Json* const none = new Json;
  const Json* member = object.Find(name);
  return member == nullptr ? *none : *member;
}

// A value of a configuration: "20" of "20", [] of [].
std::string Told(const Json& value) {
  if (value.is_string()) return value.AsString().empty() ? "nothing" : EscapeForTerminal(value.AsString());
  return EscapeForTerminal(Shortened(value.Dump(), 60));
}

void Compare(std::string_view name, const Json& there, const Json& here, std::vector<std::string>* differences) {
  if (there == here) return;
  differences->push_back(Concat(name, " is ", Told(there), " in the file but ", Told(here), " now"));
}

// The options of a sweep whose command line names none.
Json DefaultsFor(const Json& claim) {
  const absl::StatusOr<RunConfig> run = ConfigFromJson(MemberOf(claim, "config"));
  Json defaults = ConfigToJson(run.ok() ? DefaultsOf(*run) : RunConfig());
  if (const Json& own = MemberOf(claim, "defaults"); own.is_object()) {
    for (const auto& [name, value] : own.AsObject()) defaults.Set(name, value);
  }
  return defaults;
}

// The nodes' variables, with those that nodes have today unless they are given.
std::map<std::string, std::string> VariablesOf(const Json& config) {
  const Environment usual = DefaultsOf(RunConfig()).program.env;
  std::map<std::string, std::string> variables(usual.begin(), usual.end());
  for (const std::string& text : TextsOf(MemberOf(config, "env"))) {
    const std::string name = text.substr(0, text.find('='));
    variables[name] = text.substr(std::min(name.size() + 1, text.size()));
  }
  return variables;
}

// Programs without their environments, where these may be the caller's: a sweep must resume in another shell.
Json WithoutEnvironments(Json programs) {
  if (!programs.is_object()) return programs;
  for (auto& [node, program] : programs.AsObject()) {
    program = Json::ObjectOf({{"bin", MemberOf(program, "bin")}, {"args", MemberOf(program, "args")}});
  }
  return programs;
}

void CompareConfigs(const Json& claim_there, const Json& claim_here, std::vector<std::string>* differences) {
  const Json &there = MemberOf(claim_there, "config"), &here = MemberOf(claim_here, "config");
  const Json defaults_there = DefaultsFor(claim_there);
  const Json defaults_here = DefaultsFor(claim_here);
  for (const auto& [name, usual_here] : defaults_here.AsObject()) {
    const Json& usual_there = MemberOf(defaults_there, name);
    const Json& was = there.Find(name) == nullptr ? usual_there : MemberOf(there, name);
    const Json& is = here.Find(name) == nullptr ? usual_here : MemberOf(here, name);
    // A default may have changed since. Where neither command line names the option, both ask for the same.
    if (was == usual_there && is == usual_here) continue;
    if (name != "env" || VariablesOf(there) != VariablesOf(here)) Compare(name, was, is, differences);
  }
  for (const std::string_view name : {"programs", "clients", "files", "upgrade-from"}) {
    const bool is_callers = name == "clients" || (name == "programs" && here.Find("test") != nullptr);
    const Json &was = MemberOf(there, name), &is = MemberOf(here, name);
    Compare(name, is_callers ? WithoutEnvironments(was) : was, is_callers ? WithoutEnvironments(is) : is, differences);
  }
  Compare("client", MemberOf(MemberOf(there, "test"), "typed"), MemberOf(MemberOf(here, "test"), "typed"), differences);
  // The remaining fields are optional.
  if (there.Find("stack") != nullptr) {
    const Texts was = TextsOf(MemberOf(MemberOf(there, "stack"), "variables"));
    for (const std::string& variable : TextsOf(MemberOf(MemberOf(here, "stack"), "variables"))) {
      if (std::find(was.begin(), was.end(), variable) != was.end()) continue;
      const bool is_set = variable.find('=') != std::string::npos;
      differences->push_back(Concat(Told(variable), is_set ? " is set" : " is unset", " only in this sweep"));
    }
    Compare("secrets", MemberOf(there, "secrets"), MemberOf(here, "secrets"), differences);
  }
  if (there.Find("client-place") != nullptr) {
    Compare("client", MemberOf(MemberOf(there, "client-place"), "typed"),
            MemberOf(MemberOf(here, "client-place"), "typed"), differences);
  }
  const Json& was = MemberOf(there, "interpreter");
  const Json& is = MemberOf(here, "interpreter");
  if (!was.is_null() && !is.is_null()) Compare("interpreter", was, is, differences);
}

}  // namespace

std::vector<std::string> DifferencesOf(const Json& there, const Json& here) {
  std::vector<std::string> differences;
  CompareConfigs(there, here, &differences);
  for (const char* name : {"vary", "swarm", "against", "fixed"}) {
    Compare(name, MemberOf(there, name), MemberOf(here, name), &differences);
  }
  return differences;
}

bool AreOfOneProgram(const Json& there, const Json& here) {
  const Json& was = MemberOf(there, "program");
  const Json& is = MemberOf(here, "program");
  return was.is_null() || is.is_null() || was == is;
}

}  // namespace gyre
