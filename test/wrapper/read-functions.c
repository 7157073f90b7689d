// read-functions PROGRAM list|count
//
// Each line of input describes a variant of the program: `LENGTH PATCHES`, and then `OFFSET BYTES VALUE` for each
// patch. Each line of output has its obstacle or `ok`, the number of functions, and with `list` their addresses and
// names.
#include "functions.h"
#include <assert.h>
#include <sys/mman.h>

static char *variant;

void fail(const char *what) {
  perror(what);
  abort();
}

// The sanitizer knows the bounds of the heap, but not those of a mapping.
void *__wrap_mmap(void *address, size_t length, int protection, int flags, int file, off_t offset) {
  (void)address, (void)protection, (void)flags, (void)file, (void)offset;
  return length > 0 ? variant : MAP_FAILED;
}

static void apply_patch(size_t length) {
  size_t offset, bytes;
  unsigned long value;
  if (scanf("%zu %zu %lu", &offset, &bytes, &value) != 3) fail("patch");
  if (offset + bytes <= length) memcpy(variant + offset, &value, bytes);
}

static void report(const struct program *program, bool lists) {
  assert((program->obstacle != NULL) == (program->count == 0));
  printf("%s\t%zu", program->obstacle ? program->obstacle : "ok", program->count);
  for (size_t at = 0; at < program->count; at++) {
    const struct function *function = &program->functions[at];
    const struct function *found = function_at(program, function->address);
    assert(found == function);
    assert(function->code != BREAKPOINT);
    assert(*function->name && strlen(function->name) <= LONGEST_NAME && !strchr(function->name, '\n'));
    if (lists) printf("\t%lx %s", function->address, function->name);
  }
  putchar('\n');
  fflush(stdout);
}

int main(int count, char **arguments) {
  if (count != 3) fail("usage");
  int original = open(arguments[1], O_RDONLY), sized = memfd_create("variant", 0);
  for (size_t length, patches; scanf("%zu %zu", &length, &patches) == 2;) {
    variant = malloc(length);
    if (!variant || pread(original, variant, length, 0) != (ssize_t)length || ftruncate(sized, length)) fail("read");
    for (size_t done = 0; done < patches; done++) apply_patch(length);
    struct program program = {.name = "subject"};
    read_functions(sized, &program);
    report(&program, !strcmp(arguments[2], "list"));
    free(program.functions);
    free(variant);
  }
  return 0;
}
