#include "tools/explain/story/cause_words.h"

#include <algorithm>

#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/base/time_words.h"

namespace gyre {

std::string InWords(const DeliveryGap& gap) {
  constexpr size_t kQuotedColumns = 110;
  const auto brief = [](const std::string& text) { return Shortened(EscapeForTerminal(text), kQuotedColumns); };
  switch (gap.kind) {
    case DeliveryGap::Kind::kLost:
      return Concat("A message with it from ", gap.from, " to ", gap.to, " was dropped at ", TimeInWords(gap.time),
                    " (cause: ", gap.reason == "loss" ? "random loss" : gap.reason, "). Does ", gap.from,
                    " retry until ", gap.to, " acknowledges it?");
    case DeliveryGap::Kind::kStaleRead:
      return Concat("During the read, ", gap.from, " gave ", gap.to, " a stale value for key ", brief(gap.request),
                    ": ", brief(gap.reason), " instead of ", brief(gap.latest), ". ", gap.from,
                    " is allowed to do that. For the latest value, ",
                    gap.from == "seq-kv" ? "first write a new value to any key, or " : "", "use lin-kv.");
    case DeliveryGap::Kind::kSameError:
      return Concat(gap.to, " got the same error ", gap.count, " times: ", brief(gap.reason),
                    ". Its last such request went to ", gap.from, ": ", brief(gap.request),
                    ". Does it retry a request that cannot succeed?");
    case DeliveryGap::Kind::kNeverSent:
      return "No node ever sent it to another node.";
    case DeliveryGap::Kind::kNoGossip:
      return "The nodes sent no messages to one another.";
    case DeliveryGap::Kind::kNoResponses:
      return "The nodes read the requests but sent nothing.";
  }
  return "";
}

std::string NeededFaultsInWords(const Cause& cause) {
  const auto count = [&](const char* outcome) {
    const auto has = [&](const FaultNeed& need) { return need.without == outcome; };
    return static_cast<size_t>(std::count_if(cause.faults.begin(), cause.faults.end(), has));
  };
  const size_t tested = cause.faults.size() - count(FaultNeed::kUntested);
  if (tested == 0) return "";
  const size_t needed = count(FaultNeed::kPasses);
  std::string text = Concat("Needed faults: ", needed, " of ", tested, ".");
  if (tested < cause.faults.size()) text += Concat(" There was no time for ", cause.faults.size() - tested, " more.");
  if (const size_t differing = count(FaultNeed::kDiffers); differing > 0) {
    text += Concat(" For ", differing, ", the run without it fails differently or is inconclusive.");
  }
  if (needed == 0) return text + " Leaving out a single fault does not make the run pass.\n\n";
  text += needed == 1 ? " The run passes without this one:\n\n" : " The run passes without any one of these:\n\n";
  for (const FaultNeed& need : cause.faults) {
    if (need.without != FaultNeed::kPasses) continue;
    text += Concat("    ", RoundedTime(need.at.ns()), "  ", EscapeForTerminal(need.fault), "\n");
  }
  return text + "\n";
}

}  // namespace gyre
