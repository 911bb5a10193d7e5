// TrialMasks: replaces the keys, ids and times in a trial's results, so that equal behavior gives equal values.
//
// A value is an id if its field differs between two equal serial runs, and no other run of the trial has that value. A
// status or a count that differs at random soon repeats, so it stays visible. Texts are compared word by word.
//
// The form of a value suggests its kind, but a random number can look like a Unix time. So if the values at one place
// of a field have different kinds, they all get the same mask.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "checkers/serial/options.h"
#include "checkers/serial/trial.h"

namespace gyre {

using TrialCalls = std::vector<const TrialCall*>;

// Appends the addresses of `more`.
TrialCalls WithCalls(TrialCalls calls, const std::vector<TrialCall>& more);

class TrialMasks {
 public:
  // `options` is borrowed.
  TrialMasks(const SerialTrial& trial, const SerialOptions* options);

  // One value for each call, with sorted lists. An id is named by the first of these calls that has it.
  Json::Array Outcome(const KeyRun& run, const TrialCalls& calls);
  // The same with the real ids, to compare two observations of one key.
  Json::Array OutcomeWithIds(const KeyRun& run, const TrialCalls& calls);
  // The fields in which those two have replaced a value: "look.orders.id".
  const std::set<std::string>& masked() const { return masked_; }

 private:
  // A number, or one word of a text.
  struct Token {
    const std::string& field;
    uint64_t position;  // in its text, and in the list around that
    Json value;
  };
  using Replace = absl::FunctionRef<Json(const Token&)>;
  using TokenId = std::tuple<std::string, uint64_t, std::string>;
  // kPlain is compared as it is. kOpaque is new for each key, but two requests may share it.
  enum class Kind { kPlain, kTime, kId, kUuid, kOpaque };

  Json Mapped(const Json& value, const std::string& field, uint64_t position, const KeyRun& run, Replace replace) const;
  Json MappedObject(const Json& object, const std::string& field, const KeyRun& run, Replace replace) const;
  Json MappedCall(const TrialCall& call, const KeyRun& run, Replace replace) const;
  void CountNames(const Json& value, const KeyRun& run);
  void AddDifferentFields(const KeyRun& a, const TrialCalls& of_a, const KeyRun& b, const TrialCalls& of_b,
                          std::set<std::string>* fields) const;
  void LearnFields(const SerialTrial& trial);
  void LearnKinds(const SerialTrial& trial);
  bool IsTime(const Token& token) const;
  bool IsId(const Token& token) const;
  Kind KindByForm(const Token& token) const;
  // Null if the token is neither a time nor volatile.
  Json MaskOf(const Token& token);

  const SerialOptions& options_;
  std::string arguments_;  // of all calls, as JSON
  // The only run that has each name or token, or nullptr if there are several.
  std::map<std::string, const KeyRun*> names_;
  std::map<TokenId, const KeyRun*> tokens_;
  // The kind of all tokens at a field and position that are not plain. It is kOpaque if their forms disagree.
  std::map<std::pair<std::string, uint64_t>, Kind> kinds_;
  std::set<std::string> varying_;   // between equal serial runs
  std::set<std::string> volatile_;  // between two observations in a row
  std::set<std::string> masked_;
};

}  // namespace gyre
