// Two test commands in one program. As parallel_driver_add, it adds a member to the set and records the acknowledgement.
// As eventually_all_there, it checks that every acknowledged member is in the set.
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

static const char kConfirmed[] = "/confirmed";

static FILE *Ask(const char *question) {
  struct addrinfo *found, hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
  const int error = getaddrinfo("store", "7000", &hints, &found);
  if (error != 0) {
    fprintf(stderr, "store: %s\n", gai_strerror(error));
    return NULL;
  }
  const int server = socket(AF_INET, SOCK_STREAM, 0);
  const struct timeval limit = {5, 0};
  setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  setsockopt(server, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
  if (connect(server, found->ai_addr, found->ai_addrlen) != 0 || write(server, question, strlen(question)) < 0) {
    perror("store");
    close(server);
    return NULL;
  }
  return fdopen(server, "r");
}

static int Add(void) {
  unsigned long long id;
  FILE *random = fopen("/dev/urandom", "r");
  if (random == NULL || fread(&id, sizeof id, 1, random) != 1) return 1;
  char question[40], answer[8] = "";
  sprintf(question, "add %016llx\n", id);
  FILE *server = Ask(question);
  if (server == NULL || fgets(answer, sizeof answer, server) == NULL || strcmp(answer, "ok\n") != 0) return 0;
  FILE *confirmed = fopen(kConfirmed, "a");
  return confirmed == NULL || fputs(question + 4, confirmed) < 0 || fclose(confirmed) != 0;
}

// Returns 0 if every acknowledged member is present, 1 if a member is missing, and 2 if the server does not respond.
static int Compare(void) {
  static char all[1 << 20];
  FILE *server = Ask("all\n");
  if (server == NULL) return 2;
  size_t length = 0;
  while (length + 20 < sizeof all && fgets(all + length, 20, server) != NULL && strcmp(all + length, "end\n") != 0) {
    length += strlen(all + length);
  }
  if (strcmp(all + length, "end\n") != 0) return 2;
  FILE *confirmed = fopen(kConfirmed, "r");
  int count = 0;
  for (char member[20]; confirmed != NULL && fgets(member, sizeof member, confirmed) != NULL; ++count) {
    if (strstr(all, member) != NULL) continue;
    printf("lost: %s", member);
    return 1;
  }
  printf("%d are there\n", count);
  return 0;
}

int main(int argc, char **argv) {
  (void)argc;
  if (strstr(argv[0], "parallel_driver_") != NULL) return Add();
  if (strstr(argv[0], "eventually_") == NULL) return pause();
  int result = 2;
  for (int i = 0; i < 60 && result == 2; ++i) {
    result = Compare();
    if (result == 2) sleep(1);
  }
  return result;
}
