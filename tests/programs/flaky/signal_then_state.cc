// A child reports a signal and then suspends itself; the test reads the report and at once expects it to be stopped.
// Report: Yelp/dumb-init#67, fixed by #71. With "fixed" the test waits for the stop.
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <fstream>
#include <string>
#include <string_view>

char StateOf(pid_t process) {
  std::string line;
  std::getline(std::ifstream("/proc/" + std::to_string(process) + "/stat"), line);
  return line.at(line.rfind(')') + 2);
}

int main(int argc, char** argv) {
  int reports[2];
  sigset_t suspend;
  sigemptyset(&suspend);
  sigaddset(&suspend, SIGTSTP);
  if (pipe(reports) != 0 || sigprocmask(SIG_BLOCK, &suspend, nullptr) != 0) return 2;
  const pid_t child = fork();
  if (child < 0) return 2;
  char report = 0;
  if (child == 0) {
    int number = 0;
    if (write(reports[1], "r", 1) != 1 || sigwait(&suspend, &number) != 0 || write(reports[1], "s", 1) != 1) _exit(2);
    raise(SIGSTOP);
    _exit(0);
  }
  close(reports[1]);
  if (read(reports[0], &report, 1) != 1 || kill(child, SIGTSTP) != 0 || read(reports[0], &report, 1) != 1) return 2;
  if (argc > 1 && std::string_view(argv[1]) == "fixed") waitpid(child, nullptr, WUNTRACED);
  const char state = StateOf(child);
  kill(child, SIGKILL);
  waitpid(child, nullptr, 0);
  if (state == 'T') return 0;
  std::fprintf(stderr, "the child is in state %c, not stopped\n", state);
  return 1;
}
