FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev
RUN apt-get install -y --no-install-recommends golang-go
COPY store.go /
RUN CGO_ENABLED=0 go build -o /store /store.go

FROM scratch
COPY --from=0 /store /store
