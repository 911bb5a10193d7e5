#include "checkers/serial/masks.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "sim/base/concat.h"

namespace gyre {
namespace {

// None of these occurs in a UUID, in base64 before its padding, or in a timestamp without spaces.
constexpr char kWordSeparators[] = " \t\r\n\"',;<>()[]{}&?=";
constexpr uint64_t kWordsPerItem = uint64_t{1} << 32;

std::string WithoutKey(const std::string& text, const KeyRun& run) {
  return absl::StrReplaceAll(text, {{run.key, "$key"}});
}

// Whether the last word of "look.orders.productId" or "expires_in" is one of `words`.
bool EndsWithWord(const std::string& field, std::initializer_list<std::string_view> words) {
  const std::string lower = absl::AsciiStrToLower(field);
  return field.find('.') != std::string::npos && std::ranges::any_of(words, [&](std::string_view word) {
           const size_t start = field.size() - word.size();
           return lower.ends_with(word) && (!absl::ascii_isalpha(static_cast<unsigned char>(field[start - 1])) ||
                                            absl::ascii_isupper(static_cast<unsigned char>(field[start])));
         });
}

bool NamesId(const std::string& field) { return EndsWithWord(field, {"id", "ids", "pk", "uid", "uuid"}); }

// '0' in `pattern` matches any digit.
bool HasDigitPattern(std::string_view text, std::string_view pattern) {
  const auto matches = [](char c, char wanted) { return wanted == '0' ? c >= '0' && c <= '9' : c == wanted; };
  return std::search(text.begin(), text.end(), pattern.begin(), pattern.end(), matches) != text.end();
}

bool IsUuid(const Json& value) {
  return value.is_string() && value.AsString().size() == 36 && std::ranges::count(value.AsString(), '-') == 4;
}

// A Unix time between 2001 and 2128 may count seconds, milliseconds, microseconds or nanoseconds.
bool IsTimestamp(const Json& value) {
  if (value.is_string())
    return HasDigitPattern(value.AsString(), "0000-00-00") || HasDigitPattern(value.AsString(), "0:00");
  double number = value.kind() == Json::Kind::kBigInteger ? 0 : value.AsDouble();
  for (int i = 0; i < 3 && number > 5e9; ++i) number /= 1000;
  return number >= 1e9 && number <= 5e9;
}

std::string TokenText(const Json& value) { return value.is_string() ? value.AsString() : value.Dump(); }

void NoteOwner(const KeyRun& run, auto key, auto* owners) {
  const KeyRun*& owner = owners->try_emplace(std::move(key), &run).first->second;
  if (owner != &run) owner = nullptr;
}

TrialCalls AllCallsOf(const KeyRun& run) {
  TrialCalls calls = WithCalls({}, run.steps);
  for (const Observation& each : run.observations) calls = WithCalls(std::move(calls), each.calls);
  return calls;
}

}  // namespace

TrialCalls WithCalls(TrialCalls calls, const std::vector<TrialCall>& more) {
  for (const TrialCall& call : more) calls.push_back(&call);
  return calls;
}

TrialMasks::TrialMasks(const SerialTrial& trial, const SerialOptions* options) : options_(*options) {
  for (const KeyRun& run : trial.runs) {
    for (const TrialCall* call : AllCallsOf(run)) CountNames(call->value, run);
  }
  // An argument that differs between runs came from a result, and may be a time of the server.
  for (size_t i = 0; trial.runs.size() > 1 && i < std::min(trial.runs[0].steps.size(), trial.runs[1].steps.size());
       ++i) {
    const auto text = [&](const KeyRun& run) { return WithoutKey(run.steps[i].arguments.Dump(), run); };
    if (text(trial.runs[0]) == text(trial.runs[1])) arguments_ += text(trial.runs[0]);
  }
  LearnFields(trial);
  for (const KeyRun& run : trial.runs) {
    const auto count = [&](const Token& token) {
      if (varying_.contains(token.field))
        NoteOwner(run, TokenId(token.field, token.position, TokenText(token.value)), &tokens_);
      return token.value;
    };
    for (const TrialCall* call : AllCallsOf(run)) MappedCall(*call, run, count);
  }
  LearnKinds(trial);
}

void TrialMasks::CountNames(const Json& value, const KeyRun& run) {
  for (size_t i = 0; value.is_array() && i < value.AsArray().size(); ++i) CountNames(value.AsArray()[i], run);
  if (!value.is_object()) return;
  for (const auto& [name, field] : value.AsObject()) {
    NoteOwner(run, WithoutKey(name, run), &names_);
    CountNames(field, run);
  }
}

void TrialMasks::LearnFields(const SerialTrial& trial) {
  const auto last_calls = [](const KeyRun& run) {
    return WithCalls(WithCalls({}, run.steps), run.observations.back().calls);
  };
  std::map<std::string, const KeyRun*> first_of_order;
  for (const KeyRun& run : trial.runs) {
    for (size_t i = 1; i < run.observations.size() && &run == trial.runs.data(); ++i) {
      const std::vector<TrialCall>& before = run.observations[i - 1].calls;
      const std::vector<TrialCall>& after = run.observations[i].calls;
      if (before.back().to == after[0].from)
        AddDifferentFields(run, WithCalls({}, before), run, WithCalls({}, after), &volatile_);
    }
    if (run.mode != RunMode::kSerial || run.observations.empty()) continue;
    const KeyRun& first = *first_of_order.try_emplace(run.order, &run).first->second;
    AddDifferentFields(first, last_calls(first), run, last_calls(run), &varying_);
  }
}

void TrialMasks::LearnKinds(const SerialTrial& trial) {
  const auto learn = [&](const Token& token) {
    if (const Kind kind = KindByForm(token); kind != Kind::kPlain) {
      Kind& known = kinds_.try_emplace({token.field, token.position}, kind).first->second;
      if (known != kind) known = Kind::kOpaque;
    }
    return token.value;
  };
  for (const KeyRun& run : trial.runs) {
    for (const TrialCall* call : AllCallsOf(run)) MappedCall(*call, run, learn);
  }
}

void TrialMasks::AddDifferentFields(const KeyRun& a, const TrialCalls& of_a, const KeyRun& b, const TrialCalls& of_b,
                                    std::set<std::string>* fields) const {
  const auto tokens_of = [&](const TrialCall& call, const KeyRun& run) {
    std::map<std::string, std::multiset<std::string>> tokens;
    MappedCall(call, run, [&](const Token& token) {
      tokens[token.field].insert(TokenText(token.value));
      return token.value;
    });
    return tokens;
  };
  for (size_t i = 0; i < std::min(of_a.size(), of_b.size()); ++i) {
    const auto others = tokens_of(*of_b[i], b);
    for (const auto& [field, tokens] : tokens_of(*of_a[i], a)) {
      if (others.contains(field) && others.at(field) != tokens) fields->insert(field);
    }
  }
}

Json TrialMasks::MappedCall(const TrialCall& call, const KeyRun& run, Replace replace) const {
  if (IsError(call)) return "<error>";
  if (std::ranges::count(options_.ignore, call.f) > 0) return "<ignored>";
  return call.outcome == OpType::kOk ? Mapped(call.value, call.f, 0, run, replace) : "<refused>";
}

Json TrialMasks::Mapped(const Json& value, const std::string& field, uint64_t position, const KeyRun& run,
                        Replace replace) const {
  if (value.is_number()) return replace({field, position, value});
  if (value.is_object()) return MappedObject(value, field, run, replace);
  if (value.is_array()) {
    Json::Array items;
    for (const Json& item : value.AsArray())
      items.push_back(Mapped(item, field, items.size() * kWordsPerItem, run, replace));
    std::ranges::sort(items, JsonLess());
    return items;
  }
  if (!value.is_string()) return value;
  const std::string text = WithoutKey(value.AsString(), run);
  std::string mapped;
  for (size_t at = 0; at < text.size();) {
    const size_t end = std::min(text.find_first_of(kWordSeparators, at), text.size());
    if (end > at) mapped += replace({field, position++, text.substr(at, end - at)}).AsString();
    mapped += text.substr(end, 1);
    at = end + 1;
  }
  return mapped;
}

// The names of an object may be ids too.
Json TrialMasks::MappedObject(const Json& object, const std::string& field, const KeyRun& run, Replace replace) const {
  Json::Array members;
  for (const auto& [given, value] : object.AsObject()) {
    const std::string name = WithoutKey(given, run);
    const std::string own = Concat(field, ".", name);
    const auto is_ignored = [&](const std::string& each) { return own == each || own.ends_with(Concat(".", each)); };
    if (std::ranges::any_of(options_.ignore, is_ignored)) continue;
    const bool may_be_id = names_.at(name) != nullptr || std::ranges::all_of(name, absl::ascii_isdigit);
    members.emplace_back(Json::Array{may_be_id ? Mapped(name, field + ".(name)", 0, run, replace) : name,
                                     Mapped(value, may_be_id ? field + ".*" : own, 0, run, replace)});
  }
  std::ranges::sort(members, JsonLess());
  Json::Object mapped;
  std::map<std::string, size_t> uses;
  for (Json& member : members) {
    const std::string& name = member.AsArray()[0].AsString();
    const size_t use = ++uses[name];
    mapped.emplace_back(use == 1 ? name : Concat(name, " ", use), std::move(member.AsArray()[1]));
  }
  return mapped;
}

// A coarse time can be equal in two serial runs, so times are recognized by their form and by their names.
bool TrialMasks::IsTime(const Token& token) const {
  const bool is_duration =
      token.value.is_number() && EndsWithWord(token.field, {"duration", "elapsed", "expires_in", "latency", "ms",
                                                            "time", "took", "ttl", "uptime"});
  return is_duration || (IsTimestamp(token.value) && !NamesId(token.field) &&
                         arguments_.find(TokenText(token.value)) == std::string::npos);
}

// A database may reuse the id of a deleted row.
bool TrialMasks::IsId(const Token& token) const {
  if (!varying_.contains(token.field)) return false;
  return NamesId(token.field) || tokens_.at({token.field, token.position, TokenText(token.value)}) != nullptr;
}

TrialMasks::Kind TrialMasks::KindByForm(const Token& token) const {
  if (volatile_.contains(token.field)) return Kind::kOpaque;
  if (IsTime(token)) return Kind::kTime;
  if (!IsId(token)) return Kind::kPlain;
  if (IsUuid(token.value)) return Kind::kUuid;
  // Two hashes or ETags may be equal only because they have the same time in them.
  return NamesId(token.field) || token.value.is_int() ? Kind::kId : Kind::kOpaque;
}

Json TrialMasks::MaskOf(const Token& token) {
  if (!IsTime(token) && !volatile_.contains(token.field)) return {};
  masked_.insert(token.field);
  return volatile_.contains(token.field) ? "<masked>" : "<time>";
}

Json::Array TrialMasks::OutcomeWithIds(const KeyRun& run, const TrialCalls& calls) {
  const auto replace = [&](const Token& token) {
    const Json mask = MaskOf(token);
    return mask.is_null() ? token.value : mask;
  };
  Json::Array outcome;
  for (const TrialCall* call : calls) outcome.push_back(MappedCall(*call, run, replace));
  return outcome;
}

Json::Array TrialMasks::Outcome(const KeyRun& run, const TrialCalls& calls) {
  Json::Array outcome;
  std::map<TokenId, size_t> first_call;
  const auto replace = [&](const Token& token) -> Json {
    if (KindByForm(token) == Kind::kPlain) return token.value;
    masked_.insert(token.field);
    const Kind kind = kinds_.at({token.field, token.position});
    if (kind == Kind::kTime) return "<time>";
    if (kind == Kind::kOpaque) return "<masked>";
    const bool is_uuid = kind == Kind::kUuid;
    // The counters of two tables can be equal by coincidence.
    const uint64_t position = is_uuid || NamesId(token.field) ? 0 : token.position;
    const TokenId id(is_uuid ? "" : token.field, position, TokenText(token.value));
    const size_t first = first_call.try_emplace(id, outcome.size()).first->second;
    return first == outcome.size() ? "<new id>" : Concat("<id from step ", first + 1, ">");
  };
  for (const TrialCall* call : calls) outcome.push_back(MappedCall(*call, run, replace));
  return outcome;
}

}  // namespace gyre
