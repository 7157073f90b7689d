// ordeal-wrapper DATA[:DATA...] CONTROL keep-ptrace|drop-ptrace PROGRAM [ARGUMENT...]
//
// The wrapper is the container's init process: it forwards signals, reaps orphans and exits with the program's code. It
// must be an ancestor of the store, because Yama lets no other process read the paths in the store's memory.
#include "wrapper.h"
#include <linux/capability.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>

// Stores compare their pid with that in a stale lock file, so it must be the same after every restart.
#define PROGRAM_PID 32

static int control, listener;
static bool has_breakpoints;

void fail(const char *what) {
  fprintf(stderr, "ordeal-wrapper: %s: %s\n", what, strerror(errno));
  _exit(errno == ENOENT ? 127 : 126);
}

void end_container(int code) {
  kill(-1, SIGKILL);
  _exit(code);
}

void start_thread(void *(*run)(void *), void *argument) {
  pthread_t thread;
  if ((errno = pthread_create(&thread, NULL, run, argument))) fail("cannot start a thread");
  pthread_detach(thread);
}

// SIGSTOP cannot be caught, so the harness sends SIGTSTP in its place.
void forward_signal(pid_t program, int received) {
  if (received > 0 && received != SIGCHLD) kill(program, received == SIGTSTP ? SIGSTOP : received);
}

int exit_code_of(int status) {
  return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

void end_with_program(int status) {
  await_journal();
  end_container(exit_code_of(status));
}

static void use_up_low_pids(void) {
  for (pid_t pid = 0; pid < PROGRAM_PID - 1; waitpid(pid, NULL, 0)) {
    if ((pid = fork()) == 0) _exit(0);
    if (pid < 0) fail("fork");
  }
}

static void prepare_child(bool drops_ptrace, const sigset_t *mask) {
  setsid();
  sigprocmask(SIG_SETMASK, mask, NULL);
  if (drops_ptrace) prctl(PR_CAPBSET_DROP, CAP_SYS_PTRACE, 0, 0, 0);
}

// The child waits until it is traced, because its filter makes calls fail without a tracer. Returns if the program must run
// again, without a recording.
static void run_recorded(char **command, bool drops_ptrace, const sigset_t *mask) {
  int go[2];
  if (pipe2(go, O_CLOEXEC)) fail("pipe");
  use_up_low_pids();
  pid_t pid = fork();
  if (pid < 0) fail("fork");
  if (pid > 0) return trace(pid, go[1]);
  prepare_child(drops_ptrace, mask);
  bool is_traced;
  if (read(go[0], &is_traced, 1) != 1 || (is_traced && install_trace_filter())) fail("cannot record");
  execvp(command[0], command);
  fail(command[0]);
}

static _Noreturn void run_restartable(char **command, bool drops_ptrace, const sigset_t *mask) {
  // It may be in a data folder, and so be replaced.
  const char *directory = get_current_dir_name();
  use_up_low_pids();
  for (pid_t pid; (pid = fork()); await_restart(pid, control)) if (pid < 0) fail("fork");
  prepare_child(drops_ptrace, mask);
  if (directory && folder_of(directory) && chdir(directory)) fail(directory);
  execvp(command[0], command);
  fail(command[0]);
}

// The child shares our descriptors until its exec, which is how the listener gets here. It cannot print, because nothing
// answers its writes yet.
static pid_t start_program(char **command, bool drops_ptrace, const sigset_t *mask) {
  volatile struct { int listener, error; } *shared =
    mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (shared == MAP_FAILED) fail("mmap");
  use_up_low_pids();
  pid_t pid = syscall(SYS_clone, CLONE_FILES | CLONE_VFORK | SIGCHLD, 0, 0, 0, 0);
  if (pid < 0) fail("clone");
  if (pid == 0) {
    prepare_child(drops_ptrace, mask);
    if (has_breakpoints) stop_after_exec();
    shared->listener = install_filter();
    if (shared->listener >= 0) execvp(command[0], command);
    shared->error = errno;
    _exit(1);
  }
  listener = shared->listener;
  errno = shared->error;
  if (listener < 0 && errno == EBUSY) fail("another seccomp listener is active; on WSL2, set networkingMode=nat in .wslconfig");
  if (errno) fail(listener < 0 ? "crash points need seccomp notifications (Linux 5.5)" : command[0]);
  return pid;
}

// A killed init closes its files before the kernel kills the other processes. Without a second holder of the listener,
// the store's writes would fail with ENOSYS in between.
static void keep_listener_open(void) {
  if (fork() == 0) for (;;) pause();
}

static void *run_supervisor(void *unused) {
  (void)unused;
  supervise(listener, control);
}

int main(int count, char **arguments) {
  errno = EINVAL;
  if (count < 5) fail("the container has no command");
  // end_container relies on this.
  if (getpid() != WRAPPER_PID) fail("must be the first process of a container");
  set_folders(arguments[1]);
  if ((control = open(arguments[2], O_PATH | O_CLOEXEC)) < 0) fail(arguments[2]);
  open_journal(control);

  sigset_t all, original;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, &original);
  bool drops_ptrace = !strcmp(arguments[3], "drop-ptrace");
  if (starts_recording(control)) run_recorded(arguments + 4, drops_ptrace, &original);
  if (!faccessat(control, "restart", F_OK, 0)) run_restartable(arguments + 4, drops_ptrace, &original);
  has_breakpoints = traces_functions(control);
  pid_t program = start_program(arguments + 4, drops_ptrace, &original);
  keep_listener_open();
  start_thread(run_supervisor, NULL);
  if (has_breakpoints) follow_functions(program);
  for (;;) {
    int status, received = sigwaitinfo(&all, NULL);
    forward_signal(program, received);
    for (pid_t ended; (ended = waitpid(-1, &status, WNOHANG)) > 0;) {
      if (ended == program) end_with_program(status);
    }
  }
}
