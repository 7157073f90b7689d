// A thread can have only one tracer, so holds, recordings and clocks are followers of one loop.
#pragma once
#include "wrapper.h"
#include <sys/ptrace.h>
#include <sys/wait.h>

// A thread that was resumed with PTRACE_SYSCALL reports this signal when its call ends.
#define CALL_STOP (SIGTRAP | 0x80)

// The last two functions are optional.
struct follower {
  // Returns whether it takes the stop. It must then resume the thread, now or later. Otherwise the next follower is
  // asked.
  bool (*on_stop)(pid_t thread, int status);
  void (*on_end)(pid_t thread);
  // Does what is due, and returns the nanoseconds after which it must be called again.
  long (*advance)(void);
  // Returns whether a signal to the wrapper was meant for this follower, and not for the program.
  bool (*on_signal)(int received);
  // Returns whether the loop must go on although it is ending.
  bool (*is_busy)(void);
};

bool seize(pid_t program);
void add_follower(const struct follower *follower);
int follow(pid_t program);
void end_following(int code);
bool is_ending(void);
