// Prints how often memory is allocated while the time is read.
#include <stdio.h>
#include <sys/time.h>
#include <time.h>

extern void *__libc_malloc(size_t);
static volatile int allocations;

void *malloc(size_t size) {
  allocations++;
  return __libc_malloc(size);
}

int main(void) {
  struct timeval coarse;
  struct timespec fine;
  int before = allocations;
  gettimeofday(&coarse, NULL);
  clock_gettime(CLOCK_REALTIME, &fine);
  clock_gettime(CLOCK_MONOTONIC, &fine);
  time(NULL);
  printf("%d", allocations - before);
}
