// Compares gyre's output with the messages in tests/e2e/golden/messages. golden.py describes their format.
//
//   CHECK(error == Golden("@no-such-file", {{"path", path}}));
//   CHECK(report == GoldenExcerpt("@lost-element"));
//
// A text that does not start with '@' stands for itself, so that one table can hold both messages and plain results.
#pragma once

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <ostream>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

namespace gyre {

// Equals a text that consists of exactly this message, apart from whitespace.
class Golden {
 public:
  using Values = std::map<std::string, std::string>;

  explicit Golden(std::string_view reference, Values values = {}) : Golden(reference, std::move(values), true) {}

  // `Text` is a std::string or any kind of string view.
  template <typename Text, typename = decltype(std::declval<const Text&>().data())>
  friend bool operator==(const Text& text, const Golden& golden) {
    return golden.Check(std::string_view(text.data(), text.size()));
  }

  friend std::ostream& operator<<(std::ostream& out, const Golden& golden) {
    out << golden.reference_;
    return golden.IsEntry() ? out << ": " << golden.Expected() : out;
  }

 protected:
  Golden(std::string_view reference, Values values, bool is_whole)
      : reference_(reference), values_(std::move(values)), is_whole_(is_whole) {}

 private:
  // __FILE__ is relative to the build directory, which is one of the directories above the executable.
  static std::filesystem::path Catalogs() {
    std::filesystem::path relative = std::filesystem::path(__FILE__).parent_path() / "messages";
    std::filesystem::path above = std::filesystem::read_symlink("/proc/self/exe");
    while (above.has_relative_path()) {
      above = above.parent_path();
      if (std::filesystem::is_directory(above / relative)) return above / relative;
    }
    return relative;
  }

  static Values ReadEntries() {
    Values entries;
    for (const auto& catalog : std::filesystem::directory_iterator(Catalogs())) {
      std::ifstream file(catalog.path());
      std::string name;
      for (std::string line; std::getline(file, line);) {
        if (!line.empty() && line[0] != ' ') {
          name = line.substr(0, line.find(':'));
          line.erase(0, name.size() + 1);
        }
        entries[name] += line + "\n";
      }
    }
    return entries;
  }

  static std::string SingleSpaced(std::string_view text) {
    std::istringstream words{std::string(text)};
    std::string result;
    for (std::string word; words >> word;) result += (result.empty() ? "" : " ") + word;
    return result;
  }

  static std::string Hex(std::string_view text) {
    constexpr std::string_view kDigits = "0123456789abcdef";
    std::string hex;
    for (const char c : text) {
      const auto byte = static_cast<unsigned char>(c);
      hex += {kDigits[byte / 16], kDigits[byte % 16]};
    }
    return hex;
  }

  bool IsEntry() const { return reference_.starts_with('@'); }

  std::string Expected() const {
    static const Values entries = ReadEntries();
    const auto entry = entries.find(reference_.substr(1));
    if (entry == entries.end()) return "(not in tests/e2e/golden/messages)";
    std::string text = entry->second;
    for (const auto& [name, value] : values_) {
      const std::string placeholder = "{{" + name + "}}";
      for (size_t at = 0; (at = text.find(placeholder, at)) != std::string::npos; at += value.size()) {
        text.replace(at, placeholder.size(), value);
      }
    }
    return SingleSpaced(text);
  }

  // During an update, appends one record to the log that tests/e2e/golden/update reads, and returns true.
  bool Log(std::string_view text) const {
    const char* directory = std::getenv("GYRE_GOLDEN_LOG");
    if (directory == nullptr) return false;
    std::ofstream log(directory + ("/" + std::to_string(getuid()) + "-" + std::to_string(getpid())), std::ios::app);
    log << Hex(is_whole_ ? "c++ whole" : "c++ part") << ' ' << Hex(reference_.substr(1)) << ' ' << Hex(text);
    for (const auto& [name, value] : values_) log << ' ' << Hex(name) << ' ' << Hex(value);
    return (log << '\n').flush().good();
  }

  bool Check(std::string_view text) const {
    if (!IsEntry()) return is_whole_ ? text == reference_ : text.find(reference_) != std::string_view::npos;
    if (Log(text)) return true;
    return is_whole_ ? SingleSpaced(text) == Expected() : SingleSpaced(text).find(Expected()) != std::string::npos;
  }

  std::string reference_;
  Values values_;
  bool is_whole_;
};

// Equals a text that contains this message, like doctest::Contains.
class GoldenExcerpt : public Golden {
 public:
  explicit GoldenExcerpt(std::string_view reference, Values values = {})
      : Golden(reference, std::move(values), false) {}
};

}  // namespace gyre
