// A sync saves its own range of its own file, as it was at entry, from its return on.
//
// In memory it takes no time, so its thread is kept from returning for a moment, and it is logged only then. Meanwhile
// other threads write what it does not save, and clients hear of writes that were acknowledged too early.
#include "recording.h"
#include <sys/ptrace.h>

#define SYNC_NS 2000000L
#define MOST_SYNCS 4096

// In order of entry. One call has several if it covers several mappings or folders.
static struct sync {
  pid_t thread;
  char path[PATH_MAX];
  struct stat status;
  struct range range;
  int flags;
  long entry_ns, return_ns;
} syncs[MOST_SYNCS];
// They form a ring. Those from `delayed` on belong to the call that runs.
static size_t first, delayed, next;

void begin_sync(pid_t thread, const struct subject *subject, struct range range, int flags) {
  log_mapped_pages(flags & EVERY_FILE ? NULL : subject, range);
  if (next - first == MOST_SYNCS) return log_gap("sync", "");
  struct sync *sync = &syncs[next++ % MOST_SYNCS];
  *sync = (struct sync){thread, "", subject->status, range, flags, stamp_log(), 0};
  snprintf(sync->path, sizeof sync->path, "%s", subject->path);
}

// sync(2) covers every folder, and syncfs(2) those on the file system of its descriptor.
bool begin_folder_syncs(const struct stopped *call) {
  char link[64];
  struct stat named = {0};
  sprintf(link, "/proc/%d/fd/%d", call->thread, (int)call->arguments[0]);
  if (call->number == SYS_syncfs && stat(link, &named)) return false;
  for (const struct folder *folder = folders; folder < folders + folder_count; folder++) {
    struct subject subject = {.path = folder->path};
    if (stat(folder->path, &subject.status)) return false;
    if (call->number == SYS_syncfs && named.st_dev != subject.status.st_dev) continue;
    begin_sync(call->thread, &subject, WHOLE_FILE, EVERY_FILE);
  }
  return true;
}

// Linux ignores an msync of a file that was opened only for reading.
static bool is_read_only(pid_t thread, __u64 from, __u64 to) {
  char link[96];
  struct stat status;
  sprintf(link, "/proc/%d/map_files/%llx-%llx", thread, from, to);
  return !lstat(link, &status) && !(status.st_mode & S_IWUSR);
}

// The inode identifies the file. The path may have been deleted, and tells only the folder.
bool begin_mapping_syncs(const struct stopped *call) {
  char line[PATH_MAX + 128];
  sprintf(line, "/proc/%d/maps", call->thread);
  FILE *maps = fopen(line, "r");
  if (!maps) return false;
  __u64 start = call->arguments[0], end = start + roundup(call->arguments[1], getpagesize());
  for (__u64 from = 0, to, offset, inode; from < end && fgets(line, sizeof line, maps);) {
    char access[5];
    int path_at = 0;
    line[strcspn(line, "\n")] = 0;
    if (sscanf(line, "%llx-%llx %4s %llx %*s %llu %n", &from, &to, access, &offset, &inode, &path_at) != 5) continue;
    if (MAX(from, start) >= MIN(to, end) || access[3] != 's' || is_read_only(call->thread, from, to)) continue;
    struct subject subject = {line + path_at, {.st_ino = inode, .st_mode = S_IFREG, .st_nlink = 1}};
    struct range range = {offset + MAX(from, start) - from, MIN(to, end) - MAX(from, start)};
    if (folder_of(subject.path)) begin_sync(call->thread, &subject, range, DATA_ONLY | RANGED);
    else note_outside_sync(subject.path);
  }
  fclose(maps);
  return true;
}

// Call when the kernel has done its part. Returns whether the thread must wait for `finish_syncs`.
bool delay_syncs(bool has_succeeded) {
  if (!has_succeeded) next = delayed;
  bool waits = delayed < next;
  long return_ns = clock_ns(CLOCK_MONOTONIC) + SYNC_NS;
  while (delayed < next) syncs[delayed++ % MOST_SYNCS].return_ns = return_ns;
  return waits;
}

long next_return_ns(void) { return first < delayed ? syncs[first % MOST_SYNCS].return_ns : LONG_MAX; }

void finish_syncs(long until_ns) {
  while (first < delayed && next_return_ns() <= until_ns) {
    const struct sync *sync = &syncs[first++ % MOST_SYNCS];
    scan_mappings(false);
    log_sync(&(struct subject){sync->path, sync->status}, sync->range, sync->flags, sync->entry_ns);
    if (first == delayed || syncs[first % MOST_SYNCS].thread != sync->thread) ptrace(PTRACE_CONT, sync->thread, 0, 0);
  }
  // The rest of the ring takes no memory until it is used.
  if (first == next) first = delayed = next = 0;
}
