#include "tools/containers/compose/merge.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/str_split.h"
#include "tools/base/console.h"

namespace gyre::compose {
namespace {

// How to merge two values of a key, for keys that do not follow the default rule.
enum class Way : uint8_t {
  kReplace,       // the later value wins
  kPairs,         // both values become lists of name=value
  kNames,         // both values become maps
  kDependencies,  // like kNames, and a bare name means a required service_started dependency
  kSequence,      // both values become lists
  kBuild,         // both values become maps; a string is the context
  kSubnets,       // the later list, whose entries extend the earlier entries with the same subnet
};

struct Rule {
  std::string_view path;  // "*" stands for any one key
  Way way;
};

constexpr Rule kRules[] = {
    {"networks.*.ipam.config", Way::kSubnets},
    {"networks.*.labels", Way::kPairs},
    {"services.*.annotations", Way::kPairs},
    {"services.*.build", Way::kBuild},
    {"services.*.build.additional_contexts", Way::kPairs},
    {"services.*.build.args", Way::kPairs},
    {"services.*.build.extra_hosts", Way::kPairs},
    {"services.*.build.labels", Way::kPairs},
    {"services.*.build.ssh", Way::kPairs},
    {"services.*.command", Way::kReplace},
    {"services.*.depends_on", Way::kDependencies},
    {"services.*.deploy.labels", Way::kPairs},
    {"services.*.dns", Way::kSequence},
    {"services.*.dns_opt", Way::kSequence},
    {"services.*.dns_search", Way::kSequence},
    {"services.*.entrypoint", Way::kReplace},
    {"services.*.env_file", Way::kSequence},
    {"services.*.environment", Way::kPairs},
    {"services.*.extra_hosts", Way::kPairs},
    {"services.*.healthcheck.test", Way::kReplace},
    {"services.*.label_file", Way::kSequence},
    {"services.*.labels", Way::kPairs},
    {"services.*.networks", Way::kNames},
    {"services.*.sysctls", Way::kPairs},
    {"services.*.tmpfs", Way::kSequence},
    {"services.*.ulimits.*", Way::kReplace},
    {"volumes.*.labels", Way::kPairs},
};

Yaml TextAt(const Place& place, std::string text) {
  Yaml value;
  value.kind = Yaml::Kind::kText;
  value.place = place;
  value.text = std::move(text);
  return value;
}

Yaml MapAt(const Place& place, std::vector<Yaml::Member> members) {
  Yaml map;
  map.kind = Yaml::Kind::kMap;
  map.place = place;
  map.members = std::move(members);
  return map;
}

Yaml ListOf(const Yaml& value, std::vector<Yaml> items) {
  Yaml list;
  list.kind = Yaml::Kind::kList;
  list.place = value.place;
  list.items = std::move(items);
  return list;
}

Yaml AsSequence(const Yaml& value) {
  if (value.is_list()) return value;
  return value.is_null() ? ListOf(value, {}) : ListOf(value, {value});
}

Yaml AsPairs(const Yaml& value) {
  if (!value.is_map()) return AsSequence(value);
  std::vector<Yaml> items;
  for (const Yaml::Member& member : value.members) {
    if (member.value.is_null()) items.push_back(TextAt(member.value.place, member.name));
    const Yaml values = AsSequence(member.value);
    for (const Yaml& each : values.items) {
      items.push_back(TextAt(each.place, Concat(member.name, "=", ScalarText(each))));
    }
  }
  return ListOf(value, std::move(items));
}

Yaml AsNames(const Yaml& value, Way way) {
  if (value.is_map()) return value;
  Yaml map = MapAt(value.place, {});
  std::set<std::string_view> seen;
  for (const Yaml& item : value.items) {
    if (!seen.insert(item.text).second) continue;
    Yaml settings;
    settings.place = item.place;
    if (way == Way::kDependencies) {
      settings = MapAt(item.place, {{"condition", item.place, TextAt(item.place, "service_started")},
                                    {"required", item.place, TextAt(item.place, "true")}});
    }
    map.members.push_back({item.text, item.place, std::move(settings)});
  }
  return map;
}

Yaml InCommonForm(const Yaml& value, Way way) {
  if (way == Way::kPairs) return AsPairs(value);
  if (way == Way::kNames || way == Way::kDependencies) return AsNames(value, way);
  if (way == Way::kBuild && value.is_text()) return MapAt(value.place, {{"context", value.place, value}});
  if (way == Way::kBuild) return value;
  return AsSequence(value);
}

bool IsReset(const Yaml& value) { return value.tag == "!reset"; }

// Removes the entries of `over` that have the tag !reset, and the keys of `whole` that they name.
void ApplyResets(Yaml* over, Yaml* whole) {
  std::set<std::string> names;
  for (const Yaml::Member& member : over->members) {
    if (IsReset(member.value)) names.insert(member.name);
  }
  const auto is_named = [&](const Yaml::Member& member) { return names.contains(member.name); };
  std::erase_if(over->members, is_named);
  std::erase_if(whole->members, is_named);
  std::erase_if(over->items, IsReset);
}

// The text of a key of a map. Empty if there is none.
std::string TextOfKey(const Yaml& map, std::string_view key) {
  const Yaml* value = map.Find(key);
  return value == nullptr ? "" : value->text;
}

// A later volume replaces an earlier one with the same target, whose source then need not exist.
void DropCoveredVolumes(Yaml* volumes) {
  std::map<std::string, size_t> positions;  // in `kept`, by target
  std::vector<Yaml> kept;
  for (Yaml& item : volumes->items) {
    const std::vector<std::string> parts = absl::StrSplit(item.text, ':');
    const std::string target = item.is_map() ? TextOfKey(item, "target") : parts[parts.size() > 1 ? 1 : 0];
    const auto [position, is_new] = positions.emplace(target, kept.size());
    if (is_new || !target.starts_with('/')) {
      kept.push_back(std::move(item));
    } else {
      kept[position->second] = std::move(item);
    }
  }
  volumes->items = std::move(kept);
}

using Path = std::vector<std::string>;  // names from the top of the document

bool Matches(std::string_view pattern, const Path& path) {
  for (const std::string& name : path) {
    const std::string_view part = pattern.substr(0, pattern.find('.'));
    if (part.empty() || (part != "*" && part != name)) return false;
    pattern.remove_prefix(std::min(part.size() + 1, pattern.size()));
  }
  return pattern.empty();
}

const Rule* RuleOf(const Path& path) {
  const auto found =
      std::find_if(std::begin(kRules), std::end(kRules), [&](const Rule& rule) { return Matches(rule.path, path); });
  return found == std::end(kRules) ? nullptr : found;
}

class Merger {
 public:
  explicit Merger(Remarks* remarks) : remarks_(remarks) {}

  void Merge(const Path& path, Yaml over, Yaml* whole) {
    const Rule* rule = RuleOf(path);
    ApplyResets(&over, whole);
    if (whole->is_null() || over.tag == "!override" || (rule != nullptr && rule->way == Way::kReplace)) {
      Replace(path, std::move(over), whole);
    } else if (over.is_null()) {
      return;
    } else if (rule == nullptr) {
      Join(path, std::move(over), whole);
    } else if (rule->way == Way::kSubnets) {
      JoinSubnets(std::move(over), whole);
    } else {
      *whole = InCommonForm(*whole, rule->way);
      Join(path, InCommonForm(over, rule->way), whole);
    }
    if (Matches("services.*.volumes", path)) DropCoveredVolumes(whole);
  }

 private:
  void Replace(const Path& path, Yaml over, Yaml* whole) {
    std::vector<Yaml::Member> members = std::exchange(over.members, {});
    *whole = std::move(over);
    JoinMembers(path, std::move(members), whole);  // applies the tags of nested values
  }

  void JoinSubnets(Yaml over, Yaml* whole) {
    std::map<std::string, const Yaml*> earlier;  // by subnet
    for (const Yaml& item : whole->items) earlier[TextOfKey(item, "subnet")] = &item;
    for (Yaml& item : over.items) {
      const auto same = earlier.extract(TextOfKey(item, "subnet"));
      if (same.empty()) continue;
      Yaml joined = *same.mapped();
      Merge({"subnet"}, std::move(item), &joined);
      item = std::move(joined);
    }
    *whole = std::move(over);
  }

  void Join(const Path& path, Yaml over, Yaml* whole) {
    if (over.is_map() && whole->is_map()) {
      JoinMembers(path, std::move(over.members), whole);
    } else if (over.is_list() && whole->is_list()) {
      std::move(over.items.begin(), over.items.end(), std::back_inserter(whole->items));
    } else if (over.is_text() && whole->is_text()) {
      *whole = std::move(over);
    } else {
      remarks_->Refuse(over.place, Concat("this value cannot be merged with the value at ", ToString(whole->place),
                                          ", which has a different type; use the same form in both places."));
    }
  }

  void JoinMembers(Path path, std::vector<Yaml::Member> members, Yaml* whole) {
    absl::flat_hash_map<std::string, size_t> positions;
    for (const Yaml::Member& member : whole->members) positions.emplace(member.name, positions.size());
    path.emplace_back();
    for (Yaml::Member& member : members) {
      const auto [position, is_new] = positions.emplace(member.name, whole->members.size());
      if (is_new) whole->members.push_back({member.name, member.place, Yaml()});
      path.back() = member.name;
      Merge(path, std::move(member.value), &whole->members[position->second].value);
    }
  }

  Remarks* const remarks_;
};

}  // namespace

void MergeService(const Yaml& over, Yaml* base, Remarks* remarks) {
  Merger(remarks).Merge({"services", "any"}, over, base);
}

void MergeDocument(const Yaml& over, Yaml* whole, Remarks* remarks) { Merger(remarks).Merge({}, over, whole); }

}  // namespace gyre::compose
