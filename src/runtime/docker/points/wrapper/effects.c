// Logs what a call did to the data folder, by looking at the files before and after it. That needs no knowledge of the call's
// buffers, and also works when its thread is killed in the middle of it.
#include "recording.h"
#include <sys/uio.h>

// So much is read back after a write whose thread died before it learned the result.
#define UNKNOWN_WRITE_BYTES (16 << 20)

// The call that runs now.
static struct {
  char path[PATH_MAX], target[PATH_MAX];
  bool is_found, existed, syncs;
  struct stat status;
  // Our own descriptor for its file, or -1.
  int own;
  off_t offset;
} now;

static off_t offset_of_write(const struct stopped *call, long flags, long position) {
  const __u64 *arguments = call->arguments;
  if (flags & O_APPEND || (call->number == SYS_pwritev2 && arguments[5] & RWF_APPEND)) return now.status.st_size;
  off_t given = -1;
  if (call->number == SYS_pwrite64 || call->number == SYS_pwritev || call->number == SYS_pwritev2) given = arguments[3];
  if ((call->number == SYS_copy_file_range || call->number == SYS_splice) && arguments[3]) {
    read_memory(call->thread, arguments[3], &given, sizeof given);
  }
  return given < 0 ? position : given;
}

static void before_write(const struct stopped *call, int fd) {
  char info[64];
  sprintf(info, "/proc/%d/fdinfo/%d", call->thread, fd);
  long flags = field_of(info, "flags:");
  now.offset = offset_of_write(call, flags, field_of(info, "pos:"));
  now.syncs = flags & O_DSYNC || (call->number == SYS_pwritev2 && call->arguments[5] & (RWF_DSYNC | RWF_SYNC));
  // Its thread has just been killed, so the call never runs.
  if (flags < 0 || now.offset < 0) now.is_found = false;
}

void before_call(const struct stopped *call) {
  const struct watched *kind = watched_call(call->number);
  now.own = -1;
  now.is_found = path_of_call(call, kind->file, now.path);
  if (!now.is_found) return;
  if (kind->watch == RENAME && !path_of_call(call, kind->target, now.target)) now.is_found = false;
  if (kind->file.fd < 0 || kind->file.path >= 0) {
    now.existed = !lstat(now.path, &now.status);
    return;
  }
  char link[64];
  int fd = call->arguments[kind->file.fd];
  sprintf(link, "/proc/%d/fd/%d", call->thread, fd);
  now.own = open(link, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  if (now.own < 0 && errno == EACCES) log_gap("unreadable", now.path);
  now.is_found = now.existed = now.own >= 0 && !fstat(now.own, &now.status);
  if (now.is_found && kind->watch == WRITE) before_write(call, fd);
}

static void log_sync(const struct subject *subject, int flags) {
  log_mapped_pages(subject->status.st_ino);
  log_file(SYNCED, flags, subject);
}

static void after_write(const struct subject *subject, const long *result) {
  off_t length = result ? *result : UNKNOWN_WRITE_BYTES;
  log_bytes(subject, now.own, now.offset, length);
  forget_pages(subject->status.st_ino, now.offset, length);
  // Such a write saves only its own bytes. Taking it for more leaves out states, but invents none.
  if (now.syncs) log_sync(subject, 0);
}

static void after_resize(const struct stopped *call, const struct subject *subject) {
  off_t size = subject->status.st_size;
  if (size != now.status.st_size) {
    log_file(RESIZED, 0, subject);
    forget_pages(subject->status.st_ino, MIN(size, now.status.st_size), MAX(size, now.status.st_size));
  }
  int mode = call->number == SYS_fallocate ? call->arguments[1] & ~FALLOC_FL_KEEP_SIZE : 0;
  if (mode == 0) return;
  if (mode & ~(FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) return log_gap("fallocate", now.path);
  log_bytes(subject, now.own, call->arguments[2], call->arguments[3]);
  forget_pages(subject->status.st_ino, call->arguments[2], call->arguments[3]);
}

static void after_rename(bool still_exists, const struct subject *at_old_path) {
  struct subject moved = {now.path, now.status};
  if (still_exists && at_old_path->status.st_ino == now.status.st_ino) return;
  if (still_exists || !relative_to(data_folder, now.target)) log_gap("rename", now.path);
  else log_rename(&moved, now.target);
}

static void log_effect(const struct stopped *call, const long *result) {
  enum watch watch = watched_call(call->number)->watch;
  if (watch == ASYNCHRONOUS) return log_gap("asynchronous", "");
  if (watch == SYNC_ALL) {
    log_mapped_pages(0);
    return log_mark(SYNCED, EVERY_FILE, "");
  }
  if (!now.is_found) return;
  struct subject subject = {.path = now.path};
  bool exists = !(now.own >= 0 ? fstat(now.own, &subject.status) : lstat(now.path, &subject.status));
  if (!now.existed) {
    if (exists) log_name(watch == LINK ? LINKED : CREATED, &subject);
  } else if (watch == RENAME) after_rename(exists, &subject);
  else if (!exists) log_name(REMOVED, &(struct subject){now.path, now.status});
  else if (watch == WRITE) after_write(&subject, result);
  else if ((watch == RESIZE || watch == OPEN) && S_ISREG(subject.status.st_mode)) after_resize(call, &subject);
  else if (is_sync(call)) log_sync(&subject, watch == FULL_SYNC ? 0 : DATA_ONLY);
  else if (watch == MAP) note_mapping(&subject, now.own);
  else if (watch == CHANGE_ATTRIBUTES) log_file(ATTRIBUTES, 0, &subject);
  else if (watch == EXTEND_ATTRIBUTES) log_gap("attributes", now.path);
}

// `result` is NULL if the thread has died.
void after_call(const struct stopped *call, const long *result) {
  if (!result || *result >= 0) log_effect(call, result);
  if (now.own >= 0) close(now.own);
}
