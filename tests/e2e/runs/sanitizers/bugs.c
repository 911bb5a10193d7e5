// usage: bugs [serve] BUG    Commits that bug, or none. A server commits it for each HTTP request on port 8000.
#include <arpa/inet.h>
#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static const char* bug;
static int count;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static int has(const char* name) { return strcmp(bug, name) == 0; }

static void* add(void* unused) {
  if (!has("race")) pthread_mutex_lock(&lock);
  ++count;  // race
  if (!has("race")) pthread_mutex_unlock(&lock);
  return unused;
}

static void work(void) {
  pthread_t threads[2];
  for (int i = 0; i < 2; ++i) pthread_create(&threads[i], NULL, add, NULL);
  for (int i = 0; i < 2; ++i) pthread_join(threads[i], NULL);
  volatile int* cell = malloc(sizeof *cell);  // leak
  *cell = has("overflow") ? INT_MAX : (int)(time(NULL) % 100);
  *cell += 1;  // overflow
  if (!has("leak")) free((void*)cell);
  if (has("use-after-free")) *cell = 0;  // use-after-free
  cell = NULL;
}

static void serve(void) {
  const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8000)};
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (const struct sockaddr*)&address, sizeof address) != 0 || listen(listener, 8) != 0) exit(2);
  for (int client; (client = accept(listener, NULL, NULL)) >= 0; close(client)) {
    char request[1000];
    if (read(client, request, sizeof request) <= 0) continue;
    work();
    if (write(client, "HTTP/1.0 200 OK\r\n\r\n", 19) < 0) continue;
  }
}

int main(int argc, char** argv) {
  bug = argv[argc - 1];
  if (argc > 2) serve();
  work();
  return 0;
}
