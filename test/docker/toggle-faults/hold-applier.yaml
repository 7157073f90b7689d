hypothesis: >
  A node that cannot apply what the others commit does not serve reads from its old copy. A global read lock, as a backup
  takes it, holds the applier of one Galera node while the others go on.
steps:
  - wait: 1s
  - fault: exec
    target: n3
    for: 5s
    begin: |
      rm -f /tmp/released
      {
        echo 'FLUSH TABLES WITH READ LOCK;'
        echo 'system touch /tmp/held'
        until test -e /tmp/released; do sleep 0.1; done
      } 2>/dev/null | mariadb -S /tmp/mariadb.sock -u root >/dev/null 2>&1 &
      until test -e /tmp/held; do sleep 0.1; done
    end: mv /tmp/held /tmp/released
    proof: test -e /tmp/held
  - wait: 60s
