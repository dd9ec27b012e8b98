/*
 * Runs a program whose syncs can be delayed or failed. It uses seccomp, since Go's programs call the kernel without the
 * C library. Usage: syncs ORDERS PROGRAM ARGUMENT...
 * The file ORDERS has 64-bit numbers: the milliseconds of a sync, and the number of syncs that fail. The program keeps
 * this process's id, and a child answers for the kernel.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { DELAY, FAILURES };
static volatile int64_t *orders;
static int listener;

static void *answer(void *id) {
  struct seccomp_notif_resp response = {.id = (uintptr_t) id};
  for (int64_t millis = 0; millis < orders[DELAY]; millis += 10) {
    usleep(10000);
  }
  if (orders[FAILURES] > 0) {
    orders[FAILURES]--;
    response.error = -EIO;
  } else {
    response.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
  }
  ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
  return NULL;
}

static void serve(void) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  for (;;) {
    struct seccomp_notif call;
    memset(&call, 0, sizeof call);
    pthread_t thread;
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) {
      continue;
    }
    if (orders[DELAY] == 0) {
      answer((void *) (uintptr_t) call.id);
    } else if (pthread_create(&thread, NULL, answer, (void *) (uintptr_t) call.id) == 0) {
      pthread_detach(thread);
    }
  }
}

int main(int count, char **words) {
  struct sock_filter steps[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
  };
  struct sock_fprog filter = {sizeof steps / sizeof *steps, steps};
  if (count < 3) {
    fputs("Usage: syncs ORDERS PROGRAM ARGUMENT...\n", stderr);
    return 2;
  }
  orders = mmap(NULL, 2 * sizeof *orders, PROT_READ | PROT_WRITE, MAP_SHARED, open(words[1], O_RDWR | O_CLOEXEC), 0);
  // Without the second flag, Go's signals would interrupt a delayed sync, which would then begin anew.
  listener = (int) syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                           SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, &filter);
  if (orders == MAP_FAILED || listener < 0) {
    perror("syncs");
    return 1;
  }
  if (fork() == 0) {
    serve();
  }
  execvp(words[2], words + 2);
  perror(words[2]);
  return 1;
}
