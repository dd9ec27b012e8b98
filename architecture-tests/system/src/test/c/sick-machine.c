/*
 * A library for LD_PRELOAD that makes the syncs of one process slow or lets them fail, and sets its wall clock. The
 * folder that SICK_MACHINE names has the orders, as symbolic links, which are read and replaced atomically:
 *   delay     points to the milliseconds that each sync takes
 *   broken    lets all syncs fail
 *   glitch    points to a part of a path. The next sync of such a file fails, which removes the link
 *   hang      lets syncs wait until this link is gone, except while a glitch is pending
 *   stuck     points to a part of a path. The syncs of such files wait until this link is gone
 *   ahead     points to the seconds by which the wall clock is ahead
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const char *order(char path[4096], const char *name) {
  snprintf(path, 4096, "%s/%s", getenv("SICK_MACHINE"), name);
  return path;
}

static int is_named_by(const char *link, int file, char name[4096]) {
  char path[4096];
  char part[256] = {0};
  char descriptor[32];
  snprintf(descriptor, sizeof descriptor, "/proc/self/fd/%d", file);
  return readlink(order(path, link), part, sizeof part - 1) > 0 && readlink(descriptor, name, 4095) > 0 &&
         strstr(name, part) != NULL;
}

/* The node's probe of the disk syncs the folder of the snapshots. It has no data that a glitch could cost. */
static int takes_glitch(int file) {
  char path[4096];
  char name[4096] = {0};
  return is_named_by("glitch", file, name) && strcmp(strrchr(name, '/'), "/snapshots") != 0 &&
         unlink(order(path, "glitch")) == 0;
}

static int sick_sync(long call, int file) {
  char path[4096];
  char text[16] = {0};
  if (readlink(order(path, "delay"), text, sizeof text - 1) > 0) {
    long millis = atol(text);
    struct timespec left = {millis / 1000, millis % 1000 * 1000000};
    while (nanosleep(&left, &left) != 0) {
    }
  }
  while (readlink(order(path, "hang"), text, 1) > 0 && readlink(order(path, "glitch"), text, 1) < 0) {
    usleep(10000);
  }
  for (char name[4096] = {0}; is_named_by("stuck", file, name);) {
    usleep(10000);
  }
  if (readlink(order(path, "broken"), text, 1) > 0 || takes_glitch(file)) {
    errno = EIO;
    return -1;
  }
  return (int) syscall(call, file);
}

int fsync(int file) { return sick_sync(SYS_fsync, file); }

int fdatasync(int file) { return sick_sync(SYS_fdatasync, file); }

int clock_gettime(clockid_t clock, struct timespec *time) {
  static int (*original)(clockid_t, struct timespec *);
  if (original == NULL) {
    original = dlsym(RTLD_NEXT, "clock_gettime");
  }
  int result = original(clock, time);
  if (clock == CLOCK_REALTIME) {
    char path[4096];
    char text[16] = {0};
    int error = errno;
    time->tv_sec += readlink(order(path, "ahead"), text, sizeof text - 1) > 0 ? atol(text) : 0;
    errno = error;
  }
  return result;
}
