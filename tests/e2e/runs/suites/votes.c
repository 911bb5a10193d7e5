// One assertion fails in two ways: with 0 votes after a stall, and with 2 votes for a few random numbers.
// The argument says how rare those numbers are. 0 means that there are none.
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <unistd.h>

static _Atomic int votes;
static unsigned rarity;

static void *vote(void *unused) {
  unsigned number = 0;
  usleep(1000);
  if (getrandom(&number, sizeof number, 0) < 0) abort();
  votes += rarity > 0 && number % rarity == 0 ? 2 : 1;
  return unused;
}

int main(int argc, char **argv) {
  rarity = atoi(argv[argc - 1]);
  pthread_t voter;
  pthread_create(&voter, NULL, vote, NULL);
  usleep(60000);
  const int count = votes;
  if (count == 1) return 0;
  printf("not ok 1 - votes\n  ---\n  message: %d != 1\n  ...\n1..1\n", count);
  return 1;
}
