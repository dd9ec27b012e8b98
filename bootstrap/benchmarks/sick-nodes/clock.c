/* A library for LD_PRELOAD that adds seconds to the wall clock: the third 64-bit number in the file that ORDERS names. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static volatile int64_t *orders;
static int (*original)(clockid_t, struct timespec *);

__attribute__((constructor)) static void load(void) {
  int file = open(getenv("ORDERS"), O_RDONLY);
  orders = mmap(NULL, 3 * sizeof *orders, PROT_READ, MAP_SHARED, file, 0);
  close(file);
  original = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  if (original == NULL) {
    load();
  }
  int result = original(clock, time);
  if (clock == CLOCK_REALTIME) {
    time->tv_sec += orders[2];
  }
  return result;
}
