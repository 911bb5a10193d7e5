// A correct program that reads its own code, and therefore sees breakpoints.
#include <assert.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
extern char __executable_start[];
static void *unused(void *p) {
  return p;
}
int main(void) {
  pthread_t other;
  pthread_create(&other, 0, (void *(*)(void *))pthread_self, 0);
  char on_disk[16];
  FILE *file = fopen("/proc/self/exe", "rb");
  fseek(file, (char *)unused - __executable_start, SEEK_SET);
  assert(fread(on_disk, sizeof on_disk, 1, file) == 1);
  assert(memcmp(on_disk, (char *)unused, sizeof on_disk) == 0);
}
