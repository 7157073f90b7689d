// Traces a program that is being recorded, and lets its calls on the data folder run one after the other.
//
// The harness orders a recording with the file `record`, and steers it with two signals; see ../recorder.ts.
#include "recording.h"
#include <sys/ptrace.h>
#include <sys/wait.h>

// Closes the log with a snapshot. The program runs on.
#define SIGNAL_FINISH 63
// As SIGKILL, but between two calls, so that the log misses none.
#define SIGNAL_KILL 64

// A call that takes longer may be waiting for one that we hold back.
#define LONGEST_CALL_NS 5000000000L
// Under load there is always another stop to handle.
#define STOPS_PER_SIGNAL 64

struct waiting { struct waiting *next; struct stopped call; };

// In order of arrival.
static struct waiting *queue;
// Its thread is 0 while no call runs.
static struct stopped running;
static long running_since_ns;
static bool is_finishing;
// The exit code, once the container is to end.
static int ending = -1;

static long now_ns(void) {
  return clock_ns(CLOCK_MONOTONIC);
}

// Opens the log if a recording was ordered and is not finished.
bool starts_recording(int control) {
  if (faccessat(control, "record", F_OK, 0) || !faccessat(control, "calls", F_OK, 0)) return false;
  if (open_log(control)) log_snapshot();
  stamp_log();
  log_mark(STARTED, 0, "");
  return true;
}

static void enter_call(pid_t thread) {
  struct __ptrace_syscall_info info;
  struct stopped call = {.thread = thread};
  bool is_known = is_logging() && ptrace(PTRACE_GET_SYSCALL_INFO, thread, sizeof info, &info) > 0;
  if (is_known) {
    call.number = info.seccomp.nr;
    memcpy(call.arguments, info.seccomp.args, sizeof call.arguments);
  }
  if (!is_known || !concerns_log(&call)) return (void)ptrace(PTRACE_CONT, thread, 0, 0);
  struct waiting **last = &queue;
  while (*last) last = &(*last)->next;
  if (!(*last = malloc(sizeof **last))) fail("malloc");
  **last = (struct waiting){NULL, call};
}

// Returns whether the thread must stay stopped.
static bool leave_call(pid_t thread) {
  if (thread != running.thread) return false;
  struct __ptrace_syscall_info info;
  bool is_known = ptrace(PTRACE_GET_SYSCALL_INFO, thread, sizeof info, &info) > 0 && info.op == PTRACE_SYSCALL_INFO_EXIT;
  bool stays = after_call(&running, is_known ? &(long){info.exit.rval} : NULL);
  running.thread = 0;
  return stays;
}

static void forget_thread(pid_t thread) {
  leave_call(thread);
  for (struct waiting **link = &queue, *waiting; (waiting = *link); link = &waiting->next) {
    if (waiting->call.thread != thread) continue;
    *link = waiting->next;
    return free(waiting);
  }
}

static void handle_stop(pid_t thread, int status) {
  int event = status >> 16, signal = WSTOPSIG(status);
  bool is_call_end = signal == (SIGTRAP | 0x80);
  if (event == PTRACE_EVENT_SECCOMP) return enter_call(thread);
  // The whole process was stopped, and stays so until SIGCONT.
  if (event == PTRACE_EVENT_STOP && signal != SIGTRAP) return (void)ptrace(PTRACE_LISTEN, thread, 0, 0);
  if (is_call_end && leave_call(thread)) return;
  ptrace(PTRACE_CONT, thread, 0, event || is_call_end ? 0 : signal);
}

static void start_next_call(void) {
  for (struct waiting *waiting; !running.thread && (waiting = queue);) {
    queue = waiting->next;
    if (is_logging()) {
      running = waiting->call;
      scan_mappings(false);
      before_call(&running);
      running_since_ns = now_ns();
    }
    ptrace(running.thread ? PTRACE_SYSCALL : PTRACE_CONT, waiting->call.thread, 0, 0);
    free(waiting);
  }
}

// Returns if the program has failed before it was first ready, perhaps for lack of asynchronous I/O.
static void end_program(void) {
  kill(-1, SIGKILL);
  // Threads change mapped memory until they are gone.
  while (waitpid(-1, NULL, __WALL) > 0) continue;
  if (has_declined && is_ordered("first-start")) return log_gap("asynchronous", "");
  finish_syncs(LONG_MAX);
  scan_mappings(true);
  log_mark(ENDED, 0, "");
  end_container(ending);
}

// Does what must happen between two calls.
static void advance(void) {
  if (running.thread && now_ns() - running_since_ns > LONGEST_CALL_NS) {
    log_gap("blocked", "");
    leave_call(running.thread);
  }
  if (running.thread) return;
  if (ending >= 0) return;
  finish_syncs(now_ns());
  if (now_ns() >= next_scan_ns()) scan_mappings(false);
  if (is_logging() && (is_finishing || is_log_full())) {
    log_snapshot();
    close_log();
  }
  start_next_call();
}

static long idle_ns(void) {
  long due_ns = running.thread ? LONG_MAX : MIN(next_return_ns(), next_scan_ns()), left_ns = due_ns - now_ns();
  return MAX(0, MIN(left_ns, LONGEST_CALL_NS));
}

static void receive_signal(pid_t program, long within_ns) {
  sigset_t all;
  sigfillset(&all);
  int received = sigtimedwait(&all, NULL, &(struct timespec){within_ns / 1000000000L, within_ns % 1000000000L});
  if (received == SIGNAL_FINISH) is_finishing = true;
  else if (received == SIGNAL_KILL) ending = 128 + SIGKILL, has_declined = false;
  else forward_signal(program, received);
}

// The program waits for a byte from `go`, which says whether it is traced.
void trace(pid_t program, int go) {
  long options = PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD;
  bool is_traced = !ptrace(PTRACE_SEIZE, program, 0, options);
  if (!is_traced) log_gap("untraced", "");
  if (write(go, &is_traced, 1) != 1) fail("cannot start the program");
  for (unsigned long stops = 1; ending < 0 || running.thread; stops++) {
    int status;
    pid_t thread = waitpid(-1, &status, WNOHANG | __WALL);
    if (thread <= 0) receive_signal(program, idle_ns());
    else if (WIFSTOPPED(status)) handle_stop(thread, status);
    else forget_thread(thread);
    if (thread == program && !WIFSTOPPED(status)) ending = exit_code_of(status);
    // SIGCHLD would always come first, so it is taken before any other signal is looked for.
    for (int turn = 0; turn < 2 && stops % STOPS_PER_SIGNAL == 0; turn++) receive_signal(program, 0);
    advance();
  }
  end_program();
}
