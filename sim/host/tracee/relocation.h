// Relocation: how the nodes of a replay see the directories and the user of the recorded run, although the checkout and
// the home directory are elsewhere now. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/nodes/node_spec.h"

namespace gyre {

// A command that runs as root, but cannot write to this directory, has $HOME as its home directory in /etc/passwd.
inline constexpr char kRootsHome[] = "/root";

struct MovedDirectory {
  std::string shown;  // the recorded path
  std::string real;

  bool operator==(const MovedDirectory& other) const = default;
};

struct Relocation {
  // Both replace every moved directory that `text` names, as in "/a/bin:/a/lib" or "--config=/a/x".
  std::string ToReal(const std::string& text) const;
  std::string ToShown(const std::string& text) const;
  Program ToReal(Program program) const;
  // Changes only the arguments and the environment variables.
  Program WithRealArguments(Program program) const;
  // The ids that a user's command sees.
  uint32_t ShownUser() const;
  uint32_t ShownGroup() const;

  bool operator==(const Relocation& other) const = default;

  std::vector<MovedDirectory> directories = {};  // sorted by `shown`, so a parent comes first
  std::optional<uint32_t> user = {};             // nullopt: the caller's
  std::optional<uint32_t> group = {};
  std::string account = {};  // the user's line in /etc/passwd; empty: this machine's file is unchanged
};

}  // namespace gyre
