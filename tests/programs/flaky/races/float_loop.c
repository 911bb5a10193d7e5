// The loop changes only a floating-point register, but it is not a spin loop. Without pauses, it ends before the other
// thread gets a turn.
#include <pthread.h>

static volatile int has_run;

static void* run(void* unused) {
  has_run = 1;
  return unused;
}

int main(void) {
  pthread_t other;
  pthread_create(&other, 0, run, 0);
  for (double x = 0; x < 3e8; x += 1) __asm__ volatile("");
  return has_run;
}
