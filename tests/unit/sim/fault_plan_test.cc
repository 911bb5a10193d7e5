#include "sim/faults/fault_plan.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/faults/some_nodes.h"
#include "tests/e2e/golden/golden.h"

namespace gyre::fault_plan_test {
namespace {

const std::vector<std::string> kNodes{"n1", "n2", "n3", "n4", "n5"};

NemesisOptions Partitions(Duration interval, std::vector<std::string> kinds = {}) {
  return {{"partition"}, interval, std::move(kinds), "kept", "step", {}};
}

TEST_CASE("partitions begin and end in turn, from 0 until the limit, twice the interval apart at most") {
  std::set<std::string> kinds;
  int64_t total = 0;
  size_t count = 0;
  for (uint64_t seed = 0; seed < 50; ++seed) {
    const std::vector<Fault> plan = PlanFaults(seed, kNodes, Partitions(Seconds(2)), Seconds(60));
    REQUIRE(!plan.empty());
    CHECK(plan[0].at == Duration());
    for (size_t i = 0; i < plan.size(); ++i) {
      CHECK(plan[i].f == (i % 2 == 0 ? "start-partition" : "stop-partition"));
      CHECK(plan[i].at < Seconds(60));
      if (i > 0) CHECK(plan[i].at > plan[i - 1].at);
      if (i > 0) CHECK(plan[i].at - plan[i - 1].at < Seconds(4));
      if (i % 2 == 0) kinds.insert(plan[i].kind);
    }
    total += plan.back().at.ns();
    count += plan.size() - 1;
  }
  CHECK(kinds == std::set<std::string>{"majorities-ring", "majority", "minority-third", "one", "one-way"});
  CHECK(total / static_cast<int64_t>(count) > Milliseconds(1900).ns());
  CHECK(total / static_cast<int64_t>(count) < Milliseconds(2100).ns());
}

TEST_CASE("without an interval faults last from 50 ms to 5 s, and all is well for up to 6 s before each") {
  NemesisOptions partitions;
  partitions.faults = {"partition"};
  size_t faults = 0, brief = 0;
  for (uint64_t seed = 0; seed < 50; ++seed) {
    const std::vector<Fault> plan = PlanFaults(seed, kNodes, partitions, Seconds(60));
    REQUIRE(plan.size() > 10);
    Duration before;
    for (size_t i = 0; i < plan.size(); ++i) {
      const Duration gap = plan[i].at - before;
      before = plan[i].at;
      const bool begins = i % 2 == 0;
      CHECK(gap >= (begins ? Duration() : Milliseconds(50)));
      CHECK(gap <= (begins ? Seconds(6) : Seconds(5)));
      if (begins) continue;
      ++faults;
      if (gap < Milliseconds(500)) ++brief;
    }
  }
  // Half of the doublings between 50 ms and 5 s are below 500 ms.
  CHECK(brief * 100 / faults > 40);
  CHECK(brief * 100 / faults < 60);
}

TEST_CASE("a plan follows from its seed; a longer limit only adds; asked kinds come alone") {
  const std::vector<Fault> plan = PlanFaults(7, kNodes, Partitions(Seconds(1)), Seconds(20));
  CHECK(plan == PlanFaults(7, kNodes, Partitions(Seconds(1)), Seconds(20)));
  CHECK(plan != PlanFaults(8, kNodes, Partitions(Seconds(1)), Seconds(20)));
  const std::vector<Fault> longer = PlanFaults(7, kNodes, Partitions(Seconds(1)), Seconds(40));
  CHECK(std::equal(plan.begin(), plan.end(), longer.begin()));
  for (const Fault& fault : PlanFaults(7, kNodes, Partitions(Seconds(1), {"bridge"}), Seconds(20))) {
    if (fault.f == "start-partition") CHECK(fault.kind == "bridge");
  }
  CHECK(PlanFaults(7, kNodes, Partitions(Seconds(1)), Duration()).empty());
  // An interval of nothing ends all the same.
  CHECK(PlanFaults(7, kNodes, Partitions(Duration()), Milliseconds(1)).size() == 1000);
}

TEST_CASE("no partition is planned that cuts nobody off") {
  const std::pair<size_t, std::set<std::string>> kDrawn[] = {
      {1, {}},
      {2, {"majority", "one", "one-way"}},
      {3, {"majorities-ring", "majority", "one", "one-way"}},
      {4, {"majorities-ring", "majority", "minority-third", "one", "one-way"}},
      {5, {"majorities-ring", "majority", "minority-third", "one", "one-way"}},
  };
  for (const auto& [count, drawn] : kDrawn) {
    CAPTURE(count);
    const std::vector<std::string> nodes(kNodes.begin(), kNodes.begin() + static_cast<std::ptrdiff_t>(count));
    std::set<std::string> kinds;
    for (uint64_t seed = 0; seed < 20; ++seed) {
      for (const Fault& fault : PlanFaults(seed, nodes, Partitions(Seconds(2)), Seconds(60))) {
        if (fault.f != "start-partition") continue;
        kinds.insert(fault.kind);
        const Json::Object& grudge = fault.details.Find("grudge")->AsObject();
        CHECK(std::any_of(grudge.begin(), grudge.end(), [](const auto& row) { return !row.second.AsArray().empty(); }));
      }
    }
    CHECK(kinds == drawn);
  }
  CHECK(PlanFaults(7, {"n1", "n2", "n3"}, Partitions(Seconds(1), {"minority-third"}), Seconds(20)).empty());
  CHECK(PlanFaults(7, {"n1"}, {{"kill", "partition"}, Seconds(1), {}, "kept", "step", {}}, Seconds(20)) ==
        PlanFaults(7, {"n1"}, {{"kill"}, Seconds(1), {}, "kept", "step", {}}, Seconds(20)));
}

TEST_CASE("faults of some nodes begin and end in turn; one nemesis does not move another") {
  const NemesisOptions all{{"clock", "kill", "lag", "partition", "pause", "slow"}, Seconds(2), {}, "either"};
  std::set<std::pair<std::string, size_t>> choices;
  std::set<std::string> files;
  std::set<std::string> ways;
  std::set<int64_t> doublings;  // of the least lag
  std::set<std::string> clocks;
  for (uint64_t seed = 0; seed < 50; ++seed) {
    const std::vector<Fault> plan = PlanFaults(seed, kNodes, all, Seconds(60));
    std::map<std::string, std::vector<Fault>> by_nemesis;
    for (size_t i = 0; i < plan.size(); ++i) {
      if (i > 0) CHECK(plan[i].at >= plan[i - 1].at);
      for (const Nemesis& nemesis : Nemeses()) {
        if (plan[i].f == nemesis.begin.f || plan[i].f == nemesis.end.f) by_nemesis[nemesis.name].push_back(plan[i]);
      }
      if (const Json* chosen = plan[i].details.Find("nodes"); chosen != nullptr) {
        std::vector<std::string> names;
        for (const Json& name : chosen->AsArray()) names.push_back(name.AsString());
        choices.emplace(plan[i].kind, names.size());
        CHECK(std::is_sorted(names.begin(), names.end()));
        CHECK(std::set<std::string>(names.begin(), names.end()).size() == names.size());
      }
      if (plan[i].f == "start") {
        files.insert(plan[i].details.Find("files")->AsString());
        CHECK(plan[i].details.Find("after")->AsObject().size() == kNodes.size());
      }
      if (plan[i].f == "skew-clock") {
        for (const auto& [name, clock] : plan[i].details.Find("clocks")->AsObject()) {
          clocks.insert(clock.AsObject()[0].first);
        }
      }
      if (plan[i].f != "start-lag") continue;
      ways.insert(plan[i].details.Find("way")->AsString());
      const Duration by(plan[i].details.Find("by")->AsInt());
      CHECK(by >= Milliseconds(50));
      CHECK(by <= Seconds(5));
      for (int64_t k = 0; k < 7; ++k) {
        const Duration from = Milliseconds(50) * (int64_t{1} << k);
        if (by >= from && by < from * 2) doublings.insert(k);
      }
    }
    for (const Nemesis& nemesis : Nemeses()) {
      if (std::count(all.faults.begin(), all.faults.end(), nemesis.name) == 0) continue;
      const std::vector<Fault>& faults = by_nemesis[nemesis.name];
      for (size_t i = 0; i < faults.size(); ++i) {
        CHECK(faults[i].f == (i % 2 == 0 ? nemesis.begin.f : nemesis.end.f));
      }
      NemesisOptions alone = all;
      alone.faults = {nemesis.name};
      CHECK(PlanFaults(seed, kNodes, alone, Seconds(60)) == faults);
    }
  }
  CHECK(choices == std::set<std::pair<std::string, size_t>>{{"all", 5}, {"majority", 3}, {"minority", 2}, {"one", 1}});
  CHECK(files == std::set<std::string>{"kept", "wiped"});
  CHECK(ways == std::set<std::string>{"into", "out-of"});
  CHECK(doublings.size() == 7);
  CHECK(clocks == std::set<std::string>{"drift-ppm", "jump", "strobe"});
  for (const NodeChoice& choice : NodeChoices()) {
    for (size_t nodes = 1; nodes < 9; ++nodes) {
      CHECK(choice.count(nodes) >= 1);
      CHECK(choice.count(nodes) <= nodes);
    }
  }
}

TEST_CASE("after a power failure each node comes back at a time of its own") {
  const NemesisOptions options{{"power"}, Seconds(4), {}, "kept", "call", {}};
  std::set<int64_t> gaps;
  std::set<size_t> changes;
  for (uint64_t seed = 0; seed < 50; ++seed) {
    std::vector<std::string> off;  // the nodes of the last failure that are not back
    Duration first;
    for (const Fault& fault : PlanFaults(seed, kNodes, options, Seconds(1000))) {
      const Json::Array& nodes = fault.details.Find("nodes")->AsArray();
      if (fault.f == "power-off") {
        off.clear();
        for (const Json& node : nodes) off.push_back(node.AsString());
        changes.insert(static_cast<size_t>(fault.details.Find("changes")->AsInt()));
        first = Duration();
        continue;
      }
      REQUIRE(nodes.size() == 1);
      // One that is late may come back in the next failure.
      if (std::erase(off, nodes[0].AsString()) == 0) continue;
      if (first > Duration()) gaps.insert((fault.at - first).ns());
      if (first == Duration()) first = fault.at;
    }
  }
  CHECK(gaps.size() > 1000);
  CHECK(*gaps.rbegin() < Seconds(2 + 8).ns());
  CHECK(*changes.begin() == 1);
  CHECK(*changes.rbegin() <= 32);
  CHECK(changes.size() > 10);
}

TEST_CASE("a bad disk has one of the faults that are asked for") {
  std::set<std::string> kinds;
  for (uint64_t seed = 0; seed < 50; ++seed) {
    const NemesisOptions all{{"disk"}, Seconds(4), {}, "kept", "step", {}};
    for (const Fault& fault : PlanFaults(seed, kNodes, all, Seconds(60))) kinds.insert(fault.kind);
    const NemesisOptions one{{"disk"}, Seconds(4), {}, "kept", "step", {"full"}};
    for (const Fault& fault : PlanFaults(seed, kNodes, one, Seconds(60))) {
      CHECK((fault.kind == "full" || fault.kind == ""));
    }
  }
  CHECK(kinds == std::set<std::string>{"", "flipped-bit", "fsync-error", "full", "read-error", "slow"});
}

Fault Read(const char* json) { return FaultFromJson(ParseJson(json).value(), kNodes).value(); }

TEST_CASE("after a restart some kills come soon; with the target leaders all faults of nodes aim at these") {
  const auto soon = [](const char* nemesis) {
    int count = 0;
    int all = 0;
    for (uint64_t seed = 0; seed < 50; ++seed) {
      const std::vector<Fault> plan = PlanFaults(seed, kNodes, {{nemesis}, Seconds(2), {}, "kept"}, Seconds(60));
      for (size_t i = 2; i < plan.size(); i += 2) {
        ++all;
        count += plan[i].at - plan[i - 1].at < Milliseconds(200);
      }
    }
    return std::pair(100 * count / all, all > 500);
  };
  // One in 20 by the gaps alone, and a quarter of all.
  CHECK(soon("kill").first > 23);
  CHECK(soon("kill").first < 34);
  CHECK(soon("pause").first < 9);
  CHECK(soon("pause").second);

  const NemesisOptions leaders{{"clock", "kill", "lag", "pause", "slow"}, Seconds(2), {}, "kept", "step", {},
                               {"leaders"}};
  for (const Fault& fault : PlanFaults(7, kNodes, leaders, Seconds(60))) {
    if (!fault.kind.empty()) CHECK(fault.kind == "leaders");
  }
  CHECK(FaultNames(leaders, 5) ==
        std::vector<std::string>{"clock leaders", "kill leaders", "lag leaders", "pause leaders", "slow leaders"});
}

TEST_CASE("a fault as Json reads back equal; what is none is named") {
  const NemesisOptions all{{"clock", "kill", "lag", "member", "partition", "pause", "slow"}, Seconds(1), {}, "either"};
  for (const Fault& fault : PlanFaults(7, kNodes, all, Seconds(60))) {
    CHECK(FaultFromJson(ToJson(fault), kNodes).value() == fault);
  }
  for (const Nemesis& nemesis : Nemeses()) {
    for (const NemesisAct* act : {&nemesis.begin, &nemesis.end}) {
      const Fault fault = Read(act->example);
      CHECK(fault.f == act->f);
      CHECK(fault.kind.empty() == (act == &nemesis.end));
    }
  }
  CHECK(Read(R"({"at": 1, "f": "kill", "nodes": ["n1"]})").kind == "by-hand");
  const std::pair<const char*, const char*> kWrong[] = {
      {"7", "@fault-no-knows-expected"},
      {R"({"at": -1, "f": "stop-partition"})", "@fault-no-nanoseconds-expected"},
      {R"({"at": 1, "f": "start-disk-fault", "nodes": ["n1"]})", "@fault-kind-no-fault"},
      {R"({"at": 1, "f": "kill", "kind": "one"})", "@fault-no-nodes-run"},
      {R"({"at": 1, "f": "pause", "kind": "one", "nodes": ["n9"]})", "@fault-no-nodes-run-2"},
      {R"({"at": 1, "f": "kill", "kind": "one", "nodes": ["n1"], "changes": 0})", "@fault-changes-no-number"},
      {R"({"at": 1, "f": "power-on", "nodes": ["n9"]})", "@fault-no-nodes-run-3"},
      {R"({"at": 1, "f": "start-disk-fault", "kind": "rust", "nodes": ["n1"]})", "@fault-kind-no-fault-2"},
      {R"({"at": 1, "f": "start", "files": "some"})", "@fault-no-files-kept"},
      {R"({"at": 1, "f": "start", "files": "kept", "after": {"n9": 1}})", "@fault-after-not-give"},
      {R"({"at": 1, "f": "start-slow", "kind": "one", "nodes": ["n1"], "times": 0})", "@fault-no-times"},
      {R"({"at": 1, "f": "skew-clock", "kind": "one", "clocks": {"n9": {"jump": 1}}})", "@fault-clocks-not-run"},
      {R"({"at": 1, "f": "skew-clock", "kind": "one", "clocks": {"n1": {"strobe": 1}}})", "@fault-clock-without-jump"},
      {R"({"at": 1, "f": "start-lag", "kind": "one", "nodes": ["n1"], "by": 1})", "@fault-no-way-into"},
      {R"({"at": 1, "f": "start-lag", "kind": "one", "nodes": ["n1"], "way": "into"})", "@fault-no-nanoseconds"},
      {R"({"at": 1, "f": "start-partition", "kind": "one"})", "@fault-no-grudge"},
      {R"({"at": 1, "f": "start-partition", "kind": "one", "grudge": {"n1": ["n9"]}})", "@fault-grudge-not-about"},
      {R"({"at": 1, "f": "start-partition", "kind": "one", "grudge": {"n1": "n2"}})", "@fault-grudge-not-about-2"},
  };
  for (const auto& [text, error] : kWrong) {
    CAPTURE(std::string(text));
    const absl::StatusOr<Fault> fault = FaultFromJson(ParseJson(text).value(), kNodes);
    REQUIRE_FALSE(fault.ok());
    CHECK(std::string(fault.status().message()) == GoldenExcerpt(error));
  }
}

TEST_CASE("faults in words, and without a node") {
  struct Row {
    const char* fault;
    const char* words;
    const char* without_n1;  // nullptr: nothing is left
  };
  const Row rows[] = {
      {R"({"at": 0, "f": "kill", "kind": "one", "nodes": ["n1"]})", "kill (one): n1", nullptr},
      {R"({"at": 0, "f": "pause", "kind": "minority", "nodes": ["n1", "n3"]})", "pause (minority): n1 n3",
       "pause (minority): n3"},
      {R"({"at": 0, "f": "power-off", "kind": "one", "nodes": ["n1"], "changes": 3})", "@power-off-one-each", nullptr},
      {R"({"at": 0, "f": "power-on", "nodes": ["n2"]})", "@power", "@power-2"},
      {R"({"at": 0, "f": "start-disk-fault", "kind": "full", "nodes": ["n1", "n2"]})",
       "start-disk-fault (full): n1 n2", "start-disk-fault (full): n2"},
      {R"({"at": 0, "f": "start", "files": "wiped"})", "@start-empty-files", "@start-empty-files-2"},
      {R"({"at": 0, "f": "start", "files": "kept"})", "start", "start"},
      {R"({"at": 0, "f": "start", "files": "kept", "after": {"n1": 1000000, "n2": 1500000000}})",
       "@start-after-after", "@start-after"},
      {R"({"at": 0, "f": "start-slow", "kind": "one", "nodes": ["n1"], "times": 40})",
       "start-slow (one): n1 by 40 times", nullptr},
      {R"({"at": 0, "f": "skew-clock", "kind": "minority", "clocks": {"n1": {"jump": -2000000000}, )"
       R"("n2": {"strobe": 100000000, "every": 10000000}, "n3": {"drift-ppm": -300}}})", "@skew-clock-minority-jumps",
       "@skew-clock-minority-strobes"},
      {R"({"at": 0, "f": "skew-clock", "kind": "one", "clocks": {"n1": {"drift-ppm": 300}}})",
       "@skew-clock-one-fast", nullptr},
      {R"({"at": 0, "f": "start-lag", "kind": "one", "nodes": ["n1"], "way": "into", "by": 1250000000})",
       "@start-lag-one-into", nullptr},
      {R"({"at": 0, "f": "start-lag", "kind": "one", "nodes": ["n1"], "way": "into", "by": 1250000000, )"
       R"("over": 2500000000})", "@start-lag-growing-over", nullptr},
      {R"({"at": 0, "f": "start-lag", "kind": "minority", "nodes": ["n1", "n2"], "way": "out-of", "by": 1250000000, )"
       R"("over": 2500000000, "breaks-after": 3000000000})", "@start-lag-them-after", "@start-lag-into-after"},
      {R"({"at": 0, "f": "start-partition", "kind": "one", "grudge": {"n1": ["n2", "n3"], "n2": ["n1"], )"
       R"("n3": ["n1"]}})",
       "start-partition (one): n1 | n2 n3", nullptr},
      {R"({"at": 0, "f": "start-partition", "kind": "one", "grudge": {"n1": ["n2"], "n2": ["n1", "n3"]}})",
       "@start-partition-not-hear", "@start-partition-not-hear-2"},
  };
  for (const Row& row : rows) {
    CHECK(InWords(Read(row.fault)) == Golden(row.words));
    const std::optional<Fault> rest = WithoutNode("n1", Read(row.fault));
    CHECK((rest.has_value() ? InWords(*rest) : "") == Golden(row.without_n1 == nullptr ? "" : row.without_n1));
  }
}

}  // namespace
}  // namespace gyre::fault_plan_test
