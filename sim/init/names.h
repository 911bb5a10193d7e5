// A name server that knows what is in kZoneFile. Programs that ask one and read no file (c-ares, some of Java's and
// Go's) find their peers by it.
#pragma once

namespace gyre {

// A socket at 127.0.0.11:53; -1 if it cannot be had.
int OpenNameServer();
// Answers the packets that wait there.
void AnswerNames(int server);

}  // namespace gyre
