#include "workloads/key_groups.h"

#include <doctest/doctest.h>

#include <map>
#include <set>

namespace gyre::key_groups_test {
namespace {

std::pair<Atom, Json> Read(uint64_t, const GeneratorContext&, Draw&) { return {"read", Json()}; }
std::pair<Atom, Json> Write(uint64_t index, const GeneratorContext&, Draw&) { return {"write", Json(index)}; }

// What `threads` threads did in `count` operations; every `crash`-th ends its process (0: none).
struct Play {
  std::map<uint64_t, std::set<int32_t>> processes;           // by key
  std::map<uint64_t, std::map<std::string, int>> operations; // by key and f
  std::map<int32_t, std::set<std::string>> by_thread;        // f
};

Play Run(uint32_t threads, uint32_t group_size, int count, int crash) {
  GeneratorPtr generator = KeyGroups("test", {group_size, 20, Read, Write, nullptr, nullptr});
  GeneratorContext context;
  context.seed = 3;
  context.concurrency = threads;
  context.nodes = 1;
  for (uint32_t i = 0; i < threads; ++i) context.process_of.push_back(ProcessId(static_cast<int32_t>(i)));
  Play play;
  for (int i = 0; i < count; ++i) {
    const int32_t thread = i % static_cast<int32_t>(threads);
    context.free_threads = {thread};
    const Emit emit = std::get<Emit>(generator->Next(context));
    CHECK(std::get<Emit>(generator->Next(context)).value == emit.value);  // asking changes nothing
    generator->Taken(context, emit);
    const uint64_t key = emit.value.AsArray()[0].AsUint();
    ProcessId& process = context.process_of[static_cast<size_t>(thread)];
    play.processes[key].insert(process.value());
    ++play.operations[key][std::string(emit.f.text())];
    play.by_thread[thread].insert(std::string(emit.f.text()));
    if (crash > 0 && i % crash == 0) process = ProcessId(process.value() + static_cast<int32_t>(threads));
  }
  return play;
}

std::pair<Atom, Json> ReadOf(uint64_t key) { return {"read", Json::Array{Json(key), Json()}}; }

TEST_CASE("each group has its key, and half of it reads") {
  const Play play = Run(12, 6, 1200, 0);
  CHECK(play.processes.size() == 2);
  CHECK(play.processes.at(0) == std::set<int32_t>{0, 1, 2, 3, 4, 5});
  for (const uint64_t key : {0, 1}) {
    CHECK(play.operations.at(key).at("read") == 300);
    CHECK(play.operations.at(key).at("write") == 300);
  }
  CHECK(play.by_thread.at(8) == std::set<std::string>{"read"});
  CHECK(play.by_thread.at(9) == std::set<std::string>{"write"});
}

TEST_CASE("any number of threads will do") {
  CHECK(Run(1, 10, 100, 0).by_thread.at(0).size() == 2);  // one alone does both
  CHECK(Run(5, 10, 100, 0).processes.size() == 1);
  const Play odd = Run(9, 4, 900, 0);
  CHECK(odd.processes.size() == 2);
  CHECK(odd.processes.at(1).size() == 5);  // the last group takes what is left over
}

TEST_CASE("after the limit of processes comes a key that nobody had") {
  const Play play = Run(8, 4, 4000, 10);
  CHECK(play.processes.size() > 15);
  for (const auto& [key, processes] : play.processes) CHECK(processes.size() <= 20);
  // A large group has room all the same.
  for (const auto& [key, processes] : Run(40, 40, 1000, 0).processes) CHECK(processes.size() == 40);
}

TEST_CASE("at the end each key that was used is read once, and again where that fails") {
  const auto used = std::make_shared<UsedKeys>(UsedKeys{0, 2, 7});
  GeneratorPtr reads = FinalReads("final", used, ReadOf);
  GeneratorContext context;
  std::map<uint64_t, int> count;
  for (;;) {
    context.free_threads = {4};
    const Generated next = reads->Next(context);
    if (std::holds_alternative<Exhausted>(next)) break;
    const Emit& emit = std::get<Emit>(next);
    CHECK(emit.final);
    const uint64_t key = emit.value.AsArray()[0].AsUint();
    Op op;
    op.f = emit.f;
    op.value = emit.value;
    reads->Taken(context, emit);
    reads->Update(context, op, emit.thread);
    op.type = key == 2 || (key == 7 && count[7] == 0) ? OpType::kFail : OpType::kOk;
    reads->Update(context, op, emit.thread);
    ++count[key];
  }
  CHECK(count == std::map<uint64_t, int>{{0, 1}, {2, 3}, {7, 2}});
}

TEST_CASE("the last read is waited for") {
  GeneratorPtr reads = FinalReads("final", std::make_shared<UsedKeys>(UsedKeys{3}), ReadOf);
  GeneratorContext context;
  context.free_threads = {0, 1};
  const Emit emit = std::get<Emit>(reads->Next(context));
  reads->Taken(context, emit);
  reads->Update(context, Op(), emit.thread);
  CHECK(std::holds_alternative<Pending>(reads->Next(context)));
}

}  // namespace
}  // namespace gyre::key_groups_test
