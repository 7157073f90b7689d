# https://www.postgresql.org/docs/release/15.4/
# A serializable scan of an empty index takes its predicate lock afterwards, and misses the conflict with an insert in between.
x-pair: {group: development, unconfirmed: one run passed with only 208 transactions}
system: postgres
workload: insert-skew
rate: 300
# More transactions would abort each other by further conflicts.
concurrency: 2
nemesis: nemesis/late-predicate-lock.yaml
time-limit: 20s
cases:
  - name: buggy
    settings: {version: '14.3', tables: emptied}
    expect: {verdict: fail, anomaly: write-skew}
  - name: fixed
    # Debian's PostgreSQL 15.
    settings: {version: image, tables: emptied}
    expect: pass
