// SharedTable: a map of strings that a process shares with its forks. The first value of a key stays. It takes no lock,
// so a process can be killed at any time. Any thread.
#pragma once

#include <optional>
#include <string_view>

#include "absl/functional/function_ref.h"

namespace gyre {

class SharedTable {
 public:
  SharedTable();
  ~SharedTable();
  SharedTable(const SharedTable&) = delete;
  SharedTable& operator=(const SharedTable&) = delete;

  std::optional<std::string_view> Find(std::string_view key) const;
  // Returns the key's first value. A full table, which has 64 MiB, stores nothing and returns `value` itself.
  std::string_view Insert(std::string_view key, std::string_view value);
  void ForEach(absl::FunctionRef<void(std::string_view key, std::string_view value)> visit) const;

 private:
  struct Memory;
  Memory* memory_;
};

}  // namespace gyre
