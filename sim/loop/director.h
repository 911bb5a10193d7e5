// Director: supplies the faults and the scripted operations of the main phase, while it watches the run through the
// hooks. As with a FaultScheduler, its output is plain data, so a replay needs no director. One thread.
#pragma once

#include <optional>
#include <vector>

#include "sim/clients/script.h"
#include "sim/faults/nemesis.h"
#include "sim/net/decisions.h"

namespace gyre {

class Director {
 public:
  // Times count from the start of the main phase.
  struct Orders {
    std::vector<Fault> faults;
    std::optional<Duration> wakes_clients;  // the time of the first new operation, or the new end of the script
  };

  virtual ~Director() = default;

  // Called when the main phase begins. `decisions` is borrowed until the run ends.
  virtual void Begin(Decisions* decisions) = 0;
  // Called after Begin, and before each event of the main phase. Nothing in the result is before `earliest`.
  virtual Orders Look(Duration next_event, Duration earliest) = 0;
  virtual const ScriptFeed& feed() const = 0;
};

}  // namespace gyre
