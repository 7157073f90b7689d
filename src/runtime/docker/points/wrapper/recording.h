// Recording: the wrapper logs every change to the data folder, with its bytes, so that the harness can rebuild the folder at
// any instant. src/run/crash-states/call-log.ts reads the log.
//
// A seccomp listener never learns how a call ended, so the program is traced instead. One call on the data folder runs at a
// time, and what it changed is read from the files afterwards.
#include "wrapper.h"

enum record_type {
  STARTED, ENDED, SNAPSHOT, SNAPSHOT_END, GAP,
  CREATED, LINKED, REMOVED, RENAMED, WRITTEN, RESIZED, SYNCED, ATTRIBUTES, MAPPED, SYNCED_OUTSIDE, CHANGED_OUTSIDE
};

enum record_flag { DATA_ONLY = 1, EVERY_FILE = 2, WITHOUT_NAME = 4 };

// What a record is about. `path` is absolute.
struct subject { const char *path; struct stat status; };

// A call that the tracer has stopped.
struct stopped {
  pid_t thread;
  int number;
  __u64 arguments[6];
};

enum watch {
  WRITE, RESIZE, FULL_SYNC, DATA_SYNC, SYNC_ALL, MAP, SYNC_MAPPING,
  OPEN, CREATE, LINK, REMOVE, RENAME, CHANGE_ATTRIBUTES, EXTEND_ATTRIBUTES, ASYNCHRONOUS
};

// Where a call has its file: the positions of a descriptor and of a path, each -1 if it has none.
struct place { signed char fd, path; };

struct watched { int number; enum watch watch; struct place file, target; };

// call-log.c
extern const char *data_folder;
bool open_log(int control);
bool is_logging(void);
bool is_log_full(void);
void stamp_log(void);
void log_mark(enum record_type type, int flags, const char *text);
void log_file(enum record_type type, int flags, const struct subject *subject);
void log_name(enum record_type type, const struct subject *subject);
void log_rename(const struct subject *subject, const char *to);
void log_bytes(const struct subject *subject, int fd, off_t offset, off_t length);
void log_gap(const char *what, const char *path);
void close_log(void);

// effects.c
void before_call(const struct stopped *call);
void after_call(const struct stopped *call, const long *result);

// mappings.c
void note_mapping(const struct subject *subject, int fd);
void forget_pages(ino_t inode, off_t offset, off_t length);
void log_mapped_pages(ino_t inode);

// snapshot.c
void log_snapshot(void);

// watched.c
const struct watched *watched_call(int number);
bool is_sync(const struct stopped *call);
bool path_of_call(const struct stopped *call, struct place place, char *path);
bool concerns_log(const struct stopped *call);
