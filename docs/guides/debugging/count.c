// Two threads add to a counter without a lock.
#include <pthread.h>
#include <stdio.h>

static long count;

static void* add(void* amount) {
  long seen = count;
  count = seen + (long)amount;
  return NULL;
}

int main(void) {
  pthread_t first, second;
  pthread_create(&first, NULL, add, (void*)10);
  pthread_create(&second, NULL, add, (void*)20);
  pthread_join(first, NULL);
  pthread_join(second, NULL);
  if (count != 30) puts("error: lost update");
  return count != 30;
}
