// Prints one line "@SOURCE OUTCOME" for each source of variation in a group: machine, clock, streams or threads.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define SAY(name, ...) (printf("@%s ", name), printf(__VA_ARGS__), puts(""), fflush(stdout))

typedef long long ns;

static ns at(int clock) {
  struct timespec t;
  clock_gettime(clock, &t);
  return t.tv_sec * 1000000000LL + t.tv_nsec;
}

static ns now(void) { return at(CLOCK_MONOTONIC); }

static const char* span(ns d) {
  return d < 0 ? "negative" : d < 10000 ? "<10us" : d < 1000000 ? "<1ms" : d < 20000000 ? "<20ms" : "longer";
}

static const char* yes(int b) { return b ? "yes" : "no"; }

static const char* second_is(ns first, ns second) {
  return first == second ? "equal" : first < second ? "later" : "earlier";
}

static void put(const char* p) {
  int f = open(p, O_WRONLY | O_CREAT | O_APPEND, 0600);
  write(f, "x", 1);
  close(f);
}

static struct stat info(const char* p) {
  struct stat s;
  stat(p, &s);
  return s;
}

static ns mtime(const char* p) {
  struct stat s = info(p);
  return s.st_mtim.tv_sec * 1000000000LL + s.st_mtim.tv_nsec;
}

static volatile uint64_t sink;

static void work(long n) {
  uint64_t x = 1;
  for (long i = 0; i < n; i++) x = x * 6364136223846793005ULL + (x >> 7);
  sink = x;
}

static struct sockaddr_in local(int port) {
  return (struct sockaddr_in){AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
}

static int bound(int type, int port) {
  int s = socket(AF_INET, type, 0);
  struct sockaddr_in a = local(port);
  return bind(s, (void*)&a, sizeof a) ? -1 : s;
}

static int port_of(int s) {
  struct sockaddr_in a;
  socklen_t n = sizeof a;
  getsockname(s, (void*)&a, &n);
  return ntohs(a.sin_port);
}

static int dial(int type, int port) {
  int s = socket(AF_INET, type, 0);
  struct sockaddr_in a = local(port);
  connect(s, (void*)&a, sizeof a);
  return s;
}

static void tcp_pair(int p[2]) {
  int l = bound(SOCK_STREAM, 0);
  listen(l, 8);
  p[1] = dial(SOCK_STREAM, port_of(l));
  p[0] = accept(l, 0, 0);
  close(l);
}

static const char* listed(void) {
  DIR* d = opendir(".");
  char last[256] = "";
  int sorted = 1;
  for (struct dirent* e; (e = readdir(d));)
    if (e->d_name[0] != '.') {
      sorted &= strcmp(last, e->d_name) < 0;
      strcpy(last, e->d_name);
      unlink(e->d_name);
    }
  closedir(d);
  return yes(sorted);
}

static void machine(void) {
  unsigned char r;
  getrandom(&r, 1, 0);
  SAY("getrandom_mod4", "%d", r % 4);
  SAY("heap_page_mod4", "%d", (int)((uintptr_t)malloc(8) >> 12 & 3));
  SAY("stack_mod4", "%d", (int)((uintptr_t)&r >> 4 & 3));
  SAY("pid_mod3", "%d", getpid() % 3);
  SAY("cpus", "%ld", sysconf(_SC_NPROCESSORS_ONLN));
  SAY("which_cpu", "%d", sched_getcpu());
  SAY("sixth_of_minute", "%ld", time(0) % 60 / 10);
  SAY("uptime_s", "%s", now() / 1000000000 == 1000 ? "1000" : "other");
  SAY("tenth_of_second", "%lld", at(CLOCK_REALTIME) / 100000000 % 10);
  ns m = now();
  SAY("phase_between_clocks_quarter_ms", "%lld", (at(CLOCK_REALTIME) - m) / 250000 % 4);
  char dir[] = "/tmp/probeXXXXXX";
  mkdtemp(dir);
  chdir(dir);
  put("b");
  put("d");
  put("a");
  put("c");
  SAY("readdir_sorted_fixed_names", "%s", listed());
  for (int i = 0; i < 2; i++) {
    char n[] = "fXXXXXX";
    close(mkstemp(n));
  }
  SAY("readdir_sorted_random_names", "%s", listed());
  put("a");
  ino_t i = info("a").st_ino;
  unlink("a");
  put("a");
  SAY("inode_reused", "%s", yes(i == info("a").st_ino));
  ns t = mtime("a");
  put("a");
  SAY("mtime_same_after_stat_write", "%s", yes(t == mtime("a")));
  put("b");
  put("c");
  ns b = mtime("b"), c = mtime("c");
  SAY("mtime_of_later_file", "%s", second_is(b, c));
  put("g");
  put("h");
  c = mtime("h");
  b = mtime("g");
  SAY("mtime_of_later_file_stat_first", "%s", second_is(b, c));
  put("e");
  usleep(2000);
  put("f");
  b = mtime("e"), c = mtime("f");
  SAY("mtime_2ms_apart", "%s", second_is(b, c));
  t = at(CLOCK_REALTIME);
  put("d");
  ns u = at(CLOCK_REALTIME);
  usleep(300);
  b = mtime("d");
  SAY("mtime_against_clock", "%s", b < t ? "before" : b <= u ? "during" : "after");
  listed();
  rmdir(dir);
  int p[40], twice = 0;
  for (int i = 0; i < 40; i++) {
    int s = bound(SOCK_STREAM, 0);
    p[i] = port_of(s);
    close(s);
    for (int j = 0; j < i; j++) twice |= p[i] == p[j];
  }
  SAY("free_port_twice_in_40", "%s", yes(twice));
  SAY("ports_ascend", "%s", yes(p[0] < p[1]));
  SAY("ports_adjacent", "%s", yes(p[0] + 1 == p[1]));
  twice = 0;
  for (int i = 0, on = 1; i < 40; i++) {
    int s = socket(AF_INET, SOCK_STREAM, 0);
    struct sockaddr_in any = local(0);
    setsockopt(s, SOL_SOCKET, i < 20 ? SO_REUSEADDR : SO_REUSEPORT, &on, sizeof on);
    bind(s, (void*)&any, sizeof any);
    p[i] = port_of(s);
    for (int j = 0; j < i; j++) twice |= p[i] == p[j];
  }
  SAY("open_port_twice_in_40", "%s", yes(twice));
  int s[2];
  tcp_pair(s);
  int port = port_of(s[0]);
  close(s[0]);
  close(s[1]);
  SAY("rebind_in_time_wait", "%s", bound(SOCK_STREAM, port) < 0 ? "refused" : "ok");
}

static void clocks(void) {
  now();
  ns a = at(CLOCK_REALTIME), b = at(CLOCK_REALTIME);
  SAY("two_reads_same_us", "%s", yes(a / 1000 == b / 1000));
  a = at(CLOCK_REALTIME);
  b = at(CLOCK_REALTIME_COARSE);
  SAY("coarse_clock_lags", "%s", yes(b < a));
  a = now();
  usleep(2000);
  SAY("sleep_overshoot", "%s", span(now() - a - 2000000));
  a = now();
  ns c = at(CLOCK_PROCESS_CPUTIME_ID);
  work(2000000);
  c = at(CLOCK_PROCESS_CPUTIME_ID) - c;
  SAY("time_of_3ms_computation", "%s", span(now() - a));
  SAY("cpu_time_of_it", "%s", span(c));
  char name[] = "/tmp/probeXXXXXX";
  int f = mkstemp(name);
  unlink(name);
  a = now();
  write(f, "x", 1);
  fsync(f);
  SAY("time_of_fsync", "%s", span(now() - a));
  a = now();
  system("true");
  SAY("time_of_subprocess", "%s", span(now() - a));
}

static char big[1 << 23];

static void* two_writes(void* f) {
  write((long)f, "a", 1);
  write((long)f, "b", 1);
  return 0;
}

static void* large_write(void* f) {
  write((long)f, big, 100000);
  return 0;
}

static long first_read(int p[2], void* (*writer)(void*), long total) {
  pthread_t t;
  pthread_create(&t, 0, writer, (void*)(long)p[1]);
  long n = read(p[0], big, sizeof big);
  for (long got = n; got < total;) got += read(p[0], big, sizeof big);
  pthread_join(t, 0);
  return n;
}

static volatile int signals;

static void count(int s) { signals++; }

static void streams(void) {
  int p[2], status;
  signal(SIGPIPE, SIG_IGN);
  pipe(p);
  SAY("pipe_two_writes_first_read", "%ld", first_read(p, two_writes, 2));
  tcp_pair(p);
  SAY("tcp_two_writes_first_read", "%ld", first_read(p, two_writes, 2));
  tcp_pair(p);
  SAY("tcp_100k_first_read", "%ld", first_read(p, large_write, 100000));
  socketpair(AF_UNIX, SOCK_STREAM, 0, p);
  SAY("unix_100k_first_read", "%s", first_read(p, large_write, 100000) == 100000 ? "whole" : "part");
  tcp_pair(p);
  SAY("tcp_nonblocking_send_kb", "%ld", send(p[1], big, sizeof big, MSG_DONTWAIT) / 1024);
  tcp_pair(p);
  close(p[0]);
  write(p[1], "a", 1);
  SAY("second_write_after_close", "%s", write(p[1], "b", 1) < 0 ? strerrorname_np(errno) : "ok");
  pid_t child = fork();
  if (!child) {
    signal(SIGTERM, SIG_IGN);
    usleep(500);
    _exit(0);
  }
  usleep(100);
  kill(child, SIGTERM);
  waitpid(child, &status, 0);
  SAY("signal_before_handler", "%s", yes(WIFSIGNALED(status)));
  child = fork();
  if (!child)
    for (;;) pause();
  usleep(500);
  kill(child, SIGKILL);
  char path[40], state = '?';
  sprintf(path, "/proc/%d/stat", child);
  fscanf(fopen(path, "r"), "%*d %*s %c", &state);
  SAY("state_right_after_kill", "%c", state);
  int gone = waitpid(child, 0, WNOHANG) > 0;
  SAY("dead_right_after_kill", "%s", yes(gone));
  if (!gone) wait(0);
  pipe(p);
  child = fork();
  if (!child) _exit(0);
  close(p[1]);
  read(p[0], big, 1);
  gone = waitpid(child, 0, WNOHANG) > 0;
  SAY("waitable_right_after_eof", "%s", yes(gone));
  if (!gone) wait(0);
  signal(SIGCHLD, count);
  for (int i = 0; i < 3; i++)
    if (!fork()) _exit(0);
  while (wait(0) > 0) {
  }
  SAY("sigchld_of_3", "%d", signals);
}

static char order[8];
static _Atomic int done;
static long counter;

static void* mark(void* c) {
  order[done++] = (long)c;
  return 0;
}

static void* nap(void* c) {
  usleep(1000);
  return mark(c);
}

static void* job(void* c) {
  work((long)c == 'a' ? 4000000 : 1000);
  return mark(c);
}

static void* add(void* c) {
  for (int i = 0; i < 1000000; i++) {
    counter++;
    __asm__ volatile("" ::: "memory");
  }
  return 0;
}

static const char* race(int n, void* (*f)(void*)) {
  pthread_t t[4];
  memset(order, 0, sizeof order);
  done = 0;
  for (long i = 0; i < n; i++) pthread_create(t + i, 0, f, (void*)('a' + i));
  for (int i = 0; i < n; i++) pthread_join(t[i], 0);
  return order;
}

static void threads(void) {
  SAY("start_order", "%s", race(3, mark));
  SAY("equal_sleeps", "%s", race(2, nap));
  SAY("long_job_a_short_job_b", "%s", race(2, job));
  race(2, add);
  SAY("one_instruction_update_lost", "%s", yes(counter != 2000000));
}

int main(int n, char** v) {
  switch (v[1][0]) {
    case 'm':
      machine();
      break;
    case 'c':
      clocks();
      break;
    case 's':
      streams();
      break;
    default:
      threads();
  }
}
