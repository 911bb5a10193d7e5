#include "tools/compose/documents.h"

#include <algorithm>
#include <filesystem>
#include <map>

#include "absl/strings/str_join.h"
#include "sim/base/file.h"
#include "sim/base/text_file.h"
#include "tools/compose/fields.h"
#include "tools/compose/merge.h"
#include "tools/compose/service_part.h"
#include "tools/terminal/console.h"

namespace gyre::compose {
namespace {

// Those of the file that `variables` has not got.
void AddVariables(const std::string& path, Variables* variables, Remarks* remarks) {
  const Variables known = *variables;
  for (const auto& [name, value] : ReadVariables(path, known, remarks)) {
    if (!known.Find(name)) variables->Set(name, value);
  }
}

// Reads the files of one project. Those that it includes are projects of their own.
class Reader {
 public:
  // `including`: the files whose `include` led here. Borrows all.
  Reader(const Variables& variables, const Texts& including, Remarks* remarks)
      : variables_(variables), including_(including), remarks_(remarks) {}

  Yaml Read(const Texts& files, const std::string& directory) {
    Yaml whole;
    for (const std::string& file : files) {
      for (Yaml& document : Load({.file = file, .directory = std::make_shared<std::string>(directory)})) {
        Include(file, &document);
        Yaml* services = document.Find("services");
        for (size_t i = 0; services != nullptr && i < services->members.size(); ++i) {
          Extend(services->members[i].name, services);
        }
        MergeDocument(document, &whole, remarks_);
      }
    }
    return whole;
  }

  const std::set<std::string>& unset() const { return unset_; }

 private:
  std::vector<Yaml> Load(const Place& file) {
    absl::StatusOr<std::string> text = ReadFile(file.file);
    if (text.ok()) text = DecodeText(*std::move(text));
    if (!text.ok()) {
      remarks_->Refuse(file, Concat(text.status().message(), "."));
      return {};
    }
    absl::StatusOr<std::vector<Yaml>> documents = ParseYaml(file, *text);
    if (!documents.ok()) {
      remarks_->Refuse(documents.status());
      return {};
    }
    Texts unset;
    for (Yaml& document : *documents) {
      InterpolateAll(variables_, &document, &unset, remarks_);
    }
    unset_.insert(unset.begin(), unset.end());
    return *std::move(documents);
  }

  // Lays the document over those that it includes.
  void Include(const std::string& file, Yaml* document) {
    const Yaml* found = document->Find("include");
    if (found == nullptr) return;
    const Yaml include = *found;
    std::erase_if(document->members, [](const Yaml::Member& member) { return member.name == "include"; });
    Texts including = including_;
    including.push_back(NormalPath(std::filesystem::absolute(file).string()));
    Yaml whole;
    for (const Yaml& item : include.items) MergeDocument(Included(item, including), &whole, remarks_);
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
    Variables variables = variables_;
    if (const Yaml* env_files = item.Find("env_file")) {
      for (const std::string& file : ReadTexts("env_file", *env_files, remarks_)) {
        AddVariables(PathAt(item.place, file), &variables, remarks_);
      }
    } else {
      ReadDotEnv(directory, &variables, remarks_);
    }
    Reader reader(variables, including, remarks_);
    Yaml whole = reader.Read(files, directory);
    unset_.insert(reader.unset().begin(), reader.unset().end());
    return whole;
  }

  // Lays the service over the one that it extends, if any; over that one's own base first.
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
    Extend(base, others);
    extending_.erase(key);
    Yaml whole = *others->Find(base);
    std::erase_if(service->members, [](const Yaml::Member& member) { return member.name == "extends"; });
    MergeService(*service, &whole, remarks_);
    *service = std::move(whole);
  }

  // Those of a file that others extend; nullptr if it cannot be read.
  Yaml* ServicesOf(const std::string& path, const Place& place) {
    const auto [entry, is_new] = extended_.try_emplace(path);
    if (is_new) {
      if (!Exists(path)) remarks_->Refuse(place, Concat("there is no ", EscapeForTerminal(path), "."));
      std::vector<Yaml> documents = Load({.file = path, .directory = std::make_shared<std::string>(DirectoryOf(path))});
      if (!documents.empty()) entry->second = std::move(documents[0]);
    }
    return entry->second.Find("services");
  }

  const Variables& variables_;
  const Texts& including_;
  Remarks* const remarks_;
  std::map<std::string, Yaml> extended_;  // by path
  std::set<std::string> extending_;       // services under way, with their files
  std::set<std::string> unset_;           // variables
};

}  // namespace

std::string DirectoryOf(const std::string& file) {
  return std::filesystem::absolute(file).lexically_normal().parent_path().string();
}

std::vector<std::string> FindFiles(const std::vector<std::string>& files, Remarks* remarks) {
  constexpr std::string_view kUsual[] = {"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"};
  constexpr std::string_view kOver[] = {"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml",
                                        "docker-compose.override.yaml"};
  Texts found;
  for (const std::string& file : files) {
    if (!IsDirectory(file)) {
      found.push_back(file);
      continue;
    }
    const std::string folder = file == "." ? "" : file.ends_with('/') ? file : file + "/";
    const auto add_first = [&](const auto& names) {
      const auto exists = [&](std::string_view name) { return Exists(Concat(folder, name)); };
      const auto name = std::find_if(std::begin(names), std::end(names), exists);
      if (name != std::end(names)) found.push_back(Concat(folder, *name));
      return name != std::end(names);
    };
    if (!add_first(kUsual))
      remarks->Refuse({.file = file}, "there is no compose.yaml or docker-compose.yaml in this folder.");
    add_first(kOver);
  }
  return found;
}

void ReadDotEnv(const std::string& directory, Variables* variables, Remarks* remarks) {
  const std::string path = Concat(directory, "/.env");
  if (Exists(path)) AddVariables(path, variables, remarks);
}

Yaml ReadDocuments(const std::vector<std::string>& files, const Variables& variables, Remarks* remarks) {
  const Texts none;
  Reader reader(variables, none, remarks);
  Yaml whole = reader.Read(files, DirectoryOf(files[0]));
  if (const std::set<std::string>& unset = reader.unset(); !unset.empty()) {
    const std::string names = absl::StrJoin(unset, ", ");
    remarks->Note({.file = files[0]}, unset.size() == 1
                                          ? Concat("the variable ", names, " is not set, and counts as empty.")
                                          : Concat("these variables are not set, and count as empty: ", names, "."));
  }
  return whole;
}

}  // namespace gyre::compose
