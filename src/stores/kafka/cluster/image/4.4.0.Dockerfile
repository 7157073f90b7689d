# Kafka 4.4.0 and the libraries that it needs, from Maven Central: what `mvn dependency:copy-dependencies` copies for
# org.apache.kafka:kafka_2.13:4.4.0 and org.slf4j:slf4j-simple:1.7.36. The engine downloads them, not a container.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends openjdk-17-jre-headless \
 && rm -rf /var/lib/apt/lists/*
ADD \
  https://repo1.maven.org/maven2/at/yawk/lz4/lz4-java/1.11.2/lz4-java-1.11.2.jar \
  https://repo1.maven.org/maven2/com/dynatrace/hash4j/hash4j/0.22.0/hash4j-0.22.0.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/core/jackson-annotations/2.21/jackson-annotations-2.21.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/core/jackson-core/2.21.7/jackson-core-2.21.7.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/core/jackson-databind/2.21.7/jackson-databind-2.21.7.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/dataformat/jackson-dataformat-yaml/2.21.7/jackson-dataformat-yaml-2.21.7.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/datatype/jackson-datatype-jdk8/2.21.7/jackson-datatype-jdk8-2.21.7.jar \
  https://repo1.maven.org/maven2/com/github/ben-manes/caffeine/caffeine/3.2.0/caffeine-3.2.0.jar \
  https://repo1.maven.org/maven2/com/github/luben/zstd-jni/1.5.7-17/zstd-jni-1.5.7-17.jar \
  https://repo1.maven.org/maven2/com/google/re2j/re2j/1.8/re2j-1.8.jar \
  https://repo1.maven.org/maven2/com/typesafe/scala-logging/scala-logging_2.13/3.9.6/scala-logging_2.13-3.9.6.jar \
  https://repo1.maven.org/maven2/com/yammer/metrics/metrics-core/2.2.0/metrics-core-2.2.0.jar \
  https://repo1.maven.org/maven2/commons-beanutils/commons-beanutils/1.11.0/commons-beanutils-1.11.0.jar \
  https://repo1.maven.org/maven2/commons-collections/commons-collections/3.2.2/commons-collections-3.2.2.jar \
  https://repo1.maven.org/maven2/commons-digester/commons-digester/2.1/commons-digester-2.1.jar \
  https://repo1.maven.org/maven2/commons-logging/commons-logging/1.3.5/commons-logging-1.3.5.jar \
  https://repo1.maven.org/maven2/commons-validator/commons-validator/1.10.1/commons-validator-1.10.1.jar \
  https://repo1.maven.org/maven2/net/sf/jopt-simple/jopt-simple/5.0.4/jopt-simple-5.0.4.jar \
  https://repo1.maven.org/maven2/net/sourceforge/argparse4j/argparse4j/0.7.0/argparse4j-0.7.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-clients/4.4.0/kafka-clients-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-coordinator-common/4.4.0/kafka-coordinator-common-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-group-coordinator-api/4.4.0/kafka-group-coordinator-api-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-group-coordinator/4.4.0/kafka-group-coordinator-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-metadata/4.4.0/kafka-metadata-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-raft/4.4.0/kafka-raft-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-server-common/4.4.0/kafka-server-common-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-server/4.4.0/kafka-server-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-share-coordinator/4.4.0/kafka-share-coordinator-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-storage-api/4.4.0/kafka-storage-api-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-storage/4.4.0/kafka-storage-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-tools-api/4.4.0/kafka-tools-api-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-transaction-coordinator/4.4.0/kafka-transaction-coordinator-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka_2.13/4.4.0/kafka_2.13-4.4.0.jar \
  https://repo1.maven.org/maven2/org/apache/logging/log4j/log4j-api/2.25.5/log4j-api-2.25.5.jar \
  https://repo1.maven.org/maven2/org/apache/logging/log4j/log4j-core/2.25.5/log4j-core-2.25.5.jar \
  https://repo1.maven.org/maven2/org/bitbucket/b_c/jose4j/0.9.6/jose4j-0.9.6.jar \
  https://repo1.maven.org/maven2/org/hdrhistogram/HdrHistogram/2.2.2/HdrHistogram-2.2.2.jar \
  https://repo1.maven.org/maven2/org/jspecify/jspecify/1.0.0/jspecify-1.0.0.jar \
  https://repo1.maven.org/maven2/org/pcollections/pcollections/4.0.2/pcollections-4.0.2.jar \
  https://repo1.maven.org/maven2/org/scala-lang/scala-library/2.13.18/scala-library-2.13.18.jar \
  https://repo1.maven.org/maven2/org/scala-lang/scala-reflect/2.13.18/scala-reflect-2.13.18.jar \
  https://repo1.maven.org/maven2/org/slf4j/slf4j-api/1.7.36/slf4j-api-1.7.36.jar \
  https://repo1.maven.org/maven2/org/slf4j/slf4j-simple/1.7.36/slf4j-simple-1.7.36.jar \
  https://repo1.maven.org/maven2/org/xerial/snappy/snappy-java/1.1.10.7/snappy-java-1.1.10.7.jar \
  https://repo1.maven.org/maven2/org/yaml/snakeyaml/2.5/snakeyaml-2.5.jar \
  /opt/kafka/libs/
COPY 4.4.0.checksums.txt /opt/kafka/
RUN cd /opt/kafka/libs && sha256sum --check --quiet ../4.4.0.checksums.txt
# Needs little memory, starts quickly, and writes the time into the log.
ENV CLASSPATH=/opt/kafka/libs/* \
    JDK_JAVA_OPTIONS="-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData \
-Dorg.slf4j.simpleLogger.showDateTime=true -Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS"
# Starts a server and archives the classes that it has loaded, so that later starts take half as much processor time.
COPY archive.properties /opt/kafka/
RUN mkdir /data \
 && printf 'version=1\ncluster.id=archive\nnode.id=1\n' > /data/meta.properties \
 && { java -XX:ArchiveClassesAtExit=/opt/kafka/classes.jsa kafka.Kafka /opt/kafka/archive.properties > /tmp/log 2>&1 & } \
 && while kill -0 $! && ! grep -q 'Kafka Server started' /tmp/log; do sleep 0.2; done \
 && { kill $!; wait $!; rm -r /tmp/* /data/*; test -s /opt/kafka/classes.jsa; }
ENV JDK_JAVA_OPTIONS="${JDK_JAVA_OPTIONS} -XX:SharedArchiveFile=/opt/kafka/classes.jsa"
