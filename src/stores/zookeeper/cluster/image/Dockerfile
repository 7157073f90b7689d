# ZooKeeper from Maven Central. The libraries that it needs come with Debian's `libzookeeper-java`; the packages `zookeeper` and
# `zookeeperd` would bring a desktop's Java as well.
# libfaketime is loaded only when the clock is to be set; the link hides the folder that depends on the processor.
FROM debian:bookworm-slim
# The same words as for Kafka, so that both images share what they install.
RUN apt-get update \
 && apt-get install -y --no-install-recommends openjdk-17-jre-headless \
 && rm -rf /var/lib/apt/lists/*
RUN apt-get update \
 && apt-get install -y --no-install-recommends libzookeeper-java libslf4j-java liblog4j1.2-java libfaketime \
 && rm -rf /var/lib/apt/lists/* \
 && ln -s /usr/lib/*/faketime/libfaketimeMT.so.1 /usr/local/lib/libfaketimeMT.so.1
ARG VERSION
ADD \
  https://repo1.maven.org/maven2/org/apache/zookeeper/zookeeper/${VERSION}/zookeeper-${VERSION}.jar \
  https://repo1.maven.org/maven2/org/apache/zookeeper/zookeeper/${VERSION}/zookeeper-${VERSION}.jar.sha1 \
  https://repo1.maven.org/maven2/org/apache/zookeeper/zookeeper-jute/${VERSION}/zookeeper-jute-${VERSION}.jar \
  https://repo1.maven.org/maven2/org/apache/zookeeper/zookeeper-jute/${VERSION}/zookeeper-jute-${VERSION}.jar.sha1 \
  /opt/zookeeper/
COPY checksums.txt /opt/zookeeper/
# A version without a pinned checksum is compared with the published one.
RUN cd /opt/zookeeper \
 && for jar in *.jar; do \
      if grep -qF " $jar" checksums.txt; then grep -F " $jar" checksums.txt | sha256sum --check --quiet; \
      else echo "$(head -c 40 $jar.sha1)  $jar" | sha1sum --check --quiet; fi || exit 1; \
    done
