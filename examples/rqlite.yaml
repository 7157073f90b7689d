# rqlite 10 takes SQL over HTTP, so these rules look inside the response body. Save the project's Compose file beside this one:
# https://raw.githubusercontent.com/rqlite/docker-compose/9d209083e40c4f1fae50202e524c1dc1ac69cfb5/rqliteAutomaticClustering/compose.yaml
#
# A SELECT without a row has column types but no values, which not-found matches. The cas is a conditional UPDATE.
# This passes. Without ?level=linearizable, some runs under partition-primary fail with stale reads.
system:
  compose: compose.yaml
  nodes: [myrqlite-service-1, myrqlite-service-2, myrqlite-service-3]
  setup: until echo 'CREATE TABLE kv (k TEXT PRIMARY KEY, v INTEGER)' | rqlite -H myrqlite-host-1 | grep affected; do sleep 1; done
  client:
    port: 4001
    functions:
      read:
        request: {method: POST, path: '/db/query?level=linearizable', body: [['SELECT v FROM kv WHERE k = ?', '{key}']]}
        not-found: {body: 'integer"\]\}\]'}  # no row
        ok: {status: 200, value: '$.results[0].values[0][0]'}
      write:
        request: {method: POST, path: /db/execute, body: [['INSERT INTO kv VALUES (?, ?) ON CONFLICT (k) DO UPDATE SET v = excluded.v', '{key}', '{value}']]}
        ok: {json: {'$.results[0].rows_affected': 1}}
      cas:
        request: {method: POST, path: /db/execute, body: [['UPDATE kv SET v = ? WHERE k = ? AND v = ?', '{to}', '{key}', '{from}']]}
        ok: {json: {'$.results[0].rows_affected': 1}}
        refused: {body: '\[\{("last_insert_id":\d+)?\}\]'}  # no row matched
