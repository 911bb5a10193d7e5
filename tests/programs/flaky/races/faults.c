// A correct program whose instructions fault under breakpoints. Each fault must report the program's own address.
#define _GNU_SOURCE
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdlib.h>
#include <ucontext.h>
#include <unistd.h>

extern char __executable_start[], etext[];
static sigjmp_buf resume;
static volatile int faults;

static int is_in_program(const void *address) {
  return (const char *)address >= __executable_start && (const char *)address < etext;
}

static void on_fault(int number, siginfo_t *info, void *context) {
#ifdef __x86_64__
  const void *at = (const void *)((ucontext_t *)context)->uc_mcontext.gregs[REG_RIP];
#else
  const void *at = (const void *)((ucontext_t *)context)->uc_mcontext.pc;
#endif
  if (!is_in_program(at) || (number == SIGFPE && info->si_addr != at)) abort();
  ++faults;
  siglongjmp(resume, 1);
}

__attribute__((noipa)) static int load(const int *pointer) { return *pointer; }

__attribute__((noipa)) static int divide(int number, const volatile int *by) { return number / *by; }

static void *tick(void *unused) {
  for (;;) usleep(1000);
  return unused;
}

int main(void) {
  const struct sigaction action = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO};
  sigaction(SIGSEGV, &action, 0);
  sigaction(SIGFPE, &action, 0);
  pthread_t other;
  pthread_create(&other, 0, tick, 0);
  usleep(1);
  for (volatile int i = 0, zero = 0; i < 6; ++i) {
    if (sigsetjmp(resume, 1) == 0) load(0);
    if (sigsetjmp(resume, 1) == 0) divide(i, &zero);
  }
  return faults < 6;
}
