// Options as members of a struct. Each is declared in one place: its default, its name, what it takes and its help.
//
//   struct PlotOptions {
//     uint64_t messages = Option(&messages, 2000, {.name = "messages", .takes = "N", .help = "Draw at most ..."});
//   };
//
// The members are plain values, and such a struct may contain others. Described<PlotOptions> is one together with the
// list of its options, from which the parser, --help, the table in the manual and run.json are made. Any thread.
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "absl/status/status.h"
#include "sim/base/json.h"
#include "sim/base/rng.h"
#include "sim/base/time.h"

namespace gyre {

// Where help describes an option. --help of a command names those of the other pages.
enum class HelpPage : uint8_t { kCommand, kFaults, kLimits, kReports, kSweeps, kWorkloads };

// How a list is given and recorded.
enum class ListForm : uint8_t {
  kCommas,    // --nodes a,b; an array in run.json
  kRepeated,  // --env A=1 --env B=2; an array
  kOneText,   // --nemesis kill,pause; "kill,pause" in run.json too
};

// The words that an option takes: "fifo random", or a function that returns them.
class Choices {
 public:
  constexpr Choices() = default;
  constexpr Choices(const char* words) : words_(words) {}                              // NOLINT: implicit
  constexpr Choices(std::vector<std::string> (*function)()) : function_(function) {}  // NOLINT: implicit
  std::vector<std::string> names() const;  // empty: any text

 private:
  const char* words_ = "";
  std::vector<std::string> (*function_)() = nullptr;
};

// The purpose of an option of a test. tests/e2e/golden/option-roles.txt lists all of them.
enum class OptionRole : uint8_t {
  kScenario,  // anything else; a seed file keeps its value
  kProgram,   // names the program under test, so the command needs no test of gyre.toml
  kFault,     // a run without faults omits it
  kCheck,     // a check or a limit; the replay of a seed file takes its value from today's gyre.toml
};

struct OptionSpec {
  const char* name;             // without dashes
  const char* takes = nullptr;  // a word for its value, or its unit: MS, SECONDS, MIB; nullptr: a flag
  const char* help = "";        // a sentence without its full stop
  char letter = 0;              // "-w" beside "--workload"; 0: none
  HelpPage page = HelpPage::kCommand;
  uint64_t min = 0;  // of numbers, in the unit that is typed
  uint64_t max = UINT64_MAX;
  Choices choices = {};
  ListForm form = ListForm::kCommas;
  // Returns what is wrong with a text, as a clause: "'x' is neither total nor a fraction from 0 to 1".
  absl::Status (*check)(const std::string& text) = nullptr;
  bool typed = true;  // false: it is only a member of run.json
  bool is_safe = false;  // run.json stores the text unmasked, because gyre must read it without the secrets
  OptionRole role = OptionRole::kScenario;
  bool can_vary = false;       // --vary may draw it from a range
  bool affects_start = false;  // seeds that share the start of a cluster must draw the same value
  std::array<const char*, 2> needs_fault = {};  // it has no effect unless --nemesis has one of these
};

// The help, with the choices in the place of {}.
std::string HelpOf(const OptionSpec& spec);

// Options of Maelstrom that have no value here. `help` says why.
struct Refused {};
struct Ignored {};

// Converts between a value and the texts that stand for it, typed or in run.json; of several texts the last counts,
// except in lists. Errors are clauses. Types of other files have overloads of their own.
using Texts = std::vector<std::string>;
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, bool* value);
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, std::string* value);
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, std::vector<std::string>* value);
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, uint32_t* value);
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, uint64_t* value);
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, Ratio* value);
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, Duration* value);
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, Refused* value);
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, Ignored* value);
Json ShowOption(const OptionSpec& spec, bool value);
Json ShowOption(const OptionSpec& spec, const std::string& value);
Json ShowOption(const OptionSpec& spec, const std::vector<std::string>& value);
Json ShowOption(const OptionSpec& spec, uint32_t value);
Json ShowOption(const OptionSpec& spec, uint64_t value);
Json ShowOption(const OptionSpec& spec, const Ratio& value);
Json ShowOption(const OptionSpec& spec, const Duration& value);
Json ShowOption(const OptionSpec& spec, const Refused& value);
Json ShowOption(const OptionSpec& spec, const Ignored& value);

// One that was not given is the empty text.
template <typename Value>
absl::Status ReadOption(const OptionSpec& spec, const Texts& texts, std::optional<Value>* value) {
  return ReadOption(spec, texts, &value->emplace());
}
template <typename Value>
Json ShowOption(const OptionSpec& spec, const std::optional<Value>& value) {
  return value.has_value() ? ShowOption(spec, *value) : Json("");
}

// An option of one particular struct.
struct OptionEntry {
  enum Kind : uint8_t { kValue, kRefused, kIgnored };

  OptionSpec spec;
  Kind kind = kValue;
  std::function<absl::Status(const Texts& texts)> read;
  std::function<Json()> show;
  bool is_number = false;  // or a flag, a time or another value that is not free text
  void* place = nullptr;
  void (*assign)(const void* from, void* to) = nullptr;
};

// The options of a struct under construction: each enters itself in the list that the thread has open.
class OptionList {
 public:
  OptionList() : outer_(open_) { open_ = this; }
  OptionList(const OptionList&) = delete;
  OptionList& operator=(const OptionList&) = delete;

  static OptionList* open() { return open_; }
  void Add(OptionEntry entry) { entries_.push_back(std::move(entry)); }
  // Ends the list, and sorts it by name.
  void Close();
  const std::vector<OptionEntry>& entries() const { return entries_; }

 private:
  static thread_local OptionList* open_;
  OptionList* outer_;
  std::vector<OptionEntry> entries_;
};

template <typename Value>
inline constexpr bool kIsNumber =
    std::is_arithmetic_v<Value> || std::is_enum_v<Value> || std::same_as<Value, Duration> || std::same_as<Value, Ratio>;
template <typename Value>
inline constexpr bool kIsNumber<std::optional<Value>> = kIsNumber<Value>;

// Declares a member whose default is set elsewhere, as in a base class.
template <typename Value>
void DescribeOption(Value* place, const OptionSpec& spec) {
  OptionList* const list = OptionList::open();
  if (list == nullptr) return;
  list->Add({spec,
             std::same_as<Value, Refused>   ? OptionEntry::kRefused
             : std::same_as<Value, Ignored> ? OptionEntry::kIgnored
                                            : OptionEntry::kValue,
             [=](const Texts& texts) { return ReadOption(spec, texts, place); },
             [=] { return ShowOption(spec, *place); }, kIsNumber<Value>, place,
             [](const void* from, void* to) { *static_cast<Value*>(to) = *static_cast<const Value*>(from); }});
}

// Declares the member at `place`; the initializer of that member. Returns the default.
template <typename Value>
Value Option(Value* place, std::type_identity_t<Value> otherwise, const OptionSpec& spec) {
  DescribeOption(place, spec);
  return otherwise;
}

// A struct of options, and the list of them.
template <typename Options>
class Described {
 public:
  Described() { list_.Close(); }

  const std::vector<OptionEntry>& entries() const { return list_.entries(); }

 private:
  OptionList list_;  // open while `value` is made

 public:
  Options value{};
};

// The rows of all options of a struct, sorted by name.
template <typename Options>
const std::vector<OptionEntry>& EntriesOf() {
  static const Described<Options> described;
  return described.entries();
}
// Returns nullptr unless an option of that name can be typed.
const OptionSpec* FindOption(const std::vector<OptionEntry>& entries, std::string_view name);

// Copies the options that have `role`.
template <typename Options>
void CopyOptions(OptionRole role, const Options& from, Options* to) {
  Described<Options> source, target;
  source.value = from;
  target.value = *to;
  for (size_t i = 0; i < target.entries().size(); ++i) {
    const OptionEntry& entry = target.entries()[i];
    if (entry.spec.role == role) entry.assign(source.entries()[i].place, entry.place);
  }
  *to = std::move(target.value);
}

// What is typed for the value, or stands for it in run.json: one text, or those of a list.
Texts TextsOf(const Json& json);

}  // namespace gyre
