#include "tools/containers/compose/documents.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "sim/base/check.h"
#include "sim/base/file.h"
#include "tools/base/console.h"
#include "tools/containers/compose/fields.h"
#include "tools/containers/compose/merge.h"
#include "tools/containers/compose/project_files.h"
#include "tools/containers/compose/project_limits.h"

namespace gyre::compose {
namespace {

// Adds `value` to the size of the project. Returns false if the project is too large now, or has another error.
bool CountValues(const Yaml& value, const Place& place, Inputs* inputs, Remarks* remarks) {
  const YamlSize size = SizeOf(value);
  inputs->yaml.values += size.values;
  inputs->yaml.bytes += size.bytes;
  if (inputs->yaml.values > kMaxProjectValues || inputs->yaml.bytes > kMaxProjectBytes) {
    remarks->Refuse(place, "with include and extends, the project has more than 500,000 values or 32 MiB of text.");
  }
  return remarks->ok();
}

std::vector<Yaml> ParseFile(const Place& file, Inputs* inputs, Remarks* remarks) {
  const absl::StatusOr<std::string> text = ReadInput(file.file, inputs);
  if (!text.ok()) {
    remarks->Refuse(file, Concat(text.status().message(), "."));
    return {};
  }
  absl::StatusOr<std::vector<Yaml>> documents = ParseYaml(file, *text);
  if (!documents.ok()) {
    remarks->Refuse(documents.status());
    return {};
  }
  inputs->documents += std::max<size_t>(documents->size(), 1);
  if (inputs->documents > kMaxDocuments) {
    remarks->Refuse(file, "with include and extends, the project has more than 1,000 files or documents.");
  }
  for (const Yaml& document : *documents) {
    if (!CountValues(document, file, inputs, remarks)) return {};
  }
  return *std::move(documents);
}

// The documents of all files, in order. Relative paths are resolved against `directory`.
std::vector<Yaml> ParseFiles(const Texts& files, const std::string& directory, Inputs* inputs, Remarks* remarks) {
  std::vector<Yaml> all;
  for (const std::string& file : files) {
    if (!remarks->ok()) break;
    std::vector<Yaml> documents =
        ParseFile({.file = file, .directory = std::make_shared<std::string>(directory)}, inputs, remarks);
    std::move(documents.begin(), documents.end(), std::back_inserter(all));
  }
  return all;
}

// Docker keeps lower-case letters, digits, - and _.
std::string NormalProjectName(const std::string& name) {
  std::string normal;
  for (const char c : absl::AsciiStrToLower(name)) {
    const bool is_mark = c == '-' || c == '_';
    if (absl::ascii_isalnum(static_cast<unsigned char>(c)) || (is_mark && !normal.empty())) normal += c;
  }
  return normal;
}

// COMPOSE_PROJECT_NAME, or the last `name` in the documents, or the name of the directory.
std::string ProjectName(const std::vector<Yaml>& documents, const std::string& directory, const Variables& variables) {
  std::string name = variables.Find("COMPOSE_PROJECT_NAME").value_or("");
  for (auto document = documents.rbegin(); document != documents.rend() && name.empty(); ++document) {
    Texts unset;  // ignored: interpolating the whole document reports unset variables and errors
    if (const Yaml* given = document->Find("name")) name = Interpolate(given->text, variables, &unset).value_or("");
  }
  name = NormalProjectName(name);
  return name.empty() ? NormalProjectName(std::filesystem::path(directory).filename().string()) : name;
}

// Gives `environment: [NAME]` its value while the variables of an included project are in scope.
void ResolveEnvironments(const Variables& variables, Yaml* document) {
  Yaml* services = document->Find("services");
  if (services == nullptr) return;
  for (Yaml::Member& service : services->members) {
    Yaml* environment = service.value.Find("environment");
    if (environment == nullptr) continue;
    for (Yaml& item : environment->items) {
      if (!item.is_text() || item.text.contains('=')) continue;
      if (const std::optional<std::string> value = variables.Find(item.text)) item.text += Concat("=", *value);
    }
  }
}

// Reads the files of one project. Each included file is a separate project.
class Reader {
 public:
  // `including`: the files whose `include` led here. Borrows all arguments.
  Reader(const Variables& variables, const Texts& including, Remarks* remarks)
      : variables_(variables), including_(including), remarks_(remarks) {}

  Yaml Read(std::vector<Yaml> documents) {
    Yaml whole;
    for (Yaml& document : documents) {
      ReplaceVariables(&document);
      if (!remarks_->ok()) break;
      Include(&document);
      Yaml* services = document.Find("services");
      for (size_t i = 0; services != nullptr && i < services->members.size() && remarks_->ok(); ++i) {
        Extend(services->members[i].name, services);
      }
      MergeDocument(document, &whole, remarks_);
    }
    return whole;
  }

  const std::set<std::string>& unset() const { return unset_; }

 private:
  void ReplaceVariables(Yaml* document) {
    Texts unset;
    InterpolateAll(variables_, document, &unset, remarks_);
    unset_.insert(unset.begin(), unset.end());
  }

  // Merges the document on top of the documents that it includes.
  void Include(Yaml* document) {
    const Yaml* found = document->Find("include");
    if (found == nullptr) return;
    const Yaml include = *found;
    std::erase_if(document->members, [](const Yaml::Member& member) { return member.name == "include"; });
    Texts including = including_;
    including.push_back(AbsolutePath(document->place.file));
    Yaml whole;
    if (including.size() > kMaxNesting) {
      remarks_->Refuse(include.place, Concat("include is nested more than ", kMaxNesting, " deep."));
    }
    for (const Yaml& item : include.items) {
      if (remarks_->ok()) MergeDocument(Included(item, including), &whole, remarks_);
    }
    MergeDocument(*document, &whole, remarks_);
    *document = std::move(whole);
  }

  Yaml Included(const Yaml& item, const Texts& including) {
    CheckKeys("include", item, {"env_file", "path", "project_directory"}, remarks_);
    const Yaml* path = item.is_map() ? item.Find("path") : &item;
    Texts files = path == nullptr ? Texts() : ReadTexts("path", *path, remarks_);
    for (std::string& file : files) {
      file = PathAt(item.place, file);
      if (std::find(including.begin(), including.end(), file) == including.end()) continue;
      remarks_->Refuse(item.place, Concat(EscapeForTerminal(file), " includes itself."));
      return {};
    }
    if (files.empty()) {
      remarks_->Refuse(item.place, "include takes a list of files.");
      return {};
    }
    const Yaml* project = item.Find("project_directory");
    const std::string directory = project == nullptr ? DirectoryOf(files[0]) : PathAt(item.place, project->text);
    Variables variables(&variables_);
    if (const Yaml* env_files = item.Find("env_file")) {
      for (const std::string& file : ReadTexts("env_file", *env_files, remarks_)) {
        ReadVariables(PathAt(item.place, file), ComposeVariable::Source::kDotEnv, &variables, remarks_);
      }
    } else {
      ReadDotEnv(directory, &variables, remarks_);
    }
    Reader reader(variables, including, remarks_);
    Yaml whole = reader.Read(ParseFiles(files, directory, variables.inputs(), remarks_));
    ResolveEnvironments(variables, &whole);
    unset_.insert(reader.unset().begin(), reader.unset().end());
    return whole;
  }

  // Merges the service on top of the service that it extends, if any. Resolves that base's own `extends` first.
  void Extend(const std::string& name, Yaml* services) {
    Yaml* service = services->Find(name);
    const Yaml* found = service->Find("extends");
    if (found == nullptr) return;
    const Yaml extends = *found;
    const Yaml* base_name = extends.is_map() ? extends.Find("service") : &extends;
    const Yaml* file = extends.Find("file");
    const std::string base = base_name == nullptr ? name : base_name->text;

    std::string path = file == nullptr ? service->place.file : PathAt(file->place, file->text);
    Yaml* others = file == nullptr ? services : ServicesOf(path, file->place);
    if (others == nullptr) return;
    if (others->Find(base) == nullptr) {
      remarks_->Refuse(extends.place, Concat("there is no service \"", EscapeForTerminal(base), "\" to extend in ",
                                             EscapeForTerminal(path), "."));
      return;
    }
    const std::string key = Concat(path, ":", name);
    if (!extending_.insert(key).second) {
      remarks_->Refuse(extends.place, Concat(EscapeForTerminal(name), " extends itself."));
      return;
    }
    if (extending_.size() > kMaxNesting) {
      remarks_->Refuse(extends.place, Concat("extends is nested more than ", kMaxNesting, " deep."));
      return;
    }
    Extend(base, others);
    extending_.erase(key);
    if (!CountValues(*others->Find(base), extends.place, variables_.inputs(), remarks_)) return;
    Yaml whole = *others->Find(base);
    std::erase_if(service->members, [](const Yaml::Member& member) { return member.name == "extends"; });
    MergeService(*service, &whole, remarks_);
    *service = std::move(whole);
  }

  // The services of a file that `extends` refers to, or nullptr if the file cannot be read.
  Yaml* ServicesOf(const std::string& path, const Place& place) {
    const auto [entry, is_new] = extended_.try_emplace(path);
    if (is_new) {
      if (!Exists(path)) remarks_->Refuse(place, Concat("cannot find ", EscapeForTerminal(path), "."));
      std::vector<Yaml> documents = ParseFiles({path}, DirectoryOf(path), variables_.inputs(), remarks_);
      if (!documents.empty()) entry->second = std::move(documents[0]);
      ReplaceVariables(&entry->second);
    }
    return entry->second.Find("services");
  }

  const Variables& variables_;
  const Texts& including_;
  Remarks* const remarks_;
  std::map<std::string, Yaml> extended_;  // by path
  std::set<std::string> extending_;       // services that are being extended, with their files
  std::set<std::string> unset_;           // variables
};

}  // namespace

Yaml ReadDocuments(const std::vector<std::string>& files, Variables* variables, Remarks* remarks) {
  CHECK(!files.empty());
  const std::string directory = DirectoryOf(files[0]);
  std::vector<Yaml> documents = ParseFiles(files, directory, variables->inputs(), remarks);
  variables->set_project(ProjectName(documents, directory, *variables));
  const Texts none;
  Reader reader(*variables, none, remarks);
  Yaml whole = reader.Read(std::move(documents));
  if (const std::set<std::string>& unset = reader.unset(); !unset.empty()) {
    const std::string names = absl::StrJoin(unset, ", ");
    remarks->Note({.file = files[0]},
                  unset.size() == 1
                      ? Concat("the variable ", names, " is not set, and defaults to an empty string.")
                      : Concat("these variables are not set, and default to an empty string: ", names, "."));
  }
  return whole;
}

}  // namespace gyre::compose
