// Prints what a program can learn about the CPU and the kernel, and fails, so that the run is worth a pack.
#include <cpuid.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/utsname.h>

int main(void) {
  unsigned brand[13] = {0};
  for (unsigned i = 0; i < 3; ++i) {
    __cpuid(0x80000002 + i, brand[4 * i], brand[4 * i + 1], brand[4 * i + 2], brand[4 * i + 3]);
  }
  unsigned a, b, c, d;
  __cpuid(1, a, b, c, d);
  printf("brand %s\nmodel %x\ncore %u\nfeatures %x %x\n", (char*)brand, a, b >> 24, c, d);
  printf("avx512 %d\n", __builtin_cpu_supports("avx512f") != 0);
  struct utsname names;
  uname(&names);
  printf("kernel %s %s\nsignal stack %lu\n", names.release, names.version, getauxval(AT_MINSIGSTKSZ));
  void* large = mmap(NULL, 4 << 20, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  printf("addresses %p %p %p %p\n", (void*)&a, malloc(1), (void*)stdout, large);
  return 1;
}
