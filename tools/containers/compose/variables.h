// Variables: the values of ${NAME} in a compose file, and the files that define them. One thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/containers/compose/compose_variable.h"
#include "tools/containers/compose/yaml.h"

namespace gyre::compose {

// Everything that reading a project has used so far.
struct Inputs {
  std::set<ComposeVariable> variables = {};
  std::set<std::string> files = {};  // absolute paths
  size_t variable_bytes = 0;         // the sizes of all values that were looked up, once per lookup
  size_t documents = 0;
  YamlSize yaml = {};  // of all documents, and of the copies that `extends` has made
};

// A scope of variables. This process's environment takes precedence, then each scope from the outermost inwards.
// All scopes of a project share one Inputs, which records every lookup.
class Variables {
 public:
  // The outermost scope.
  Variables() = default;
  // A scope for further definitions. `outer` must outlive it.
  explicit Variables(const Variables* outer) : outer_(outer), inputs_(outer->inputs_) {}

  std::optional<std::string> Find(const std::string& name) const;

  // Defines a variable whose value is written in the compose file, so lookups that find it are not recorded.
  void Set(const std::string& name, std::string value);
  // Defines a variable from a file.
  void Define(ComposeVariable variable);

  // From now on COMPOSE_PROJECT_NAME is `name`, whatever the environment has.
  void set_project(std::string name) { project_ = std::move(name); }
  Inputs* inputs() const { return inputs_.get(); }

 private:
  // nullptr if neither this scope nor an outer scope defines `name`.
  const ComposeVariable* FindDefinition(const std::string& name) const;

  const Variables* outer_ = nullptr;
  std::shared_ptr<Inputs> inputs_ = std::make_shared<Inputs>();
  std::map<std::string, ComposeVariable> definitions_;
  std::optional<std::string> project_;
};

// Substitutes $V ${V} ${V:-d} ${V-d} ${V:?e} ${V?e} ${V:+r} ${V+r} in `text`, and replaces $$ with $. Any other $
// stays. Appends the names of unset variables to `unset`. Errors are a sentence.
absl::StatusOr<std::string> Interpolate(std::string_view text, const Variables& variables,
                                        std::vector<std::string>* unset);

// The same for all string values of a document. Keys are not interpolated.
void InterpolateAll(const Variables& variables, Yaml* document, std::vector<std::string>* unset, Remarks* remarks);

using Definitions = std::vector<std::pair<std::string, std::string>>;

// Parses the NAME=value lines of a .env or an env_file, and defines them in `scope`, with the source and the file of
// `origin`. A name alone takes the value that `scope` has, if any. Errors begin with the line number: "3: ...".
absl::StatusOr<Definitions> ParseVariables(const std::string& text, const ComposeVariable& origin, Variables* scope);

// The same for a file.
Definitions ReadVariables(const std::string& path, ComposeVariable::Source source, Variables* scope, Remarks* remarks);

// The text of a file of the project, which is recorded in `inputs`. Errors are a sentence without its full stop.
absl::StatusOr<std::string> ReadInput(const std::string& path, Inputs* inputs);

}  // namespace gyre::compose
