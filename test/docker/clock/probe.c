// Prints `wall NAME SECONDS` for each way to read the time, and `wait NAME SHOWN_MS TRUE_MS` for each way to wait.
//
//   probe wait MS      makes every wait at once, each for so long
//   probe wall MS      makes only those that end at a time of day
//   probe read         reads the wall clock in every way
//   probe steady MS    counts how often the monotonic clock steps back
//   probe interval MS  arms a periodic signal, and prints its true interval in seconds
//   probe cost         prints the nanoseconds that a reading takes
#define _GNU_SOURCE
#include <errno.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/times.h>
#include <sys/timex.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static long span_ms;
static struct timespec span;

static double now_ms(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * 1e3 + now.tv_nsec / 1e6;
}

// No clock fault changes the ticks of the kernel.
static double true_ms(void) { return times(&(struct tms){0}) * 1e3 / sysconf(_SC_CLK_TCK); }

static struct timespec deadline(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  long ns = now.tv_nsec + span.tv_nsec;
  return (struct timespec){now.tv_sec + span.tv_sec + ns / 1000000000, ns % 1000000000};
}

static void ignore(int number) { (void)number; }

static void sleep_until(clockid_t clock) {
  struct timespec end = deadline(clock);
  if (clock_nanosleep(clock, TIMER_ABSTIME, &end, NULL)) abort();
}

static void await_condition(clockid_t clock) {
  pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
  pthread_cond_t condition = PTHREAD_COND_INITIALIZER;
  struct timespec end = deadline(clock);
  pthread_mutex_lock(&mutex);
  while (pthread_cond_clockwait(&condition, &mutex, clock, &end) != ETIMEDOUT) continue;
}

static void await_semaphore(clockid_t clock) {
  sem_t semaphore;
  struct timespec end = deadline(clock);
  sem_init(&semaphore, 0, 0);
  sem_clockwait(&semaphore, clock, &end);
}

static void await_timerfd(clockid_t clock, int flags, struct timespec value) {
  int timer = timerfd_create(clock, 0);
  timerfd_settime(timer, flags, &(struct itimerspec){.it_value = value}, NULL);
  if (read(timer, &value, sizeof(long)) < 0) abort();
}

static void await_timer(clockid_t clock) {
  timer_t timer;
  timer_create(clock, NULL, &timer);
  timer_settime(timer, TIMER_ABSTIME, &(struct itimerspec){.it_value = deadline(clock)}, NULL);
  pause();
}

static void sleep_with_interruption(void) {
  ualarm(10000, 0);
  while (nanosleep(&span, &span)) continue;
}

#define WAIT(name, ...)                                                 \
  if (fork() == 0) {                                                    \
    double true_start = true_ms(), start = now_ms(CLOCK_MONOTONIC);     \
    __VA_ARGS__;                                                        \
    double shown = now_ms(CLOCK_MONOTONIC) - start;                     \
    printf("wait %s %.1f %.0f\n", name, shown, true_ms() - true_start); \
    exit(0);                                                            \
  }

static void wait_for_deadlines(clockid_t clock) {
  WAIT("sleep-until", sleep_until(clock));
  WAIT("condition", await_condition(clock));
  WAIT("semaphore", await_semaphore(clock));
  WAIT("timerfd", await_timerfd(clock, TFD_TIMER_ABSTIME, deadline(clock)));
}

static void wait_for_spans(void) {
  struct timeval value = {span.tv_sec, span.tv_nsec / 1000};
  WAIT("nanosleep", nanosleep(&span, NULL));
  WAIT("nanosleep-interrupted", sleep_with_interruption());
  WAIT("futex", syscall(SYS_futex, &(int){0}, FUTEX_WAIT, 0, &span));
  WAIT("timerfd-relative", await_timerfd(CLOCK_REALTIME, 0, span));
  WAIT("poll", poll(NULL, 0, span_ms));
  WAIT("select", select(0, NULL, NULL, NULL, &value));
  WAIT("epoll", epoll_wait(epoll_create1(0), &(struct epoll_event){0}, 1, span_ms));
  WAIT("signal-interval", setitimer(ITIMER_REAL, &(struct itimerval){.it_value = value}, NULL), pause());
  WAIT("signal-wall", await_timer(CLOCK_REALTIME));
  WAIT("signal-steady", await_timer(CLOCK_MONOTONIC));
}

static void read_wall_clock(void) {
  struct timespec fine;
  struct timeval coarse;
  printf("wall clock_gettime %.0f\n", now_ms(CLOCK_REALTIME) / 1e3);
  printf("wall coarse %.0f\n", now_ms(CLOCK_REALTIME_COARSE) / 1e3);
  printf("wall time %ld\n", time(NULL));
  gettimeofday(&coarse, NULL);
  printf("wall gettimeofday %ld\n", coarse.tv_sec);
  syscall(SYS_clock_gettime, CLOCK_REALTIME, &fine);
  printf("wall raw-clock_gettime %ld\n", fine.tv_sec);
  syscall(SYS_gettimeofday, &coarse, NULL);
  printf("wall raw-gettimeofday %ld\n", coarse.tv_sec);
  struct timex state = {0};
  adjtimex(&state);
  printf("wall adjtimex %ld\n", state.time.tv_sec);
  state = (struct timex){0};
  syscall(SYS_adjtimex, &state);
  printf("wall raw-adjtimex %ld\n", state.time.tv_sec);
}

static void print_interval(void) {
  struct itimerval timer = {{span.tv_sec, 0}, {span.tv_sec, 0}};
  setitimer(ITIMER_REAL, &timer, NULL);
  getitimer(ITIMER_REAL, &timer);
  printf("%ld\n", timer.it_interval.tv_sec);
}

static void count_steps_back(void) {
  long steps = 0;
  for (double end = true_ms() + span_ms, last = 0; true_ms() < end;) {
    for (int turn = 0; turn < 1000; turn++) {
      double now = now_ms(CLOCK_MONOTONIC);
      steps += now < last;
      last = now;
    }
  }
  printf("%ld\n", steps);
}

static void print_cost(void) {
  double best_ms = 1e9;
  for (int round = 0; round < 50; round++) {
    double start = now_ms(CLOCK_MONOTONIC);
    for (int turn = 0; turn < 10000; turn++) clock_gettime(CLOCK_REALTIME, &span);
    double took_ms = now_ms(CLOCK_MONOTONIC) - start;
    if (took_ms < best_ms) best_ms = took_ms;
  }
  printf("%.1f\n", best_ms * 100);
}

int main(int count, char **words) {
  const char *mode = words[1];
  span_ms = count > 2 ? atol(words[2]) : 0;
  span = (struct timespec){span_ms / 1000, span_ms % 1000 * 1000000};
  signal(SIGALRM, ignore);
  // A store does this to keep its keys out of core dumps.
  prctl(PR_SET_DUMPABLE, 0);
  if (!strcmp(mode, "interval")) print_interval();
  if (!strcmp(mode, "read")) read_wall_clock();
  if (!strcmp(mode, "steady")) count_steps_back();
  if (!strcmp(mode, "cost")) print_cost();
  if (!strcmp(mode, "wall") || !strcmp(mode, "wait")) wait_for_deadlines(CLOCK_REALTIME);
  if (!strcmp(mode, "wait")) {
    wait_for_deadlines(CLOCK_MONOTONIC);
    wait_for_spans();
  }
  while (wait(NULL) > 0) continue;
}
