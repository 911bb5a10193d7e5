// A suite with a failure of each class. The test "tally" has two: a tight time limit, and a lost update.
#include <pthread.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

static int total, tests, failures;

static void *add(void *unused) {
  int seen = total;
  total = seen + 1;
  return unused;
}

static double now(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static const char *tally(void) {
  double start = now(CLOCK_MONOTONIC);
  for (int i = 0; i < 5; i++) usleep(1000);
  if (now(CLOCK_MONOTONIC) - start > 0.05) return "warm-up was slow";
  pthread_t a, b;
  pthread_create(&a, NULL, add, NULL);
  pthread_create(&b, NULL, add, NULL);
  pthread_join(a, NULL);
  pthread_join(b, NULL);
  if (total != 2) puts("# the ledger is unbalanced");
  return total == 2 ? NULL : "an update was lost";
}

static const char *rate(void) {
  double start = now(CLOCK_PROCESS_CPUTIME_ID);
  for (volatile long i = 0; i < 15000000; i++) continue;
  return now(CLOCK_PROCESS_CPUTIME_ID) - start > 0.0019 ? NULL : "the work took no time";
}

static void report(const char *name, const char *error) {
  printf("%s %d - %s\n", error ? "not ok" : "ok", ++tests, name);
  if (error) printf("  ---\n  message: %s\n  ...\n", error);
  failures += error != NULL;
}

int main(int argc, char **argv) {
  report("broken", argv[1]);
  report("tally", tally());
  if (argc > 2) report("rate", rate());
  printf("1..%d\n", tests);
  return failures > 0;
}
