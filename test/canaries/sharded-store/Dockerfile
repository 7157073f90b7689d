FROM debian:bookworm-slim
RUN apt-get update \
  && apt-get install -y --no-install-recommends python3 \
  && rm -rf /var/lib/apt/lists/*
COPY store.py ctl /
CMD ["python3", "-u", "/store.py"]
