// A unique-ids node whose two workers race for the counter. One worker's id is for this request, the other's for the
// next.
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
static long counter, ids[2];
static void *draw(void *id) {
  *(long *)id = counter;
  counter += 1;
  return id;
}
static const char *field(const char *line, const char *name) {
  return strchr(strstr(line, name), ':') + 1;
}
int main(void) {
  char line[4096], from[64], to[64];
  for (int n = 0; fgets(line, sizeof line, stdin); n++) {
    pthread_t workers[2];
    for (int i = 0; i < 2 && n % 2 == 0; i++) pthread_create(&workers[i], 0, draw, &ids[i]);
    for (int i = 0; i < 2 && n % 2 == 0; i++) pthread_join(workers[i], 0);
    sscanf(field(line, "\"src\""), " \"%63[^\"]", from);
    sscanf(field(line, "\"dest\""), " \"%63[^\"]", to);
    printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%d,\"id\":%ld}}\n", to, from,
           n == 0 ? "init" : "generate", atoi(field(line, "\"msg_id\"")), ids[n % 2]);
    fflush(stdout);
  }
  return 0;
}
