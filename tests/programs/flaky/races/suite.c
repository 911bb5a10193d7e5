// A suite that prints like `go test`. Its first test always fails, and the other two have a race each.
#include <pthread.h>
#include <stdio.h>
static int sold, seats;
static void *sell(void *p) {
  int before = sold;
  sold = before + 1;
  return p;
}
static void *book(void *p) {
  int before = seats;
  seats = before + 1;
  return p;
}
static void test(const char *name, void *(*work)(void *), const int *count) {
  pthread_t threads[2];
  for (int i = 0; i < 2; i++) pthread_create(&threads[i], 0, work, 0);
  for (int i = 0; i < 2; i++) pthread_join(threads[i], 0);
  printf("--- %s: %s (0.00s)\n", *count == 2 ? "PASS" : "FAIL", name);
}
int main(void) {
  puts("--- FAIL: TestKnown (0.00s)");
  test("TestSell", sell, &sold);
  test("TestBook/<a&b>", book, &seats);
  puts("FAIL");
  return 1;
}
