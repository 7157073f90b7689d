// file-calls patterns    prints the pattern of each path below /data. Paths in the input end with a null byte.
// file-calls FILE        makes the calls of the input on that file, each as `CALL OFFSET TEXT`, as a store under the
//                        wrapper would. After each `fail`, a failed sync, it prints the lost bytes and the file in hex.
#include "wrapper.h"
#include <sys/uio.h>

void fail(const char *what) {
  perror(what);
  abort();
}

static void print_patterns(void) {
  char *path = NULL;
  strcpy(folders[folder_count++].path, "/data");
  for (size_t room = 0; getdelim(&path, &room, 0, stdin) > 0;) {
    char pattern[NAME_BYTES] = "(outside)";
    const char *inside = data_name(path);
    if (inside) pattern_of_path(inside, false, pattern);
    puts(pattern);
  }
  free(path);
}

static void make_call(int number, int fd, const void *bytes, size_t count, long offset) {
  struct seccomp_notif request = {.pid = getpid(), .data = {.nr = number, .args = {fd, (__u64)bytes, count, offset}}};
  track_unsynced(&request, &(struct call){.name = number == SYS_fsync ? "sync" : "write", .fd = fd});
  if (number != SYS_fsync && syscall(number, fd, bytes, count, offset) < 0) fail("write");
}

static void fail_sync(int fd) {
  struct seccomp_notif request = {.pid = getpid(), .data.nr = SYS_fsync};
  printf("%ld ", discard_unsynced(&request, &(struct call){.name = "sync", .fd = fd}));
  unsigned char byte;
  for (off_t at = 0; pread(fd, &byte, 1, at) == 1; at++) printf("%02x", byte);
  putchar('\n');
}

static void make_calls(const char *path) {
  int fd = open(path, O_RDWR | O_CREAT | O_TRUNC, 0600), appending = open(path, O_WRONLY | O_APPEND);
  char call[16], text[64];
  for (long offset; scanf("%15s %ld %63s", call, &offset, text) == 3;) {
    size_t length = strlen(text);
    const struct iovec parts[] = {{text, 1}, {text + 1, length - 1}};
    lseek(fd, strcmp(call, "pwrite") ? offset : 0, SEEK_SET);
    if (!strcmp(call, "write")) make_call(SYS_write, fd, text, length, 0);
    if (!strcmp(call, "writev")) make_call(SYS_writev, fd, parts, COUNT(parts), 0);
    if (!strcmp(call, "pwrite")) make_call(SYS_pwrite64, fd, text, length, offset);
    if (!strcmp(call, "append")) make_call(SYS_write, appending, text, length, 0);
    if (!strcmp(call, "sync")) make_call(SYS_fsync, fd, NULL, 0, 0);
    if (!strcmp(call, "fail")) fail_sync(fd);
  }
  close(appending);
  close(fd);
}

int main(int count, char **arguments) {
  if (count != 2) fail("usage");
  if (!strcmp(arguments[1], "patterns")) print_patterns();
  else make_calls(arguments[1]);
  return 0;
}
