// A library with a lost update. The window has no call, lock or atomic instruction.
__attribute__((noinline)) static void add(volatile int *counter) { *counter = *counter + 1; }

void count_twice(volatile int *counter) {
  add(counter);
  add(counter);
}
