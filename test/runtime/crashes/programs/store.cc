// Crashes in the way that its first argument names. The second is a key.
#include <cassert>
#include <csignal>
#include <execinfo.h>
#include <stdexcept>
#include <string>

static void print_trace(int number) {
  void *frames[20];
  backtrace_symbols_fd(frames, backtrace(frames, 20), 2);
  signal(number, SIG_DFL);
}

extern "C" void compact(volatile int *page) { *page = 1; }

void apply(const std::string &how, const std::string &key) {
  volatile int *page = nullptr;
  assert(how != "assert");
  if (how == "throw") throw std::runtime_error("key '" + key + "' has length " + std::to_string(key.size()));
  if (how == "trace" || how == "other") signal(SIGSEGV, print_trace);
  if (how == "other") compact(page);
  if (how == "freed") delete (page = new int);
  *page = 1;
}

int main(int, char **arguments) { apply(arguments[1], arguments[2]); }
