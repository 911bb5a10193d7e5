#include "sim/net/network.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>

namespace gyre::network_test {
namespace {

// Servers n1, n2; client c1.
struct Wires {
  explicit Wires(const NetworkConfig& config, std::vector<Decision> overrides = {})
      : decisions(1, std::move(overrides), [this](const Decision& decision) { recorded.push_back(decision); }),
        network(config, &decisions) {}

  // The delay in ns of a message, -1 if it is lost.
  int64_t Send(NodeId src, NodeId dest, uint64_t content, Instant now = Instant(1000)) {
    Message message;
    message.src = src;
    message.dest = dest;
    message.content_hash = content;
    const Deliveries deliveries = network.Route(message, roster, now);
    return deliveries.empty() ? -1 : (deliveries[0].at - now).ns();
  }

  Roster roster;
  NodeId n1 = roster.Add("n1", NodeRole::kServer);
  NodeId n2 = roster.Add("n2", NodeRole::kServer);
  NodeId c1 = roster.Add("c1", NodeRole::kClient);
  std::vector<Decision> recorded;
  Decisions decisions;
  Network network;
};

TEST_CASE("which delays apply to whom") {
  struct Row {
    const char* name;
    NetworkConfig config;
    int64_t between_servers[2];  // at least, at most
    int64_t from_client[2];
  };
  const Row rows[] = {
      {"nothing", {.jitter = Nanoseconds(0)}, {0, 0}, {0, 0}},
      {"jitter", {.jitter = Nanoseconds(100)}, {0, 99}, {0, 99}},
      {"constant", {.latency = Nanoseconds(5000), .jitter = Nanoseconds(100)}, {5000, 5099}, {0, 99}},
      {"uniform",
       {.latency = Nanoseconds(5000), .distribution = LatencyDistribution::kUniform, .jitter = Nanoseconds(0)},
       {0, 10000},
       {0, 0}},
      {"exponential",
       {.latency = Nanoseconds(5000), .distribution = LatencyDistribution::kExponential, .jitter = Nanoseconds(0)},
       {0, 5000 * 44},
       {0, 0}},
      {"client latency", {.jitter = Nanoseconds(100), .client_latency = Nanoseconds(7000)}, {0, 99}, {7000, 7099}},
      {"both",
       {.latency = Nanoseconds(5000), .jitter = Nanoseconds(0), .client_latency = Nanoseconds(7000)},
       {5000, 5000},
       {7000, 7000}},
  };
  for (const Row& row : rows) {
    CAPTURE(std::string(row.name));
    Wires wires(row.config);
    for (uint64_t content = 0; content < 500; ++content) {
      const int64_t servers = wires.Send(wires.n1, wires.n2, content);
      CHECK(servers >= row.between_servers[0]);
      CHECK(servers <= row.between_servers[1]);
      const int64_t client = wires.Send(wires.c1, wires.n2, content);
      CHECK(client >= row.from_client[0]);
      CHECK(client <= row.from_client[1]);
      const int64_t reply = wires.Send(wires.n2, wires.c1, content);
      CHECK(reply >= row.from_client[0]);
      CHECK(reply <= row.from_client[1]);
    }
  }
}

TEST_CASE("the means are right") {
  for (const LatencyDistribution distribution : {LatencyDistribution::kUniform, LatencyDistribution::kExponential}) {
    Wires wires({.latency = Microseconds(100), .distribution = distribution, .jitter = Nanoseconds(0)});
    int64_t sum = 0;
    for (uint64_t content = 0; content < 5000; ++content) sum += wires.Send(wires.n1, wires.n2, content);
    CHECK(sum / 5000 > 96000);
    CHECK(sum / 5000 < 104000);
  }
}

TEST_CASE("loss: at its rate, between servers only") {
  Wires wires({.jitter = Nanoseconds(0), .loss = Ratio{1, 4}});
  int lost = 0;
  for (uint64_t content = 0; content < 4000; ++content) {
    lost += wires.Send(wires.n1, wires.n2, content) < 0;
    CHECK(wires.Send(wires.c1, wires.n2, content) == 0);
  }
  CHECK(lost > 900);
  CHECK(lost < 1100);
}

TEST_CASE("duplicates: at their rate, between servers only, each with a fate of its own") {
  Wires wires({.jitter = Milliseconds(1), .duplicate = Ratio{1, 4}});
  const auto deliveries = [&](NodeId src, uint64_t content) {
    Message message;
    message.src = src;
    message.dest = wires.n2;
    message.content_hash = content;
    return wires.network.Route(message, wires.roster, Instant(1000));
  };
  int twice = 0;
  int apart = 0;
  for (uint64_t content = 0; content < 4000; ++content) {
    const Deliveries both = deliveries(wires.n1, content);
    twice += both.size() == 2;
    apart += both.size() == 2 && both[0].at != both[1].at && both[0].key != both[1].key;
    CHECK(deliveries(wires.c1, content).size() == 1);
  }
  CHECK(twice > 900);
  CHECK(twice < 1100);
  CHECK(apart > twice - 10);
  CHECK(wires.network.acted() == std::set<std::string>{"duplicate"});
}

TEST_CASE("reordered messages are held back; all others are as without, and nothing is drawn where none are") {
  const NetworkConfig plain{.jitter = Milliseconds(1)};
  NetworkConfig reordering = plain;
  reordering.reorder = Ratio{1, 4};
  Wires usual(plain);
  Wires wires(reordering);
  int held = 0;
  for (uint64_t content = 0; content < 4000; ++content) {
    const int64_t delay = usual.Send(usual.n1, usual.n2, content);
    const int64_t other = wires.Send(wires.n1, wires.n2, content);
    if (other == delay) continue;
    ++held;
    CHECK(other - delay >= Milliseconds(1).ns());
    CHECK(other - delay <= Milliseconds(1024).ns());
    CHECK(wires.Send(wires.c1, wires.n2, content) == usual.Send(usual.c1, usual.n2, content));
  }
  CHECK(held > 900);
  CHECK(held < 1100);
  CHECK(wires.network.acted() == std::set<std::string>{"reorder"});
}

TEST_CASE("a lag can slow one link, and limit its bandwidth") {
  Wires wires({.latency = Nanoseconds(10), .jitter = Nanoseconds(0)});
  wires.network.links().Slow({{"n1"}, false, Nanoseconds(500), {}, {}, {{"n2"}}}, wires.roster, "lag");
  CHECK(wires.Send(wires.n1, wires.n2, 1) == 510);
  CHECK(wires.Send(wires.n2, wires.n1, 1) == 10);
  wires.network.links().Slow({{"n1"}, false, Nanoseconds(500), {}, {}, {{"n1"}}}, wires.roster, "lag");
  CHECK(wires.Send(wires.n1, wires.n2, 2) == 10);

  wires.network.links().Slow({{"n1"}, false, {}, {}, {}, {}, 1000}, wires.roster, "lag");
  const auto arrival = [&](uint64_t key, uint64_t bytes, Instant now) {
    return wires.network.Arrival(key, wires.n1, wires.n2, wires.roster, now, bytes)->ns();
  };
  CHECK(arrival(1, 500, Instant()) == Milliseconds(500).ns() + 10);
  CHECK(arrival(2, 250, Instant()) == Milliseconds(750).ns() + 10);  // waits for the first packet
  CHECK(arrival(3, 100, Instant() + Seconds(2)) == Milliseconds(2100).ns() + 10);
}

TEST_CASE("a lag slows what goes into some nodes, or out of them, but nothing of clients") {
  Wires wires({.latency = Nanoseconds(10), .jitter = Nanoseconds(0)});
  wires.network.links().Slow({{"n1"}, true, Nanoseconds(500)}, wires.roster, "lag");
  CHECK(wires.network.acted().empty());
  CHECK(wires.Send(wires.n1, wires.n2, 1) == 10);
  CHECK(wires.Send(wires.n2, wires.n1, 1) == 510);
  CHECK(wires.Send(wires.c1, wires.n1, 1) == 0);
  CHECK(wires.network.acted() == std::set<std::string>{"lag"});
  wires.network.links().Slow({{"n1"}, false, Nanoseconds(700)}, wires.roster, "lag");
  CHECK(wires.Send(wires.n1, wires.n2, 2) == 710);
  CHECK(wires.Send(wires.n2, wires.n1, 2) == 10);
  // One that grows does so from the first message on.
  wires.network.links().Slow({{"n1"}, false, Microseconds(40), Microseconds(80)}, wires.roster, "lag");
  for (const auto& [after, longer] : {std::pair(0, 0), {20, 10}, {60, 30}, {80, 40}, {500, 40}}) {
    const Instant sent = Instant(1000) + Microseconds(after);
    CHECK(wires.Send(wires.n1, wires.n2, 100 + after, sent) == 10 + Microseconds(longer).ns());
  }
  // One whose link breaks does so in the other direction, so long after the first slow message.
  wires.network.links().Slow({{"n1"}, true, Microseconds(40), {}, Microseconds(80)}, wires.roster, "lag");
  CHECK(wires.Send(wires.n1, wires.n2, 200, Instant(0) + Microseconds(90)) == 10);
  CHECK(wires.Send(wires.n2, wires.n1, 200, Instant(0) + Microseconds(100)) == 40'010);
  CHECK(wires.Send(wires.n1, wires.n2, 201, Instant(0) + Microseconds(179)) == 10);
  CHECK(wires.Send(wires.n1, wires.n2, 202, Instant(0) + Microseconds(180)) == -1);
  CHECK(wires.Send(wires.n2, wires.n1, 202, Instant(0) + Microseconds(180)) == 40'010);
  CHECK(wires.Send(wires.c1, wires.n2, 202, Instant(0) + Microseconds(180)) == 0);
  wires.network.links().EndLag();
  CHECK(wires.Send(wires.n1, wires.n2, 3) == 10);
}

TEST_CASE("a fate is keyed by link, content and occurrence, not by what else was sent") {
  const NetworkConfig config{.jitter = Milliseconds(1)};
  Wires alone(config);
  const int64_t first = alone.Send(alone.n1, alone.n2, 42);
  const int64_t second = alone.Send(alone.n1, alone.n2, 42);
  const int64_t third = alone.Send(alone.n1, alone.n2, 42);
  CHECK(first != second);
  CHECK(second != third);
  Wires crowded(config);
  crowded.Send(crowded.n2, crowded.n1, 42);
  crowded.Send(crowded.n1, crowded.n2, 41);
  CHECK(crowded.Send(crowded.n1, crowded.n2, 42) == first);
  crowded.Send(crowded.c1, crowded.n2, 42);
  CHECK(crowded.Send(crowded.n1, crowded.n2, 42) == second);
  CHECK(crowded.Send(crowded.n1, crowded.n2, 42) == third);
}

TEST_CASE("overrides lose, save and move single messages") {
  const NetworkConfig config{.jitter = Milliseconds(1)};
  Wires plain(config);
  plain.Send(plain.n1, plain.n2, 42);
  REQUIRE(plain.recorded.size() == 1);
  const Decision delay = plain.recorded[0];
  CHECK(delay.kind == "delay");
  CHECK(delay.at == 1000);
  const std::string& key = delay.key;

  CHECK(Wires(config, {{"delay", key, 123, 0}}).Send(plain.n1, plain.n2, 42) == 123);
  CHECK(Wires(config, {{"delay", key, -5, 0}}).Send(plain.n1, plain.n2, 42) == 0);
  CHECK(Wires(config, {{"loss", key, 1, 0}}).Send(plain.n1, plain.n2, 42) == -1);
  const NetworkConfig lossy{.jitter = Nanoseconds(0), .loss = Ratio{1, 1}};
  CHECK(Wires(lossy, {{"loss", key, 0, 0}}).Send(plain.n1, plain.n2, 42) == 0);
}

}  // namespace
}  // namespace gyre::network_test
