// Uses counter_library.c from two threads, or from two programs that map one file. Each has its own counter if the
// first argument is "apart".
#include <fcntl.h>
#include <pthread.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

void count_twice(volatile int *counter);

static int *counters;  // the third one counts the arrivals

static void *count(void *counter) {
  for (__atomic_add_fetch(&counters[2], 1, __ATOMIC_SEQ_CST); counters[2] < 2;) usleep(100);
  count_twice(counter);
  return 0;
}

static void map_counters(void) {
  const int file = open("/tmp/counters", O_RDWR | O_CREAT, 0600);
  if (ftruncate(file, 4096) != 0) abort();
  counters = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
}

int main(int argc, char **argv) {
  const int second = strcmp(argv[1], "apart") == 0;
  map_counters();
  if (argc == 4) return count(counters + atoi(argv[3])) != 0;
  if (strcmp(argv[2], "programs") == 0) {
    for (int i = 0; i < 2; ++i) {
      char *words[] = {argv[0], argv[1], argv[2], i == 1 && second ? "1" : "0", 0};
      posix_spawn(0, argv[0], 0, 0, words, 0);
    }
    while (wait(0) > 0) continue;
  }
  if (strcmp(argv[2], "threads") == 0) {
    pthread_t threads[2];
    for (int i = 0; i < 2; ++i) pthread_create(&threads[i], 0, count, counters + i * second);
    for (int i = 0; i < 2; ++i) pthread_join(threads[i], 0);
  }
  return counters[0] + counters[1] != 4;
}
