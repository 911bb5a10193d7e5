// Data that is written to a pseudoterminal has arrived, been echoed and raised its signals when the write returns.
#include <fcntl.h>
#include <pty.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <termios.h>

#include <string>

#include "guest.h"

namespace {

int master = -1, slave = -1;

void Put(int side, const std::string& text) {
  CHECK_EQ(write(side, text.data(), text.size()), text.size());
  if (Native()) SleepFor(20 * kMilli);
}

std::string Get(int side) {
  char bytes[8192];
  return {bytes, static_cast<size_t>(MUST(read(side, bytes, sizeof bytes)))};
}

void SetModes(tcflag_t local, cc_t minimum = 1, cc_t tenths = 0) {
  termios modes{};
  MUST(tcgetattr(slave, &modes));
  modes.c_lflag = local;
  modes.c_cc[VMIN] = minimum;
  modes.c_cc[VTIME] = tenths;
  MUST(tcsetattr(slave, TCSANOW, &modes));
}

void Lines() {
  for (int i = 0; i < (Native() ? 1 : 200); ++i) {
    SetModes(ICANON | ECHO | ECHOE);
    Put(slave, "> ");
    Put(master, "one\ntwx\177o\n\4");
    CHECK(Get(master) == "> one\r\ntwx\b \bo\r\n");
    CHECK(Get(slave) == "one\n");
    SetModes(ICANON);
    Put(master, "hid");
    Put(master, "den\n");
    for (const char* line : {"two\n", "", "hidden\n"}) CHECK(Get(slave) == line);
  }
}

void Timeouts() {
  SetModes(0, 0, 0);
  CHECK(Get(slave).empty());
  SetModes(0, 0, 2);
  const Ns start = now_ns();
  CHECK(Get(slave).empty());
  CHECK_ELAPSED(start, 200 * kMilli);
}

// ^Z stops the foreground process, and ^C ends it.
void JobControl() {
  SetModes(ICANON | ISIG);
  const pid_t shell = MUST(fork());
  if (shell == 0) {
    MUST(setsid());
    MUST(ioctl(slave, TIOCSCTTY, 0));
    const pid_t job = MUST(fork());
    if (job == 0) SleepFor(kHour);
    MUST(setpgid(job, job));
    MUST(tcsetpgrp(slave, job));
    int status = 0;
    Put(master, "\32");
    MUST(waitpid(job, &status, WUNTRACED));
    CHECK(WIFSTOPPED(status) && WSTOPSIG(status) == SIGTSTP);
    MUST(kill(job, SIGCONT));
    Put(master, "\3");
    MUST(waitpid(job, &status, 0));
    _exit(status == SIGINT ? 0 : 1);
  }
  int status = -1;
  MUST(waitpid(shell, &status, 0));
  CHECK_EQ(status, 0);
}

// The output is larger than any buffer, and its end is read after the writer has gone.
void LongOutput() {
  constexpr size_t kLines = 100'000;
  if (MUST(fork()) == 0) {
    Put(slave, std::string(kLines, '\n'));
    _exit(0);
  }
  MUST(close(slave));
  size_t total = 0, reads = 0;
  char bytes[3000];
  for (ssize_t got = 0; (got = read(master, bytes, sizeof bytes)) > 0; ++reads) total += got;
  CHECK_EQ(errno, EIO);
  CHECK_EQ(total, 2 * kLines);
  say("%zu reads", Native() ? 0 : reads);
}

}  // namespace

int main() {
  LeaveStartUp();
  MUST(openpty(&master, &slave, nullptr, nullptr, nullptr));
  if (!Native()) CHECK(std::string(ttyname(slave)) == "/dev/pts/0");
  Lines();
  Timeouts();
  JobControl();
  LongOutput();
}
