// A thread in the dump looks like this:
//
//   "worker" #12 prio=5 os_prio=0 tid=0x7f0 nid=0x1c waiting for monitor entry  [0x7f1]
//      java.lang.Thread.State: BLOCKED (on object monitor)
//           at shop.Cart.add(Cart.java:12)
//           - waiting to lock <0x00000000e0a1> (a java.lang.Object)
//           - locked <0x00000000e0b2> (a java.lang.Object)
#include "sim/nodes/java_threads.h"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <utility>

#include "sim/base/concat.h"
#include "sim/test_output/logged_errors.h"
#include "sim/test_output/runners.h"

namespace gyre {
namespace {

using test_output::TextAfter;
using test_output::TextBefore;

struct DumpedThread {
  InspectedThread seen;
  std::string_view awaited;  // the address of a lock
  std::vector<std::string_view> held;
};

std::string_view AddressIn(std::string_view line) { return TextBefore(TextAfter(line, "<"), ">"); }

// A thread that waits for a condition is parked too, but on another class.
bool IsWaitForLock(std::string_view line) {
  if (line.starts_with("- waiting to lock ")) return true;
  return line.starts_with("- parking to wait for ") && line.contains("(a java.util.concurrent.locks.") &&
         !line.contains("ConditionObject");
}

DumpedThread ReadDumpedThread(test_output::Lines lines, const std::map<int, InspectedThread>& by_id) {
  // The id is hexadecimal up to JDK 18, and decimal since.
  const auto id = static_cast<int>(std::strtol(std::string(TextAfter(lines[0], " nid=")).c_str(), nullptr, 0));
  DumpedThread thread = {by_id.contains(id) ? by_id.at(id) : InspectedThread(), "", {}};
  thread.seen.name = Concat("thread \"", TextBefore(lines[0].substr(1), "\" "), "\"");
  for (const std::string_view indented : lines) {
    const std::string_view line = test_output::Trimmed(indented);
    if (IsWaitForLock(line)) thread.awaited = AddressIn(line);
    if (line.starts_with("- locked ")) thread.held.push_back(AddressIn(line));
    if (const std::optional<LoggedPlace> place = PlaceOfFrame(indented)) {
      thread.seen.frames.push_back({place->file, place->line, place->function});
    }
  }
  thread.seen.is_in_users_code = !thread.seen.frames.empty();
  // HotSpot lets one of the threads that wait for a monitor poll it.
  if (!thread.awaited.empty() &&
      std::ranges::none_of(lines, [](auto line) { return line.contains("TIMED_WAITING"); })) {
    thread.seen.state = InspectedThread::State::kAwaitsLock;
    if (std::exchange(thread.seen.timeout, std::nullopt).has_value()) thread.seen.since.reset();
  }
  return thread;
}

}  // namespace

std::vector<InspectedThread> ReadJavaThreads(std::string_view dump, const std::map<int, InspectedThread>& by_id) {
  const std::vector<std::string_view> lines = test_output::SplitLines(dump);
  std::vector<DumpedThread> dumped;
  for (const auto section : test_output::Sections(lines, [](auto line) { return line.starts_with('"'); })) {
    dumped.push_back(ReadDumpedThread(section, by_id));
  }
  std::vector<InspectedThread> threads;
  for (const DumpedThread& thread : dumped) {
    if (!thread.seen.is_in_users_code) continue;
    threads.push_back(thread.seen);
    for (const DumpedThread& other : dumped) {
      if (std::ranges::count(other.held, thread.awaited) > 0) threads.back().holder = other.seen.name;
    }
  }
  return threads;
}

}  // namespace gyre
