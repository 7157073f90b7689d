// Writes to mapped memory make no system call. So the changed pages of a mapped file are logged when it is synced, and when the
// program ends. In between they count as not written, which a power loss may always make true.
#include "recording.h"

#define PAGE_BYTES 4096

static struct mapping {
  struct mapping *next;
  char *path;
  ino_t inode;
  int fd;
  // Of each page as it was last logged, or 0 if that is not known.
  __u64 *hashes;
  size_t pages;
} *mappings;

static __u64 hash_of(const __u64 *page) {
  __u64 hash = 1;
  for (size_t at = 0; at < PAGE_BYTES / sizeof *page; at++) {
    hash = (hash ^ page[at]) * 0x9e3779b97f4a7c15;
    hash ^= hash >> 32;
  }
  return hash | 1;
}

static struct mapping *mapping_of(ino_t inode) {
  struct mapping *mapping = mappings;
  while (mapping && mapping->inode != inode) mapping = mapping->next;
  return mapping;
}

static void scan(struct mapping *mapping, bool logs_changes) {
  struct subject subject = {.path = mapping->path};
  if (fstat(mapping->fd, &subject.status)) return log_gap("unreadable", mapping->path);
  size_t pages = howmany(subject.status.st_size, PAGE_BYTES);
  if (pages > mapping->pages) {
    if (!(mapping->hashes = realloc(mapping->hashes, pages * sizeof *mapping->hashes))) fail("realloc");
    memset(mapping->hashes + mapping->pages, 0, (pages - mapping->pages) * sizeof *mapping->hashes);
    mapping->pages = pages;
  }
  // Holes were never written.
  for (off_t at = 0; (at = lseek(mapping->fd, at, SEEK_DATA)) >= 0 && (size_t)at / PAGE_BYTES < pages; at += PAGE_BYTES) {
    __u64 page[PAGE_BYTES / sizeof(__u64)] = {0};
    at -= at % PAGE_BYTES;
    if (pread(mapping->fd, page, PAGE_BYTES, at) < 0) return log_gap("unreadable", mapping->path);
    __u64 hash = hash_of(page), *known = &mapping->hashes[at / PAGE_BYTES];
    if (hash == *known) continue;
    if (logs_changes) log_bytes(&subject, mapping->fd, at, PAGE_BYTES);
    // Another thread may have changed the page again before it was logged. Then the next scan logs it in any case.
    bool is_stable = pread(mapping->fd, page, PAGE_BYTES, at) >= 0 && hash_of(page) == hash;
    *known = is_stable ? hash : 0;
  }
}

void note_mapping(const struct subject *subject, int fd) {
  if (mapping_of(subject->status.st_ino)) return;
  struct mapping *mapping = malloc(sizeof *mapping);
  if (!mapping) fail("malloc");
  *mapping = (struct mapping){mappings, strdup(subject->path), subject->status.st_ino, fcntl(fd, F_DUPFD_CLOEXEC, 0), NULL, 0};
  mappings = mapping;
  log_file(MAPPED, 0, subject);
  scan(mapping, false);
}

// For a part that a system call has changed.
void forget_pages(ino_t inode, off_t offset, off_t length) {
  struct mapping *mapping = mapping_of(inode);
  if (!mapping) return;
  size_t end = MIN(mapping->pages, (size_t)howmany(offset + length, PAGE_BYTES));
  for (size_t page = offset / PAGE_BYTES; page < end; page++) mapping->hashes[page] = 0;
}

// Inode 0 stands for all files.
void log_mapped_pages(ino_t inode) {
  for (struct mapping *mapping = mappings; mapping; mapping = mapping->next) {
    if (inode == 0 || mapping->inode == inode) scan(mapping, true);
  }
}
