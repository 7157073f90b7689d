# PostgreSQL 15 as Debian ships it. A new node copies the empty database from here, which is faster than to make one.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends libfaketime postgresql-15 \
 && rm -rf /var/lib/apt/lists/* /var/lib/postgresql/15 \
 && ln -s /usr/lib/*/faketime/libfaketimeMT.so.1 /usr/local/lib/libfaketimeMT.so.1
ENV PATH=/usr/lib/postgresql/15/bin:$PATH
USER postgres
RUN initdb --pgdata=/var/lib/postgresql/empty --auth=trust --encoding=UTF8 --locale=C.UTF-8 --no-sync \
 && printf 'host %s all all trust\n' all replication >> /var/lib/postgresql/empty/pg_hba.conf
