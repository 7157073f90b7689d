# MariaDB 10.11 with Galera as Debian ships them. A new node copies the empty database from here, which is faster than to make one.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends galera-4 mariadb-server rsync \
 && rm -rf /var/lib/apt/lists/* /var/lib/mysql /etc/mysql/mariadb.conf.d/50-server.cnf
RUN mkdir -p /opt/mariadb /run/mysqld && chown mysql /opt/mariadb /run/mysqld
USER mysql
RUN mariadb-install-db --datadir=/opt/mariadb/empty --auth-root-authentication-method=normal --skip-test-db --innodb-log-file-size=16M \
 && printf '%s\n' 'FLUSH PRIVILEGES;' "CREATE USER root@'%';" "GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;" \
  | mariadbd --bootstrap --datadir=/opt/mariadb/empty --innodb-log-file-size=16M
