# Kafka 3.9.1 and the libraries that it needs, from Maven Central: what `mvn dependency:copy-dependencies` copies for
# org.apache.kafka:kafka_2.13:3.9.1 and org.slf4j:slf4j-simple:1.7.36. The engine downloads them, not a container.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends openjdk-17-jre-headless \
 && rm -rf /var/lib/apt/lists/*
ADD \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/core/jackson-annotations/2.16.2/jackson-annotations-2.16.2.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/core/jackson-core/2.16.2/jackson-core-2.16.2.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/core/jackson-databind/2.16.2/jackson-databind-2.16.2.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/dataformat/jackson-dataformat-csv/2.16.2/jackson-dataformat-csv-2.16.2.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/datatype/jackson-datatype-jdk8/2.16.2/jackson-datatype-jdk8-2.16.2.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/module/jackson-module-scala_2.13/2.16.2/jackson-module-scala_2.13-2.16.2.jar \
  https://repo1.maven.org/maven2/com/github/ben-manes/caffeine/caffeine/2.9.3/caffeine-2.9.3.jar \
  https://repo1.maven.org/maven2/com/github/luben/zstd-jni/1.5.6-4/zstd-jni-1.5.6-4.jar \
  https://repo1.maven.org/maven2/com/google/errorprone/error_prone_annotations/2.10.0/error_prone_annotations-2.10.0.jar \
  https://repo1.maven.org/maven2/com/thoughtworks/paranamer/paranamer/2.8/paranamer-2.8.jar \
  https://repo1.maven.org/maven2/com/typesafe/scala-logging/scala-logging_2.13/3.9.5/scala-logging_2.13-3.9.5.jar \
  https://repo1.maven.org/maven2/com/yammer/metrics/metrics-core/2.2.0/metrics-core-2.2.0.jar \
  https://repo1.maven.org/maven2/commons-beanutils/commons-beanutils/1.9.4/commons-beanutils-1.9.4.jar \
  https://repo1.maven.org/maven2/commons-cli/commons-cli/1.4/commons-cli-1.4.jar \
  https://repo1.maven.org/maven2/commons-collections/commons-collections/3.2.2/commons-collections-3.2.2.jar \
  https://repo1.maven.org/maven2/commons-digester/commons-digester/2.1/commons-digester-2.1.jar \
  https://repo1.maven.org/maven2/commons-io/commons-io/2.14.0/commons-io-2.14.0.jar \
  https://repo1.maven.org/maven2/commons-logging/commons-logging/1.2/commons-logging-1.2.jar \
  https://repo1.maven.org/maven2/commons-validator/commons-validator/1.7/commons-validator-1.7.jar \
  https://repo1.maven.org/maven2/io/dropwizard/metrics/metrics-core/4.1.12.1/metrics-core-4.1.12.1.jar \
  https://repo1.maven.org/maven2/io/netty/netty-buffer/4.1.105.Final/netty-buffer-4.1.105.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-codec/4.1.105.Final/netty-codec-4.1.105.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-common/4.1.105.Final/netty-common-4.1.105.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-handler/4.1.105.Final/netty-handler-4.1.105.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-resolver/4.1.105.Final/netty-resolver-4.1.105.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-transport-classes-epoll/4.1.105.Final/netty-transport-classes-epoll-4.1.105.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-transport-native-epoll/4.1.105.Final/netty-transport-native-epoll-4.1.105.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-transport-native-unix-common/4.1.105.Final/netty-transport-native-unix-common-4.1.105.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-transport/4.1.105.Final/netty-transport-4.1.105.Final.jar \
  https://repo1.maven.org/maven2/net/sf/jopt-simple/jopt-simple/5.0.4/jopt-simple-5.0.4.jar \
  https://repo1.maven.org/maven2/net/sourceforge/argparse4j/argparse4j/0.7.0/argparse4j-0.7.0.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-clients/3.9.1/kafka-clients-3.9.1.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-group-coordinator-api/3.9.1/kafka-group-coordinator-api-3.9.1.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-group-coordinator/3.9.1/kafka-group-coordinator-3.9.1.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-metadata/3.9.1/kafka-metadata-3.9.1.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-raft/3.9.1/kafka-raft-3.9.1.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-server-common/3.9.1/kafka-server-common-3.9.1.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-server/3.9.1/kafka-server-3.9.1.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-storage-api/3.9.1/kafka-storage-api-3.9.1.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-storage/3.9.1/kafka-storage-3.9.1.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-tools-api/3.9.1/kafka-tools-api-3.9.1.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka-transaction-coordinator/3.9.1/kafka-transaction-coordinator-3.9.1.jar \
  https://repo1.maven.org/maven2/org/apache/kafka/kafka_2.13/3.9.1/kafka_2.13-3.9.1.jar \
  https://repo1.maven.org/maven2/org/apache/yetus/audience-annotations/0.12.0/audience-annotations-0.12.0.jar \
  https://repo1.maven.org/maven2/org/apache/zookeeper/zookeeper-jute/3.8.4/zookeeper-jute-3.8.4.jar \
  https://repo1.maven.org/maven2/org/apache/zookeeper/zookeeper/3.8.4/zookeeper-3.8.4.jar \
  https://repo1.maven.org/maven2/org/bitbucket/b_c/jose4j/0.9.4/jose4j-0.9.4.jar \
  https://repo1.maven.org/maven2/org/lz4/lz4-java/1.8.0/lz4-java-1.8.0.jar \
  https://repo1.maven.org/maven2/org/pcollections/pcollections/4.0.1/pcollections-4.0.1.jar \
  https://repo1.maven.org/maven2/org/scala-lang/modules/scala-collection-compat_2.13/2.10.0/scala-collection-compat_2.13-2.10.0.jar \
  https://repo1.maven.org/maven2/org/scala-lang/modules/scala-java8-compat_2.13/1.0.2/scala-java8-compat_2.13-1.0.2.jar \
  https://repo1.maven.org/maven2/org/scala-lang/scala-library/2.13.15/scala-library-2.13.15.jar \
  https://repo1.maven.org/maven2/org/scala-lang/scala-reflect/2.13.15/scala-reflect-2.13.15.jar \
  https://repo1.maven.org/maven2/org/slf4j/slf4j-api/1.7.36/slf4j-api-1.7.36.jar \
  https://repo1.maven.org/maven2/org/slf4j/slf4j-simple/1.7.36/slf4j-simple-1.7.36.jar \
  https://repo1.maven.org/maven2/org/xerial/snappy/snappy-java/1.1.10.5/snappy-java-1.1.10.5.jar \
  /opt/kafka/libs/
COPY checksums.txt /opt/kafka/
RUN cd /opt/kafka/libs && sha256sum --check --quiet ../checksums.txt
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
