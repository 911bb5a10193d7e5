// ShareableFiles: decides which files a pack may contain without a test. Every other file is private. One thread.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "sim/base/project.h"
#include "tools/store/committed_files.h"

namespace gyre {

class ShareableFiles {
 public:
  explicit ShareableFiles(const std::string& project);

  // Makes the libraries and data next to the program's directory `bin` count as installed, as for /usr/local/go.
  void AddProgram(const std::string& path);

  // `path` is absolute and has no symbolic links. `content` is the file's.
  bool IsInstalled(const std::string& path, std::string_view content) const;
  bool IsCommitted(const std::string& path, std::string_view content) const { return committed_.Has(path, content); }

 private:
  const Project project_;
  const CommittedFiles committed_;
  std::set<std::string> prefixes_ = {"", "/usr", "/usr/local"};  // of installations
  std::map<std::string, std::string> package_settings_;          // the MD5 of each file in /etc as Debian ships it
};

// Whether the content is machine code or bytecode: a program or a library, but not a core dump.
bool IsCompiledCode(const std::string& path, std::string_view content);

}  // namespace gyre
