// Whoever waits for an instant of CLOCK_REALTIME wakes when the clock shows it, however it was set; other waits stay as
// they are.
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>

#include <thread>
#include <vector>

#include "timerfd.h"

static void Sleep(Ns until) {
  const timespec time = ToTimespec(until);
  CHECK_EQ(clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &time, nullptr), 0);
}

static void WaitForSemaphore(Ns until) {
  sem_t semaphore;
  CHECK_EQ(sem_init(&semaphore, 0, 0), 0);
  const timespec time = ToTimespec(until);
  CHECK_ERRNO(sem_timedwait(&semaphore, &time), ETIMEDOUT);
}

// FUTEX_LOCK_PI: always of CLOCK_REALTIME.
static void WaitForMutex(Ns until) {
  pthread_mutexattr_t attributes;
  pthread_mutexattr_init(&attributes);
  pthread_mutexattr_setprotocol(&attributes, PTHREAD_PRIO_INHERIT);
  pthread_mutex_t mutex;
  pthread_mutex_init(&mutex, &attributes);
  CHECK_EQ(pthread_mutex_lock(&mutex), 0);
  std::thread other([&] {
    const timespec time = ToTimespec(until);
    CHECK_EQ(pthread_mutex_timedlock(&mutex, &time), ETIMEDOUT);
  });
  other.join();
  CHECK_EQ(pthread_mutex_unlock(&mutex), 0);
}

static void WaitForDescriptor(Ns until) {
  const int timer = MUST(timerfd_create(CLOCK_REALTIME, 0));
  Arm(timer, until, 0, TFD_TIMER_ABSTIME);
  CHECK_EQ(Expirations(timer), 1);
  close(timer);
}

static void WaitForSignal(Ns until) {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGUSR1);
  sigevent event = {};
  event.sigev_notify = SIGEV_SIGNAL;
  event.sigev_signo = SIGUSR1;
  timer_t timer;
  CHECK_EQ(timer_create(CLOCK_REALTIME, &event, &timer), 0);
  const itimerspec times = {{}, ToTimespec(until)};
  CHECK_EQ(timer_settime(timer, TIMER_ABSTIME, &times, nullptr), 0);
  int signal = 0;
  CHECK_EQ(sigwait(&signals, &signal), 0);
  CHECK_EQ(timer_delete(timer), 0);
}

// Now it is so long since the start. Several threads read the clock.
static void CheckNow(Ns since_start) {
  const Ns now = now_ns() - kMonotonicStart;
  CHECK_GE(now, since_start);
  CHECK_LT(now, since_start + kMilli);
}

static void SleepUntil(Ns since_start) {
  const timespec until = ToTimespec(kMonotonicStart + since_start);
  CHECK_EQ(clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &until, nullptr), 0);
}

int main() {
  if (Native()) {
    say("natively nobody sets the clock");
    return 0;
  }
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGUSR1);
  CHECK_EQ(pthread_sigmask(SIG_BLOCK, &signals, nullptr), 0);
  std::vector<std::thread> threads;
  for (const auto wait : {Sleep, WaitForSemaphore, WaitForMutex, WaitForDescriptor, WaitForSignal}) {
    threads.emplace_back([wait] {
      // The clock jumps over it after 10 s.
      wait(kRealtimeStart + kHour);
      CheckNow(10 * kSecond);
      wait(kRealtimeStart + kHour + 15 * kSecond);
      CheckNow(15 * kSecond);
      // It is an hour behind before it shows that, and then right.
      wait(kRealtimeStart + kHour + 26 * kSecond);
      CheckNow(kHour + 26 * kSecond);
    });
  }
  threads.emplace_back([] {
    // Relative, though on that clock.
    const timespec span = ToTimespec(12 * kSecond);
    CHECK_EQ(clock_nanosleep(CLOCK_REALTIME, 0, &span, nullptr), 0);
    CheckNow(12 * kSecond);
    const int timer = MUST(timerfd_create(CLOCK_REALTIME, 0));
    Arm(timer, 10 * kSecond);
    CHECK_EQ(Expirations(timer), 1);
    CheckNow(22 * kSecond);
    SleepUntil(32 * kSecond);
    CheckNow(32 * kSecond);
  });
  for (std::thread& thread : threads) thread.join();
  say("all woke when they should");
}
