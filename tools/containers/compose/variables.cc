#include "tools/containers/compose/variables.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>

#include "sim/base/file.h"
#include "sim/base/scoped_fd.h"
#include "sim/base/text_file.h"
#include "tools/containers/compose/project_limits.h"

namespace gyre::compose {

std::optional<std::string> Variables::Find(const std::string& name) const {
  if (name == "COMPOSE_PROJECT_NAME") {
    for (const Variables* scope = this; scope != nullptr; scope = scope->outer_) {
      if (scope->project_) return scope->project_;
    }
  }
  ComposeVariable found = {.name = name};
  if (const char* value = std::getenv(name.c_str())) {
    found.value = value;
    found.source = ComposeVariable::Source::kShell;
  } else if (const ComposeVariable* definition = FindDefinition(name)) {
    found = *definition;
  }
  if (found.value) inputs_->variable_bytes += found.value->size();
  const bool is_from_compose_file = found.value && found.source == ComposeVariable::Source::kUnset;
  if (!is_from_compose_file) inputs_->variables.insert(found);
  return std::move(found.value);
}

void Variables::Set(const std::string& name, std::string value) {
  definitions_[name] = {.name = name, .value = std::move(value)};
}

void Variables::Define(ComposeVariable variable) {
  // A container gets every variable of its env_file, so these count as read without a lookup.
  if (variable.source == ComposeVariable::Source::kEnvFile) inputs_->variables.insert(variable);
  ComposeVariable& definition = definitions_[variable.name];
  definition = std::move(variable);
}

const ComposeVariable* Variables::FindDefinition(const std::string& name) const {
  const ComposeVariable* outermost = nullptr;
  for (const Variables* scope = this; scope != nullptr; scope = scope->outer_) {
    const auto found = scope->definitions_.find(name);
    if (found != scope->definitions_.end()) outermost = &found->second;
  }
  return outermost;
}

absl::StatusOr<std::string> ReadInput(const std::string& path, Inputs* inputs) {
  const ScopedFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid()) return FileError("open", path, errno);
  // The size is not known in advance: the file can be a pipe.
  std::string text;
  std::array<char, 1 << 16> buffer;
  for (ssize_t size = 0; (size = read(file.get(), buffer.data(), buffer.size())) != 0;) {
    if (size < 0 && errno != EINTR) return FileError("read", path, errno);
    if (size > 0) text.append(buffer.data(), static_cast<size_t>(size));
    if (text.size() > kMaxFileBytes) return absl::InvalidArgumentError("the file is larger than 16 MiB");
  }
  inputs->files.insert(AbsolutePath(path));
  return DecodeText(std::move(text));
}

}  // namespace gyre::compose
