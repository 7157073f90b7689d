FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev
COPY store.c /store.c
RUN gcc -O1 -pthread -o /store /store.c && gcc -O1 -pthread -s -o /stripped /store.c
# The same store as a library, behind a server without symbols.
RUN gcc -O1 -pthread -shared -fPIC -Dmain=store_main -o /usr/lib/libstore.so /store.c \
  && echo 'int store_main(int, char **); int main(int count, char **words) { return store_main(count, words); }' \
  | gcc -s -o /thin -x c - -lstore
CMD ["/store"]
