// TrialTokens: splits the results of a trial into numbers and words, and replaces them. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "checkers/serial/options.h"
#include "checkers/serial/trial.h"

namespace gyre {

inline constexpr char kErrorMask[] = "<error>";
inline constexpr uint64_t kWordsPerItem = uint64_t{1} << 32;

using TrialCalls = std::vector<const TrialCall*>;

// Appends the addresses of `more`.
TrialCalls WithCalls(TrialCalls calls, const std::vector<TrialCall>& more);

struct TokenPlace {
  std::string field;      // "look.orders.id"
  uint64_t position = 0;  // of the word in its text, plus kWordsPerItem for each earlier item of the list around it

  auto operator<=>(const TokenPlace& other) const = default;
};

// A number, or one word of a text.
struct ResultToken {
  TokenPlace place;
  Json value;

  std::string text() const { return value.is_string() ? value.AsString() : value.Dump(); }
};

class TrialTokens {
 public:
  using Replace = absl::FunctionRef<Json(const ResultToken&)>;

  // `options` is borrowed.
  TrialTokens(const SerialTrial& trial, const SerialOptions* options);

  // The result with "$key" for the key, with sorted lists, and without ignored fields.
  Json Mapped(const TrialCall& call, const KeyRun& run, Replace replace) const;
  std::vector<ResultToken> Of(const TrialCall& call, const KeyRun& run) const;
  // The operations and fields that the option `ignore` has matched so far.
  const std::set<std::string>& ignored() const { return ignored_; }

 private:
  Json MappedValue(const Json& value, TokenPlace place, const KeyRun& run, Replace replace) const;
  Json MappedObject(const Json& object, const std::string& field, const KeyRun& run, Replace replace) const;
  void CountNames(const Json& value, const KeyRun& run);

  const SerialOptions& options_;
  std::map<std::string, const KeyRun*> names_;  // the only run that has each name, or nullptr if there are several
  mutable std::set<std::string> ignored_;
};

// The steps and all observations.
TrialCalls AllCallsOf(const KeyRun& run);

}  // namespace gyre
