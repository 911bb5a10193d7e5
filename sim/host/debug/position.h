// Position: a moment of a run, described so that another replay can reach it without an instruction counter.
//
// A run is a sequence of segments. A segment begins when the scheduler resumes a thread, and ends at the next stop that
// the scheduler sees. Within a segment, a position is the list of moves that led to it. Plain values.
#pragma once

#include <cstdint>
#include <tuple>
#include <vector>

#include "sim/host/arch/debug_registers.h"

namespace gyre::debug {

struct Move {
  enum class Kind : uint8_t {
    kSteps,  // `value` instructions
    kCalls,  // until `value` system calls have returned
    kBreak,  // until the instruction at the address `value` is next
    kWatch,  // until an instruction has accessed `range`
    kEnd,    // to the end of the segment; always the only move
  };
  Kind kind = Kind::kSteps;
  uint64_t value = 0;
  WatchedRange range = {};

  bool operator==(const Move& other) const = default;
};

struct Position {
  static Position EndOf(uint64_t segment) { return {segment, {{Move::Kind::kEnd}}}; }
  bool is_end() const { return !moves.empty() && moves[0].kind == Move::Kind::kEnd; }
  void Append(const Move& move) {
    const bool counts = move.kind == Move::Kind::kSteps || move.kind == Move::Kind::kCalls;
    if (counts && !moves.empty() && moves.back().kind == move.kind) {
      moves.back().value += move.value;
    } else if (!counts || move.value > 0) {
      moves.push_back(move);
    }
  }
  auto Fields() { return std::tie(segment, moves); }

  uint64_t segment = 0;  // from 1; 0: no position
  std::vector<Move> moves = {};
};

// The same in every replay. A thread gets a new id at an exec.
struct ThreadId {
  using Process = std::tuple<uint32_t, uint32_t, uint32_t>;
  Process process() const { return {node, incarnation, address_space}; }
  bool operator==(const ThreadId& other) const = default;

  uint32_t node = 0;
  uint32_t incarnation = 0;
  uint32_t address_space = 0;
  uint32_t ordinal = 0;
};

}  // namespace gyre::debug
