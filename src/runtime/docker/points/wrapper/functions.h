// Function coverage and holds. The wrapper traces its program with ptrace, and puts a breakpoint on each function.
//
// The other side is ../functions.ts. It gives orders through the link `function-orders`, and reads `function-log`.
#include "wrapper.h"

#define BREAKPOINT 0xcc
#define LONGEST_NAME 1000

struct function {
  // As in the file. A process adds its `shift`.
  unsigned long address;
  const char *name;
  // The byte that a breakpoint replaces.
  unsigned char code;
  // Whether its next call is reported, and whether that call is held.
  bool is_watched, is_armed;
};

struct program {
  struct program *next;
  char key[40], name[NAME_MAX + 1];
  // Why it has no functions, or NULL.
  const char *obstacle;
  unsigned long entry;
  // Sorted by address.
  struct function *functions;
  size_t count;
  bool is_announced;
};

struct process {
  struct process *next;
  pid_t pid;
  // Open on the address space, so it reaches no other program after an exec or the reuse of a pid.
  int memory;
  // Whether the kernel has refused to show its memory. It may have inherited breakpoints all the same.
  bool is_closed;
  struct program *program;
  unsigned long shift;
};

#define EACH_FUNCTION(function, program) \
  for (struct function *function = (program)->functions; function < (program)->functions + (program)->count; function++)

// symbols.c
void read_functions(int file, struct program *program);
struct function *function_at(const struct program *program, unsigned long address);

// breakpoints.c
extern int function_log;
extern struct program *programs;
struct process *process_of(pid_t pid);
void forget_process(pid_t pid);
void enter_program(pid_t pid);
bool write_code(const struct process *process, const struct function *function, unsigned char code);
bool update_breakpoint(const struct process *process, const struct function *function);
void note_call(const struct program *program, struct function *function);
void watch_again(int control);
void set_armed(const struct program *program, struct function *function, bool is_armed);

// selection.c
void select_functions(int control, int hold_ms);
void select_in(struct program *program);
void select_none(void);
void arm_next(void);
