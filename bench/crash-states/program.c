// program DATA LOG (STEP FILE OTHER OFFSET LENGTH)...
//
// Makes file calls under the wrapper, and then ends its recording. A step that is not possible does nothing. The steps
// `writeback` and `commit` stand for what the kernel may do at any time, and are not recorded.
#define _GNU_SOURCE
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#define FILES 3
#define PAGE 4096
#define MOST_BYTES (16 * PAGE)
#define SIGNAL_FINISH 63

static const char *const names[] = {"a", "b", "c", "d", "e"};
// They stay open and mapped, whatever happens to their names.
static int files[FILES], folder;
static char *mappings[FILES];

struct step {
  const char *name;
  int file, other;
  long offset, length;
  char byte;
};

static bool is(const struct step *step, const char *name) { return !strcmp(step->name, name); }

static char *mapping_of(int file) {
  if (!mappings[file])
    mappings[file] = mmap(NULL, MOST_BYTES, file ? PROT_READ | PROT_WRITE : PROT_READ, MAP_SHARED, files[file], 0);
  return mappings[file];
}

// The first file is mapped read-only. The wrapper stops following a deleted file, on which no store can rely.
static long store(const struct step *step) {
  struct stat status;
  if (fstat(files[step->file], &status) || step->offset >= status.st_size || !status.st_nlink) return 0;
  if (!step->file) mprotect(mapping_of(0), MOST_BYTES, PROT_READ | PROT_WRITE);
  return mapping_of(step->file)[step->offset] = step->byte;
}

static int sync_path(const char *path, int flags, int (*call)(int)) {
  int fd = open(path, flags, 0600);
  call(fd);
  return close(fd);
}

static long save(const struct step *step) {
  int fd = files[step->file];
  if (is(step, "fsync")) return fsync(fd);
  if (is(step, "fdatasync")) return fdatasync(fd);
  if (is(step, "msync")) return msync(mapping_of(step->file) + step->offset / PAGE * PAGE, step->length, MS_SYNC);
  if (is(step, "sync-folder")) return fsync(folder);
  if (is(step, "syncfs")) return sync_path(step->other ? "/proc" : ".", O_RDONLY, syncfs);
  abort();
}

static long change(const struct step *step) {
  static char bytes[MOST_BYTES];
  int fd = files[step->file];
  struct iovec part = {memset(bytes, step->byte, step->length), step->length};
  if (is(step, "write")) return pwritev(fd, &part, 1, step->offset);
  if (is(step, "write-dsync")) return pwritev2(fd, &part, 1, step->offset, RWF_DSYNC);
  if (is(step, "store")) return store(step);
  if (is(step, "truncate")) return ftruncate(fd, step->offset);
  if (is(step, "punch")) return fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, step->offset, step->length);
  if (is(step, "rename")) return rename(names[step->file], names[step->other]);
  if (is(step, "link")) return link(names[step->file], names[step->other]);
  if (is(step, "move")) return link(names[step->file], names[step->other]) || unlink(names[step->file]);
  if (is(step, "unlink")) return unlink(names[step->other]);
  if (is(step, "writeback")) return sync_file_range(fd, step->offset, step->length, SYNC_FILE_RANGE_WRITE_AND_WAIT);
  if (is(step, "commit")) return sync_path("..", O_RDONLY, fsync);
  if (!is(step, "open")) abort();
  if (mappings[step->file]) munmap(mappings[step->file], MOST_BYTES);
  mappings[step->file] = NULL;
  return files[step->file] = open(names[step->other], O_RDWR | O_CREAT, 0600);
}

static void *sync_in_thread(void *fd) {
  fdatasync((long)fd);
  return NULL;
}

// Mapped memory is sampled. Before a page changes again, the wrapper gets time to see it, and a call to wake it.
static void await_scan(void) {
  usleep(20000);
  fchmod(folder, 0755);
}

int main(int count, char **words) {
  if (chdir(words[1])) return 1;
  folder = open(".", O_RDONLY);
  for (int file = 0; file < FILES; file++) files[file] = open(names[file], O_RDWR | O_CREAT, 0600);
  pthread_t threads[count];
  int started = 0;
  bool has_stored = false;
  for (char **at = words + 3; at + 5 <= words + count; at += 5) {
    struct step step = {at[0], atoi(at[1]), atoi(at[2]), atol(at[3]), atol(at[4]), 1 + (at - words) / 5};
    if (is(&step, "thread")) {
      pthread_create(&threads[started++], NULL, sync_in_thread, (void *)(long)files[step.file]);
      usleep(200);
    } else if (strstr(step.name, "sync") && !is(&step, "write-dsync")) {
      save(&step);
    } else {
      if (has_stored) await_scan();
      change(&step);
      has_stored = is(&step, "store");
    }
  }
  while (started > 0) pthread_join(threads[--started], NULL);
  kill(getppid(), SIGNAL_FINISH);
  while (access(words[2], F_OK)) usleep(1000);
  return 0;
}
