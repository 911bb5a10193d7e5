#include "tools/containers/compose/yaml.h"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <map>
#include <sstream>

#include "absl/container/flat_hash_set.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "tools/base/console.h"
#include "tools/containers/compose/project_limits.h"

namespace gyre::compose {
namespace {

constexpr std::string_view kStandardTag = "tag:yaml.org,2002:";

Place PlaceAt(const Place& file, const YAML::Mark& mark) {
  return {file.file, mark.line + 1, mark.column + 1, file.directory};
}

// yaml-cpp ends unquoted text inside [] and {} at any question mark, as in a URL. YAML does so only before a space. So
// the parser gets this byte instead, which UTF-8 never has.
constexpr char kMaskedQuestionMark = '\xfa';

std::string MaskQuestionMarks(std::string text) {
  for (size_t i = 0; i + 1 < text.size(); ++i) {
    if (text[i] == '?' && !absl::ascii_isspace(static_cast<unsigned char>(text[i + 1]))) text[i] = kMaskedQuestionMark;
  }
  return text;
}

std::string Unmasked(std::string text) {
  std::replace(text.begin(), text.end(), kMaskedQuestionMark, '?');
  return text;
}

// Builds one document from the parser's events. Throws YAML::ParserException on errors, as the parser does.
class TreeBuilder : public YAML::EventHandler {
 public:
  explicit TreeBuilder(const Place& file) : file_(file) {}

  Yaml TakeDocument() { return std::move(document_); }
  // The start of the document, and the location of the last value that was read.
  const YAML::Mark& begin() const { return begin_; }
  const Place& last() const { return last_; }

  void OnDocumentStart(const YAML::Mark& mark) override { begin_ = mark; }
  void OnDocumentEnd() override {}

  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    Yaml value;
    value.place = PlaceAt(file_, mark);
    Complete(mark, anchor, std::move(value));
  }

  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end()) throw YAML::ParserException(mark, "an alias refers to a value that contains it");
    const auto& [value, size] = found->second;
    Count(mark, size);
    Complete(mark, YAML::NullAnchor, value);
  }

  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& text) override {
    Yaml value;
    value.kind = Yaml::Kind::kText;
    value.is_plain = tag == "?" || (tag.starts_with(kStandardTag) && !tag.ends_with(":str"));
    value.place = PlaceAt(file_, mark);
    value.text = Unmasked(text);
    Count(mark, {.bytes = text.size() + tag.size(), .depth = 1});
    SetTag(tag, &value);
    Complete(mark, anchor, std::move(value));
  }

  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    Open(Yaml::Kind::kList, mark, tag, anchor);
  }
  void OnSequenceEnd() override { Close(); }

  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    Open(Yaml::Kind::kMap, mark, tag, anchor);
  }
  void OnMapEnd() override { Close(); }

 private:
  struct Level {
    Yaml value;
    YAML::Mark mark;
    YAML::anchor_t anchor;
    bool has_name = false;                        // of a map: the next value belongs to the last member
    std::vector<Yaml> merged = {};                // the maps after <<
    absl::flat_hash_set<std::string> names = {};  // of its members
  };

  static void SetTag(const std::string& tag, Yaml* value) {
    if (tag.size() > 1 && tag[0] == '!') value->tag = tag;
  }

  void Open(Yaml::Kind kind, const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor) {
    Yaml value;
    value.kind = kind;
    value.place = PlaceAt(file_, mark);
    SetTag(tag, &value);
    Count(mark, {.bytes = tag.size(), .depth = 1});
    levels_.push_back({std::move(value), mark, anchor});
  }

  void Close() {
    Level level = std::move(levels_.back());
    levels_.pop_back();
    for (Yaml& source : level.merged) {
      for (Yaml::Member& member : source.members) {
        if (level.names.insert(member.name).second) level.value.members.push_back(std::move(member));
      }
    }
    Complete(level.mark, level.anchor, std::move(level.value));
  }

  // Checks the limits before something of this size is added to the innermost open map or list.
  void Count(const YAML::Mark& mark, const YamlSize& size) {
    values_ += size.values;
    bytes_ += size.bytes;
    if (values_ > kMaxFileValues) {
      throw YAML::ParserException(mark, "more than 200,000 values after aliases are expanded");
    }
    if (bytes_ > kMaxFileBytes) {
      throw YAML::ParserException(mark, "more than 16 MiB of text after aliases are expanded");
    }
    if (levels_.size() + size.depth > kMaxNesting) {
      throw YAML::ParserException(mark, Concat("maps and lists are nested more than ", kMaxNesting, " deep"));
    }
  }

  void Complete(const YAML::Mark& mark, YAML::anchor_t anchor, Yaml value) {
    last_ = value.place;
    Count(mark, {.values = 1});
    if (value.items.size() + value.members.size() > kMaxEntries) {
      throw YAML::ParserException(mark, "a map or a list has more than 10,000 entries");
    }
    if (anchor != YAML::NullAnchor) {
      // An anchor keeps a copy, and anchors can be nested.
      const YamlSize size = SizeOf(value);
      if (size.depth > 1) Count(mark, size);
      anchors_[anchor] = {value, size};
    }
    if (levels_.empty()) {
      document_ = std::move(value);
      return;
    }
    Level& level = levels_.back();
    if (level.value.is_list()) {
      level.value.items.push_back(std::move(value));
    } else if (!level.has_name) {
      Name(mark, std::move(value), &level);
    } else {
      level.has_name = false;
      Yaml::Member& member = level.value.members.back();
      if (member.name != "<<" || !member.value.is_plain) {
        member.value = std::move(value);
        return;
      }
      level.value.members.pop_back();
      level.names.erase("<<");
      Merge(mark, std::move(value), &level);
    }
  }

  static void Name(const YAML::Mark& mark, Yaml name, Level* level) {
    if (name.is_list() || name.is_map()) throw YAML::ParserException(mark, "a key cannot be a list or a map");
    if (!level->names.insert(name.text).second) {
      throw YAML::ParserException(
          mark, Concat("\"", EscapeForTerminal(name.text), "\" is a duplicate key, first defined on line ",
                       level->value.Find(name.text)->place.line, "; remove one"));
    }
    level->has_name = true;
    const Place place = name.place;
    std::string text = name.text;
    // The key is the member's placeholder value until the real value arrives, because `<<` merges only if unquoted.
    level->value.members.push_back({std::move(text), place, std::move(name)});
  }

  static void Merge(const YAML::Mark& mark, Yaml value, Level* level) {
    std::vector<Yaml> sources = value.is_list() ? std::move(value.items) : std::vector{std::move(value)};
    for (Yaml& source : sources) {
      if (!source.is_map()) throw YAML::ParserException(mark, "<< takes a map, or a list of maps");
      level->merged.push_back(std::move(source));
    }
  }

  const Place& file_;
  std::map<YAML::anchor_t, std::pair<Yaml, YamlSize>> anchors_;
  std::vector<Level> levels_;
  Yaml document_;
  YAML::Mark begin_;
  Place last_;
  size_t values_ = 0;
  size_t bytes_ = 0;
};

// Translates yaml-cpp's messages into terms of the user's file.
std::string InWords(const std::string& message) {
  namespace Said = YAML::ErrorMsg;
  static const std::pair<std::string_view, std::string_view> kWords[] = {
      {Said::END_OF_MAP, "this line is indented differently from the rest of its map"},
      {Said::END_OF_MAP_FLOW, "a } is missing"},
      {Said::END_OF_SEQ, "this line is indented differently from the rest of its list"},
      {Said::END_OF_SEQ_FLOW, "a ] is missing"},
      {Said::MAP_VALUE, "unexpected colon; put text that contains \": \" in quotes"},
      {Said::BLOCK_ENTRY, "unexpected list item; check the indentation"},
      {Said::UNKNOWN_TOKEN, "a value cannot start with this character; put the value in quotes"},
      {Said::UNKNOWN_ANCHOR, "no anchor with this name is defined above"},
  };
  for (const auto& [said, words] : kWords) {
    // Newer versions of yaml-cpp append the name of an unknown anchor.
    if (message == said || (said == Said::UNKNOWN_ANCHOR && message.starts_with(said))) return std::string(words);
  }
  return message;
}

// Detects characters from editors and web pages that YAML does not allow. The parser often fails only on a later line,
// so this reports the last such line up to `line`, if any.
void RefuseStrayCharacters(const Place& file, const std::string& text, int line, Remarks* remarks) {
  const std::vector<std::string> lines = absl::StrSplit(text, '\n');
  for (int number = std::min(line, static_cast<int>(lines.size())); number > 0; --number) {
    const std::string& each = lines[static_cast<size_t>(number - 1)];
    const size_t begin = each.find_first_not_of(" \t");
    const Place place = {file.file, number, 1};
    if (begin != std::string::npos && each.find('\t') < begin) {
      remarks->Refuse(place, "this line is indented with a tab; YAML allows only spaces.");
    } else if (each.contains("\u00a0")) {
      remarks->Refuse(
          place, "this line contains a no-break space, probably from a web page; replace it with an ordinary space.");
    } else if (each.starts_with("```")) {
      remarks->Refuse(place, "``` is Markdown, not YAML; remove this line.");
    }
  }
}

}  // namespace

const Yaml* Yaml::Find(std::string_view name) const {
  const auto found = std::find_if(members.begin(), members.end(), [&](const auto& each) { return each.name == name; });
  return found == members.end() ? nullptr : &found->value;
}

Yaml* Yaml::Find(std::string_view name) { return const_cast<Yaml*>(std::as_const(*this).Find(name)); }

YamlSize SizeOf(const Yaml& value) {
  YamlSize size = {.values = 1, .bytes = value.text.size() + value.tag.size(), .depth = 1};
  const auto add = [&](const Yaml& part, size_t key_bytes) {
    const YamlSize its = SizeOf(part);
    size.values += its.values;
    size.bytes += its.bytes + key_bytes;
    size.depth = std::max(size.depth, its.depth + 1);
  };
  for (const Yaml& item : value.items) add(item, 0);
  for (const Yaml::Member& member : value.members) add(member.value, member.name.size());
  return size;
}

absl::StatusOr<std::vector<Yaml>> ParseYaml(const Place& file, const std::string& text) {
  Remarks remarks;
  std::vector<Yaml> documents;
  TreeBuilder builder(file);
  try {
    // The parser misses an unclosed quote if the file ends with a newline. A trailing comment makes it report the
    // quote.
    std::istringstream stream(MaskQuestionMarks(text.ends_with('\n') ? Concat(text, "#") : text));
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(builder)) {
      documents.push_back(builder.TakeDocument());
      if (!documents.back().is_map() && !documents.back().is_null()) {
        throw YAML::ParserException(builder.begin(), "a compose file must be a map with the key services");
      }
    }
    return documents;
  } catch (const YAML::Exception& error) {
    const Place place = PlaceAt(file, error.mark);
    RefuseStrayCharacters(file, text, place.line, &remarks);
    if (error.msg == YAML::ErrorMsg::EOF_IN_SCALAR) {
      remarks.Refuse(builder.last(), "a quote after this position is not closed.");
    }
    remarks.Refuse(place, Concat(InWords(Unmasked(error.msg)), "."));
  }
  return remarks.error();
}

}  // namespace gyre::compose
