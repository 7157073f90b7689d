/** What programs in many languages print when they crash, among the ordinary lines of their logs. */

/** Each takes an error message, the innermost function and a number that varies, and returns the exit code and the report. */
const runtimes = {
  go: (error, at, n) => [
    2,
    `panic: ${error}`,
    '',
    `goroutine ${n} [running]:`,
    `main.(*Store).${at}(0xc000${n}, {0x1, 0x2})`,
    `\t/src/store.go:${n} +0x1d`,
    'main.serve()',
    '\t/src/main.go:31 +0x45',
  ],
  'go-fatal': (_, at, n) => [
    2,
    'fatal error: concurrent map writes',
    '',
    `goroutine ${n} [running]:`,
    `store/kv.${at}.func1()`,
    `\t/src/kv.go:${n} +0x2a`,
    'created by main.main in goroutine 1',
    '\t/src/main.go:9 +0x1f',
  ],
  'go-log': (error, at) => [1, `2026/03/04 10:11:12 ${at}: ${error}`, 'exit status 1'],
  python: (error, at, n) => [
    1,
    'Traceback (most recent call last):',
    '  File "/app/store.py", line 90, in serve',
    `    self.${at}(entry)`,
    `  File "/app/store.py", line ${n}, in ${at}`,
    '    raise ValueError(reason)',
    `ValueError: ${error}`,
  ],
  'python-chained': (error, at, n) => [
    ...runtimes.python(error, at, n),
    '',
    'During handling of the above exception, another exception occurred:',
    '',
    'Traceback (most recent call last):',
    '  File "/app/main.py", line 7, in <module>',
    '    main()',
    'RuntimeError: cannot continue',
  ],
  java: (error, at, n) => [
    1,
    `Exception in thread "main" java.lang.IllegalStateException: ${error}`,
    '\tat java.base/java.util.Optional.orElseThrow(Optional.java:403)',
    `\tat org.store.Log.${at}(Log.java:${n})`,
    '\tat org.store.Server.lambda$run$0(Server.java:40)',
  ],
  'java-caused': (error, at, n) => [
    1,
    '2026-03-04 10:11:12,345 ERROR [main] o.s.Server - Unexpected exception',
    'java.lang.RuntimeException: request failed',
    '\tat org.store.Server.run(Server.java:44)',
    `Caused by: java.io.IOException: ${error}`,
    `\tat org.store.Log.${at}(Log.java:${n})`,
    '\t... 1 more',
  ],
  node: (error, at, n) => [
    1,
    `/app/store.js:${n}`,
    '    throw new Error(reason);',
    '    ^',
    '',
    `Error: ${error}`,
    `    at Store.${at} (/app/store.js:${n}:11)`,
    '    at /app/main.js:20:5',
    '    at Socket.emit (node:events:524:28)',
    '',
    'Node.js v20.19.4',
  ],
  rust: (error, at, n) => [
    101,
    `thread 'main' panicked at src/${at}.rs:${n}:9:`,
    error,
    'note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace',
  ],
  'rust-backtrace': (error, at, n) => [
    101,
    `thread 'tokio-runtime-worker' panicked at src/${at}.rs:${n}:9:`,
    error,
    'stack backtrace:',
    '   0: rust_begin_unwind',
    '   1: core::panicking::panic_fmt',
    `   2: store::log::Log::${at}`,
    `             at ./src/${at}.rs:${n}:9`,
    '   3: store::main::{{closure}}',
    ...Array.from({ length: 20 }, (_, depth) => [
      `  ${depth + 4}: tokio::runtime::task::poll`,
      `             at /cargo/registry/src/tokio-1.40.0/src/runtime/task.rs:${depth + 1}:5`,
    ]).flat(),
  ],
  'rust-result': (error, at) => [1, `Error: cannot ${at}`, '', 'Caused by:', `    ${error}`],
  'c-assert': (_, at, n) => [134, `store: log.c:${n}: ${at}: Assertion \`index <= log->length' failed.`],
  'c-backtrace': (_, at, n) => [
    139,
    'Received signal 11',
    `./store(${at}+0x${n})[0x55d0c1a${n}]`,
    './store(main+0x2b)[0x55d0c1a0f00]',
  ],
  'c++': error => [134, "terminate called after throwing an instance of 'std::runtime_error'", `  what():  ${error}`],
  sanitizer: (_, at, n) => [
    1,
    `==${n}==ERROR: AddressSanitizer: heap-use-after-free on address 0x602000${n}`,
    'READ of size 4 at 0x602000000010 thread T0',
    `    #0 0x4f5a31 in ${at} /src/log.c:${n}:3`,
    '    #1 0x4f5b02 in main /src/main.c:12:5',
    `==${n}==ABORTING`,
  ],
  glog: (error, at, n) => [
    134,
    `F0304 10:11:12.123456 ${n} log.cc:88] Check failed: ok ${error}`,
    '*** Check failure stack trace: ***',
    '    @     0x7f3a1c0d  google::LogMessage::Fail()',
    `    @     0x55d0c1a0  store::Log::${at}()`,
  ],
  dotnet: (error, at, n) => [
    134,
    `Unhandled exception. System.InvalidOperationException: ${error}`,
    `   at Store.Log.${at}(Int32 index) in /src/Log.cs:line ${n}`,
    '   at Store.Program.Main()',
  ],
  ruby: (error, at, n) => [
    1,
    `/app/store.rb:${n}:in \`${at}': ${error} (RuntimeError)`,
    "\tfrom /app/store.rb:80:in `block in serve'",
    "\tfrom /app/store.rb:99:in `<main>'",
  ],
  elixir: (error, at, n) => [
    1,
    `** (RuntimeError) ${error}`,
    `    (store 0.1.0) lib/log.ex:${n}: Store.Log.${at}/2`,
    '    (stdlib 5.2) gen_server.erl:1131: :gen_server.try_handle_call/4',
  ],
  erlang: (error, at, n) => [
    127,
    `escript: exception error: no match of right hand side value {error,"${error}"}`,
    `  in function  store:${at}/2 (store.erl, line ${n})`,
    '  in call from store:loop/1 (store.erl, line 9)',
  ],
  php: (error, at, n) => [
    255,
    `PHP Fatal error:  Uncaught Exception: ${error} in /app/store.php:${n}`,
    'Stack trace:',
    `#0 /app/store.php(70): Store->${at}()`,
    '#1 {main}',
    `  thrown in /app/store.php on line ${n}`,
  ],
  lua: (error, at, n) => [
    1,
    `lua: store.lua:${n}: ${error}`,
    'stack traceback:',
    "\t[C]: in function 'error'",
    `\tstore.lua:${n}: in function '${at}'`,
    '\t[C]: in ?',
  ],
  perl: (error, at, n) => [255, `${error} at /app/${at}.pl line ${n}, <STDIN> line 2.`],
  json: (error, at, n) => [
    1,
    JSON.stringify({ level: 'fatal', ts: 1772619072 + n, caller: `log.go:${n}`, msg: `failed to ${at}`, error }),
  ],
  logfmt: (error, at) => [1, `time=2026-03-04T10:11:12Z level=error msg="cannot ${at}" err=${JSON.stringify(error)}`],
  fatal: (error, _, n) => [1, `2026-03-04 10:11:12.345 UTC [${n}] FATAL:  ${error}`],
  'go-recovered': (error, at, n) => [
    1,
    `panic: ${error}`,
    `goroutine ${n} [running]:`,
    'runtime/debug.Stack()',
    '\t/usr/local/go/src/runtime/debug/stack.go:24 +0x5e',
    'main.serve.func1()',
    '\t/src/main.go:27 +0x3c',
    'panic({0x4a1b20, 0x4e2c30})',
    '\t/usr/local/go/src/runtime/panic.go:770 +0x132',
    ...runtimes.go(error, at, n).slice(4),
  ],
  'rust-joined': (error, at, n) => [
    ...runtimes['rust-backtrace'](error, at, n),
    ...runtimes['rust-backtrace'](`worker failed: JoinError::Panic(Id(${n}), ...)`, 'join', n).slice(1),
  ],
  'rust-poisoned': (error, at, n) => [
    ...runtimes.rust(error, at, n),
    ...runtimes.rust('lock failed: PoisonError { .. }', 'main', n).slice(1),
  ],
  redis: (_, at, n) => [
    139,
    '=== REDIS BUG REPORT START: Cut & paste starting from here ===',
    `${n}:M 04 Mar 2026 10:11:12.345 # === ASSERTION FAILED ===`,
    `${n}:M 04 Mar 2026 10:11:12.345 # ==> aof.c:${n} 'length > 0' is not true`,
    '------ STACK TRACE ------',
    'Backtrace:',
    `redis-server *:6379(${at}+0x${n})[0x55d0c1a${n}]`,
    'redis-server *:6379(aeMain+0x1d)[0x55d0c1a0f00]',
    '=== REDIS BUG REPORT END. Make sure to include from START to END. ===',
  ],
  postgres: (_, at, n) => [
    134,
    `TRAP: failed Assert("length > 0"), File: "xlog.c", Line: 88, PID: ${n}`,
    `postgres: walwriter (${at}+0x${n})[0x55d0c1a${n}]`,
  ],
  hotspot: (_, at, n) => [
    134,
    '# A fatal error has been detected by the Java Runtime Environment:',
    `#  SIGSEGV (0xb) at pc=0x00007f3a${n}, pid=${n}, tid=${n}`,
    '# Problematic frame:',
    `# C  [libstore.so+0x1a2b]  ${at}+0x1b`,
  ],
  plain: error => [3, error],
  silent: () => [1],
  'silent-signal': () => [139],
};

/** What a runtime prints instead if its environment has a variable, which ordeal may begin to set. */
const verbose = {
  rust: ['RUST_BACKTRACE', runtimes['rust-backtrace']],
  'silent-signal': [
    'PYTHONFAULTHANDLER',
    (_, at, n) => [
      139,
      'Fatal Python error: Segmentation fault',
      '',
      `Current thread 0x00007f3a${n} (most recent call first):`,
      `  File "/app/store.py", line ${n} in ${at}`,
    ],
  ],
};

const errors = {
  words: () => 'the log has a gap',
  numbers: n => `index ${n} out of range [0, ${n - 1})`,
  quoted: n => `no such key 'user-${n}'`,
  path: n => `open /data/wal/${n}.log: no such file or directory`,
  address: n => `peer n0 at 127.0.0.1:${n} sent an old term`,
  hash: n => `checksum 0x${n}fe of segment 3f2a${n}-9c1b-4e7a-8d2f-0a1b2c3d4e5f is wrong`,
  structure: n => `unexpected Entry { term: ${n}, kind: Put } after ${n}ms`,
};

const ordinary = {
  nothing: () => [],
  info: n => [`2026-03-04T10:11:12.${n}Z INFO applied ${n} entries`],
  plain: n => [`listening on port ${n}`, 'closing the data files'],
  json: n => [JSON.stringify({ level: 'info', msg: 'compaction finished', errors: 0, took: n })],
  access: n => [`127.0.0.1 - - [04/Mar/2026 10:11:12] "GET /kv/${n} HTTP/1.1" 500 -`],
  warning: n => [`2026-03-04 10:11:12 WARN heartbeat failed after ${n} ms, retrying`],
  error: n => [`2026-03-04 10:11:12 ERROR connection ${n} reset by peer`],
  handled: n => [...runtimes.python('bad request', 'parse', n).slice(1), '2026-03-04 10:11:12 INFO request rejected'],
  several: n => Array.from({ length: 6 }, (_, at) => `2026/03/04 10:11:12 stopped worker ${n + at}`),
  many: n => Array.from({ length: 35 }, (_, at) => `2026-03-04 10:11:12 DEBUG closed session ${n + at}`),
};

/** Every runtime between all pairs of ordinary lines. `again` is the same crash with other values, and `other` another bug. */
export function* crashesOf(random) {
  for (const [runtime, report] of Object.entries(runtimes))
    for (const before of Object.keys(ordinary))
      for (const after of Object.keys(ordinary)) {
        const [error, otherError] = random.shuffle(Object.keys(errors));
        const death = (kind, at) => {
          const n = random.integer(1000, 9999);
          const logOf = print => [
            ...ordinary[before](n),
            ...print(errors[kind](n), at, n).slice(1),
            ...ordinary[after](n),
          ];
          const [variable, longReport] = verbose[runtime] ?? [];
          const [code] = report('', at, n);
          return { code, lines: logOf(report), ...(variable && { variable, verboseLines: logOf(longReport) }) };
        };
        const other = random.pick([death(otherError, 'apply'), death(error, 'compact')]);
        const traits = [runtime, error, `after-${before}`, `then-${after}`];
        yield { traits, first: death(error, 'apply'), again: death(error, 'apply'), other };
      }
}
