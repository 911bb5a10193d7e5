// How a test holds faults back: `gyre-stop-faults SECONDS`, which is this program by another name. It asks the
// container's first program by a socket, which asks gyre, and ends when all faults are over.
#pragma once

namespace gyre {

inline constexpr char kStopFaultsName[] = "gyre-stop-faults";

// The life of the command: its exit status.
int StopFaults(int argc, char** argv);

// The first program's side: where commands ask.
int OpenStopFaults();
struct StopFaultsRequest {
  long seconds = 0;
  long group = 0;  // the process group of the command
};
// Takes a command that waits there: a socket to answer it by, and its request. -1: there is none.
int TakeStopFaults(int server, StopFaultsRequest* request);

}  // namespace gyre
