// A correct program. The signal may arrive while the worker is paused right before a call that blocks.
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <unistd.h>

static sem_t handled;
static int ends[2];

static void on_signal(int number) {
  (void)number;
  sem_post(&handled);
}

static void *work(void *unused) {
  char byte;
  for (;;) (void)!read(ends[0], &byte, 1);
  return unused;
}

int main(void) {
  pthread_t worker;
  if (pipe(ends) != 0 || sem_init(&handled, 0, 0) != 0) return 2;
  signal(SIGUSR1, on_signal);
  pthread_create(&worker, 0, work, 0);
  for (int i = 0; i < 50; ++i) {
    if (write(ends[1], "x", 1) != 1) return 2;
    usleep(20);
    pthread_kill(worker, SIGUSR1);
    sem_wait(&handled);
  }
  return 0;
}
