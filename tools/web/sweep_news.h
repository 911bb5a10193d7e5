// What became of each program since its sweep before: the page of the store, but for the drawing. A pure function of
// what the records of sweeps say. Any thread.
//
// Seeds are compared one by one, and only between sweeps of the same settings: there the same seed is the same trial of
// another program. A share of failures among other seeds would also change by chance.
//
// A seed of an unchanged program keeps its result, so the sweeps of one version add up. A program passes only if all of
// these seeds are valid, and its newest sweep has met its obligations.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/run/obligation.h"

namespace gyre {

enum class SeedState : uint8_t { kValid, kInvalid, kUnknown, kBroken };

struct SweptSeed {
  uint64_t seed = 0;
  SeedState state = SeedState::kValid;
  uint32_t bug = 0;  // of the sweep's bugs; of a valid one nothing
};

// Failures of one sort: the guess that they are one bug.
struct SweptBug {
  std::string kind;  // as sweeps group failures: the anomaly, and where a node crashed
  uint64_t count = 0;
  uint64_t seed = 0;  // that speaks for it: the smallest, of stored ones if there are any
  std::string text;
  std::string run;  // its id; empty: it was not stored
  std::string sweep = {};  // that has `seed`; empty: the newest one
};

struct SweepFacts {
  std::string name;  // "<time>-<workload>"
  std::string workload;
  std::string program;
  std::string settings;
  std::string version;  // of the program; empty in older records
  std::string command;
  bool varied = false;           // each seed also chose load and latency options
  std::vector<SweptSeed> seeds;  // ascending
  std::vector<SweptBug> bugs;
  Obligations obligations;  // that any one seed can meet
};

// For each program what the page shows of it, the worst news first:
// - "program", "workload", "change" ("broke"), "wrong": whether that is bad; "verdict": "valid", "invalid", "unknown";
// - "tried", "failing", "unknown": seeds of the newest version; "obligations": those that its newest sweep has not met;
// - "before": the name of the sweep that it is compared with, or null;
//   "compared": seeds that both tried; "failed": of these in the other;
// - "bugs": of that version, the most frequent first, at most 30 of "kinds"; "new": the other sweep had none;
// - "sweeps": the newest few, each with "columns", flat: seeds tried, failing, unknown, the bugs as bits of a number,
//   and the seed to look at. A column is "stride" seeds, the same in all. "older": how many sweeps are left out.
// REQUIRES: the newest first.
std::string SweepNewsJson(const std::vector<const SweepFacts*>& sweeps);

}  // namespace gyre
