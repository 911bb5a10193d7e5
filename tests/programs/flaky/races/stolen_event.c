// A correct program. One thread waits for an event that another thread may consume first.
#include <pthread.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

static int poller;

static void *wait_for_events(void *timeout) {
  struct epoll_event event;
  for (;;) epoll_wait(poller, &event, 1, *(int *)timeout);
}

static void *poll_a_while(void *unused) {
  struct epoll_event event;
  for (int i = 0; i < 200; ++i) epoll_wait(poller, &event, 1, 0);
  return unused;
}

int main(void) {
  static int forever = -1;
  const int counter = eventfd(0, EFD_NONBLOCK);
  poller = epoll_create1(0);
  epoll_ctl(poller, EPOLL_CTL_ADD, counter, &(struct epoll_event){.events = EPOLLIN | EPOLLET});
  pthread_t thread;
  pthread_create(&thread, 0, wait_for_events, &forever);
  pthread_create(&thread, 0, poll_a_while, 0);
  for (int i = 0; i < 100; ++i) {
    eventfd_write(counter, 1);
    sched_yield();
  }
}
