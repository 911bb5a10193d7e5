// Yaml: a document as a tree, with the location of each value. Anchors, aliases and merge keys (<<) are already
// resolved. The tree holds no yaml-cpp objects. Plain values, any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/containers/compose/place.h"

namespace gyre::compose {

struct Yaml {
  enum class Kind : uint8_t { kNull, kText, kList, kMap };
  struct Member;

  Kind kind = Kind::kNull;
  // Text without quotes, which may be a number or a boolean.
  bool is_plain = false;
  Place place = {};
  std::string tag = {};  // "!reset"; empty for the standard tags
  std::string text = {};
  std::vector<Yaml> items = {};  // of a list
  std::vector<Member> members;   // of a map, in the order of the file; all names differ

  bool is_null() const { return kind == Kind::kNull; }
  bool is_text() const { return kind == Kind::kText; }
  bool is_list() const { return kind == Kind::kList; }
  bool is_map() const { return kind == Kind::kMap; }
  // The value of that key, or nullptr.
  const Yaml* Find(std::string_view name) const;
  Yaml* Find(std::string_view name);
};

struct Yaml::Member {
  std::string name;
  Place place;  // of the name
  Yaml value;
};

struct YamlSize {
  size_t values = 0;
  size_t bytes = 0;  // of texts, tags and keys
  size_t depth = 0;  // 1 for text
};
YamlSize SizeOf(const Yaml& value);

// Parses the documents of `file`. Each document is a map or null. Errors begin with the location.
absl::StatusOr<std::vector<Yaml>> ParseYaml(const Place& file, const std::string& text);

// The string that Docker makes of a scalar, such as a variable's value: 0755 becomes 493, 1.10 becomes 1.1, and True
// becomes true. A quoted scalar is unchanged.
std::string ScalarText(const Yaml& value);

}  // namespace gyre::compose
