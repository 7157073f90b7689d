FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev
RUN apt-get install -y --no-install-recommends golang-go
COPY *.c probe.go /
RUN gcc -o /allocations /allocations.c && gcc -o /probe-dynamic /probe.c && gcc -static -o /probe-static /probe.c
RUN gcc -o /unchanged /unchanged.c
RUN CGO_ENABLED=0 go build -o /probe-go /probe.go

FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends libfaketime python3-minimal socat \
 && rm -rf /var/lib/apt/lists/*
COPY --from=0 /allocations /unchanged /probe-* /
COPY probe.py /
