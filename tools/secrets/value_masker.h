// ValueMasker: masks known values wherever they occur, also with backslash escapes or percent-encoding. A plain value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "sim/base/json.h"

namespace gyre {

// Decodes backslash escapes of any depth, and percent-encoding. `offsets` gets the place in `text` of each decoded
// byte, and of the end.
std::string WithoutEscapes(std::string_view text, std::vector<size_t>* offsets = nullptr);

enum class MaskStyle : uint8_t {
  kShort,
  kSameLength,  // for a text with an index
  kDistinct,    // "***(2)" for the second value, so that a checker can still tell two values apart
};

class ValueMasker {
 public:
  // Ignores a value that is too short to be told from ordinary text, and a number.
  void Add(std::string_view value);
  // Also masks the value in base64, and its parts, because programs and gyre cut and wrap long texts. In a connection
  // string, only the password has such parts.
  void AddSecret(std::string_view value);
  // A JSON string that equals `name` is never masked.
  void KeepInJson(const std::string& name) {
    if (HasValue(name)) kept_.push_back(name);
  }
  bool empty() const { return by_start_.empty(); }

  bool HasValue(std::string_view text) const { return !Find(text).empty(); }
  // Both return whether they masked a value.
  bool Mask(std::string* text, MaskStyle style = MaskStyle::kShort) const;
  bool Mask(Json* json, MaskStyle style = MaskStyle::kShort) const;

 private:
  // The values are numbered from 1.
  struct Start {
    std::vector<std::pair<std::string, uint32_t>> values;  // the longest first
    uint32_t part_of = 0;
  };
  struct Match {
    size_t begin = 0;
    size_t end = 0;
    uint32_t number = 0;
    bool is_whole = false;
  };

  void AddForm(const std::string& form);  // of the latest value
  Start& StartOf(std::string_view text);
  static void Append(const Match& match, std::vector<Match>* matches);
  // Both return ascending matches that do not overlap.
  std::vector<Match> FindLiterally(std::string_view text) const;
  std::vector<Match> Find(std::string_view text) const;

  absl::flat_hash_map<std::string, Start> by_start_;  // by the first kMinSearchedSecretBytes
  std::vector<bool> may_start_;                       // by a short hash, which saves most lookups
  std::vector<std::string> kept_;
  uint32_t count_ = 0;
};

}  // namespace gyre
