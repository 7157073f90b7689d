# shellcheck shell=bash disable=SC2154
# How .ci/run executes, times and counts its steps. Needs $scratch.

passed=0
failed=0
times=
# usage: unused_cores [IDLE STOLEN]; prints the core seconds since an earlier call that were idle, and that other virtual machines took.
unused_cores() {
  awk -v idle="${1:-0}" -v stolen="${2:-0}" '/^cpu / { printf "%d %d\n", ($5 + $6) / 100 - idle, $9 / 100 - stolen }' /proc/stat
}

# usage: step NAME COMMAND...
step() {
  local name=$1 begin=$SECONDS status=0 output copier idle stolen took
  shift
  read -r idle stolen < <(unused_cores)
  echo "== $name"
  exec {output}> >(env -u ORDEAL_CI_RUN tee "$scratch/output")
  copier=$!
  "$@" >&"$output" 2>&1 {output}>&- || status=$?
  exec {output}>&-
  # The last lines may still be in the pipe. A process that the step has left running keeps it open, hence the limit.
  timeout 5 tail --pid="$copier" -s 0.05 -f /dev/null
  if [ $status = 0 ]; then
    passed=$((passed + 1))
  else
    failed=$((failed + 1))
    echo "== FAILED: $name ($*, exit code $status)" | tee -a "$scratch/failures"
    # A step may go on after a failure, so its end is not enough: each reason is kept too, with the lines after it.
    awk -v total="$(wc -l <"$scratch/output")" '
      /FAILED: |Unhandled (Error|Rejection)/ && ++reasons <= 10 { last = NR + 65 }
      NR <= last || NR > total - 30 { if (NR > shown + 1) print "..."; print; shown = NR }
    ' "$scratch/output" >>"$scratch/failures"
  fi
  # Only a step that leaves cores idle gets shorter by overlapping.
  read -r idle stolen < <(unused_cores "$idle" "$stolen")
  printf -v took '%5d s  %5d idle and %5d stolen core s  %s' $((SECONDS - begin)) "$idle" "$stolen" "$name"
  # A run that is killed for its time never gets to the summary.
  echo "== took $took"
  times+=$took$'\n'
}

# usage: in_background FUNCTION...; runs them one after the other. A later step calls `finished` for each of them.
declare -A queues
in_background() {
  local job
  # In a process group of its own, so that clean_up can stop all of it.
  set -m
  (for job; do
    begin=$SECONDS
    "$job" >"$scratch/$job.log" 2>&1
    status=$?
    printf '%5d s  %s\n' $((SECONDS - begin)) "$job" >>"$scratch/background-times"
    echo $status >"$scratch/$job.status"
  done) </dev/null &
  for job; do queues[$job]=$!; done
  set +m
}

# usage: finished FUNCTION; waits for it, prints its output, and returns its exit code. The rest of its queue goes on.
finished() {
  local status
  while [ ! -s "$scratch/$1.status" ] && kill -0 "${queues[$1]}" 2>/dev/null; do sleep 0.2; done
  unset "queues[$1]"
  cat "$scratch/$1.log"
  read -r status <"$scratch/$1.status" || { echo "FAILED: the queue of $1 was killed before that had finished"; return 1; }
  return "$status"
}

# usage: counted REPORT COMMAND...; every test in the report counts by itself.
counted() {
  "${@:2}"
  local status=$?
  read -r test_passed test_failed < <(node .ci/test-results.mjs "$1" "$scratch" || echo 0 1)
  rm -f "$1"
  passed=$((passed + test_passed))
  failed=$((failed + test_failed))
  return $status
}

# usage: on_spare_core COMMAND...; runs it on one thread at low priority, so that whole runs beside it do not count as starved.
on_spare_core() (
  renice -n 10 -p "$BASHPID" >/dev/null
  export VITEST_MAX_WORKERS=1 GOMAXPROCS=1 RAYON_NUM_THREADS=1
  "$@"
)
