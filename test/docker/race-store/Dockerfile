FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev
COPY store.c /store.c
RUN gcc -O1 -pthread -o /store /store.c && gcc -O1 -pthread -s -o /stripped /store.c
CMD ["/store"]
