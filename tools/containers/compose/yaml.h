// Yaml: a document as a tree, with the place of each value. Anchors, aliases and merge keys (<<) are gone from it.
// Parsed by yaml-cpp once, at the door; nothing inside holds a parser's object. Plain values, any thread.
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
  std::string tag = {};  // "!reset"; empty for those that every value has
  std::string text = {};
  std::vector<Yaml> items = {};  // of a list
  std::vector<Member> members;   // of a map, in the order of the file; all names differ

  bool is_null() const { return kind == Kind::kNull; }
  bool is_text() const { return kind == Kind::kText; }
  bool is_list() const { return kind == Kind::kList; }
  bool is_map() const { return kind == Kind::kMap; }
  // The member of that name; nullptr if there is none.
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

// The documents of a file, whose place as a whole is `file`: maps, or nothing. Errors begin with the place.
absl::StatusOr<std::vector<Yaml>> ParseYaml(const Place& file, const std::string& text);

// Text as Docker makes it of a value that may be a number or a boolean, such as that of a variable: 0755 is 493, 1.10
// is 1.1, True is true, and what has quotes stays as it is.
std::string ScalarText(const Yaml& value);

}  // namespace gyre::compose
