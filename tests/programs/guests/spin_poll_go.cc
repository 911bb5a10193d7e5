// A thread of a Go program keeps its time slice for 8 empty polls, and is preempted at the ninth.
#include <poll.h>

#include <thread>

#include "go_note.h"
#include "guest.h"

int main() {
  int ends[2];
  MUST(pipe(ends));
  std::thread peer([&] { MUST(write(ends[1], "x", 1)); });
  pollfd entry = {ends[0], POLLIN, 0};
  int polls = 0;
  while (MUST(poll(&entry, 1, 0)) == 0) ++polls;
  peer.join();
  if (!Native()) CHECK_EQ(polls, 8);
  say("the peer had its turn");
}
