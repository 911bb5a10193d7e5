// Project: a folder with compose files in it, and images of a few files, for tests. What comes out of a compose file is
// told in a few lines, so that tests read as tables.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tools/containers/compose/compose.h"

namespace gyre::compose_test {

class Project {
 public:
  Project();
  ~Project();
  Project(const Project&) = delete;
  Project& operator=(const Project&) = delete;

  const std::string& path() const { return path_; }
  // The configuration of the image "app", which has some users, and /bin/app as its program.
  ImageConfig& app() { return app_; }

  // Writes a file of the project, with the folders above it. One of the image if `path` begins with "image/".
  void Write(const std::string& path, const std::string& text) const;
  void WriteProgram(const std::string& path) const;
  // Other images than "app", which have the same files.
  void AddImage(const std::string& reference) { others_.push_back(reference); }

  // Sets when all images were built, in seconds since 1970, and whether an engine confirms that they are current.
  void SetBuild(int64_t built, bool is_current) {
    built_ = built;
    is_current_ = is_current;
  }

  absl::StatusOr<ComposeCluster> Read(const std::vector<std::string>& files) const;
  // A paragraph for each node: its name, and a line for each thing that is not as usual; then the notes. Or the error.
  // The folder's path is left out.
  std::string Told(const std::vector<std::string>& files) const;
  // The same, of this text as docker-compose.yaml.
  std::string Told(const std::string& text) const;
  // Tells of a service "a" with the image "app" and these lines what is not as usual.
  std::string ToldOfService(const std::string& lines) const;

 private:
  std::string path_;
  ImageConfig app_;
  std::vector<std::string> others_;
  int64_t built_ = 0;
  bool is_current_ = true;
};

}  // namespace gyre::compose_test
