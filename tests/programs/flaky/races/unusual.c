// Correct programs that breakpoints could break. The argument selects one.
#include <assert.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
static volatile int traps, ready;
static void on_trap(int signal) {
  traps += signal == SIGTRAP;
}
static int one(void) { return 1; }
static int two(void) { return 2; }
static void *set_ready(void *p) {
  ready = 1;
  return p;
}
int main(int argc, char **argv) {
  const char *what = argv[argc - 1];
  pthread_t other;
  pthread_create(&other, 0, set_ready, 0);
  while (!strcmp(what, "spins") && !ready) {}
  pthread_join(other, 0);
  if (!strcmp(what, "handles") || !strcmp(what, "ignores")) {
    signal(SIGTRAP, what[0] == 'h' ? on_trap : SIG_IGN);
    for (int i = 0; i < 3; i++) raise(SIGTRAP);
    assert(traps == (what[0] == 'h' ? 3 : 0));
  }
  if (!strcmp(what, "patches")) {
    char *page = (char *)((uintptr_t)one & -(uintptr_t)getpagesize());
    assert(mprotect(page, (char *)two - page, PROT_READ | PROT_WRITE | PROT_EXEC) == 0);
    memcpy((char *)one, (char *)two, (char *)two - (char *)one);
    __builtin___clear_cache((char *)one, (char *)two);
    assert(one() == 2);
  }
  if (!strcmp(what, "forks")) {
    if (fork() == 0) _exit(two());
    int status;
    wait(&status);
    assert(WEXITSTATUS(status) == two());
  }
}
