FROM debian:bookworm-slim
RUN apt-get update \
  && apt-get install -y --no-install-recommends python3-zmq \
  && rm -rf /var/lib/apt/lists/*
COPY replica.py /replica.py
CMD ["python3", "-u", "/replica.py"]
