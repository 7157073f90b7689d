# Cassandra 5.0.9 and the libraries that it needs, from Maven Central: what `mvn dependency:copy-dependencies` copies for
# org.apache.cassandra:cassandra-all:5.0.9, without what is for other systems than Linux. The engine downloads them, not a container.
FROM debian:bookworm-slim
# The same words as for Kafka, so that both images share what they install.
RUN apt-get update \
 && apt-get install -y --no-install-recommends openjdk-17-jre-headless \
 && rm -rf /var/lib/apt/lists/*
# It is loaded only when the clock is to be set; the link hides the folder that depends on the processor.
RUN apt-get update \
 && apt-get install -y --no-install-recommends libfaketime \
 && rm -rf /var/lib/apt/lists/* \
 && ln -s /usr/lib/*/faketime/libfaketimeMT.so.1 /usr/local/lib/libfaketimeMT.so.1
ADD \
  https://repo1.maven.org/maven2/ch/obermuhlner/big-math/2.3.0/big-math-2.3.0.jar \
  https://repo1.maven.org/maven2/ch/qos/logback/logback-classic/1.5.18/logback-classic-1.5.18.jar \
  https://repo1.maven.org/maven2/ch/qos/logback/logback-core/1.5.18/logback-core-1.5.18.jar \
  https://repo1.maven.org/maven2/com/beust/jcommander/1.30/jcommander-1.30.jar \
  https://repo1.maven.org/maven2/com/boundary/high-scale-lib/1.0.6/high-scale-lib-1.0.6.jar \
  https://repo1.maven.org/maven2/com/carrotsearch/hppc/0.8.1/hppc-0.8.1.jar \
  https://repo1.maven.org/maven2/com/clearspring/analytics/stream/2.5.2/stream-2.5.2.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/core/jackson-annotations/2.19.2/jackson-annotations-2.19.2.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/core/jackson-core/2.19.2/jackson-core-2.19.2.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/core/jackson-databind/2.19.2/jackson-databind-2.19.2.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/datatype/jackson-datatype-jsr310/2.19.2/jackson-datatype-jsr310-2.19.2.jar \
  https://repo1.maven.org/maven2/com/github/ben-manes/caffeine/caffeine/3.1.8/caffeine-3.1.8.jar \
  https://repo1.maven.org/maven2/com/github/jbellis/jamm/0.4.0/jamm-0.4.0.jar \
  https://repo1.maven.org/maven2/com/github/jnr/jffi/1.3.11/jffi-1.3.11-native.jar \
  https://repo1.maven.org/maven2/com/github/jnr/jffi/1.3.11/jffi-1.3.11.jar \
  https://repo1.maven.org/maven2/com/github/jnr/jnr-a64asm/1.0.0/jnr-a64asm-1.0.0.jar \
  https://repo1.maven.org/maven2/com/github/jnr/jnr-constants/0.10.4/jnr-constants-0.10.4.jar \
  https://repo1.maven.org/maven2/com/github/jnr/jnr-ffi/2.2.13/jnr-ffi-2.2.13.jar \
  https://repo1.maven.org/maven2/com/github/jnr/jnr-x86asm/1.0.2/jnr-x86asm-1.0.2.jar \
  https://repo1.maven.org/maven2/com/github/luben/zstd-jni/1.5.7-2/zstd-jni-1.5.7-2.jar \
  https://repo1.maven.org/maven2/com/github/seancfoley/ipaddress/5.3.3/ipaddress-5.3.3.jar \
  https://repo1.maven.org/maven2/com/google/code/findbugs/jsr305/2.0.2/jsr305-2.0.2.jar \
  https://repo1.maven.org/maven2/com/google/guava/failureaccess/1.0.1/failureaccess-1.0.1.jar \
  https://repo1.maven.org/maven2/com/google/guava/guava/32.0.1-jre/guava-32.0.1-jre.jar \
  https://repo1.maven.org/maven2/com/google/j2objc/j2objc-annotations/1.3/j2objc-annotations-1.3.jar \
  https://repo1.maven.org/maven2/com/googlecode/concurrent-trees/concurrent-trees/2.4.0/concurrent-trees-2.4.0.jar \
  https://repo1.maven.org/maven2/com/vdurmont/semver4j/3.1.0/semver4j-3.1.0.jar \
  https://repo1.maven.org/maven2/commons-cli/commons-cli/1.5.0/commons-cli-1.5.0.jar \
  https://repo1.maven.org/maven2/io/airlift/airline/0.8/airline-0.8.jar \
  https://repo1.maven.org/maven2/io/dropwizard/metrics/metrics-core/4.2.28/metrics-core-4.2.28.jar \
  https://repo1.maven.org/maven2/io/dropwizard/metrics/metrics-jvm/4.2.19/metrics-jvm-4.2.19.jar \
  https://repo1.maven.org/maven2/io/dropwizard/metrics/metrics-logback/4.2.19/metrics-logback-4.2.19.jar \
  https://repo1.maven.org/maven2/io/github/jbellis/jvector/1.0.2/jvector-1.0.2.jar \
  https://repo1.maven.org/maven2/io/netty/netty-all/4.1.130.Final/netty-all-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-buffer/4.1.130.Final/netty-buffer-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-codec/4.1.130.Final/netty-codec-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-common/4.1.130.Final/netty-common-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-handler-proxy/4.1.130.Final/netty-handler-proxy-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-handler-ssl-ocsp/4.1.130.Final/netty-handler-ssl-ocsp-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-handler/4.1.130.Final/netty-handler-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-resolver/4.1.130.Final/netty-resolver-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-tcnative-boringssl-static/2.0.70.Final/netty-tcnative-boringssl-static-2.0.70.Final-linux-aarch_64.jar \
  https://repo1.maven.org/maven2/io/netty/netty-tcnative-boringssl-static/2.0.70.Final/netty-tcnative-boringssl-static-2.0.70.Final-linux-x86_64.jar \
  https://repo1.maven.org/maven2/io/netty/netty-tcnative-boringssl-static/2.0.70.Final/netty-tcnative-boringssl-static-2.0.70.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-tcnative-classes/2.0.70.Final/netty-tcnative-classes-2.0.70.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-transport-classes-epoll/4.1.130.Final/netty-transport-classes-epoll-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-transport-classes-kqueue/4.1.130.Final/netty-transport-classes-kqueue-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-transport-native-epoll/4.1.130.Final/netty-transport-native-epoll-4.1.130.Final-linux-aarch_64.jar \
  https://repo1.maven.org/maven2/io/netty/netty-transport-native-epoll/4.1.130.Final/netty-transport-native-epoll-4.1.130.Final-linux-x86_64.jar \
  https://repo1.maven.org/maven2/io/netty/netty-transport-native-epoll/4.1.130.Final/netty-transport-native-epoll-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-transport-native-unix-common/4.1.130.Final/netty-transport-native-unix-common-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-transport/4.1.130.Final/netty-transport-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/javax/inject/javax.inject/1/javax.inject-1.jar \
  https://repo1.maven.org/maven2/net/java/dev/jna/jna-platform/5.13.0/jna-platform-5.13.0.jar \
  https://repo1.maven.org/maven2/net/java/dev/jna/jna/5.13.0/jna-5.13.0.jar \
  https://repo1.maven.org/maven2/net/openhft/affinity/3.23.3/affinity-3.23.3.jar \
  https://repo1.maven.org/maven2/net/openhft/chronicle-bytes/2.23.33/chronicle-bytes-2.23.33.jar \
  https://repo1.maven.org/maven2/net/openhft/chronicle-core/2.23.36/chronicle-core-2.23.36.jar \
  https://repo1.maven.org/maven2/net/openhft/chronicle-queue/5.23.37/chronicle-queue-5.23.37.jar \
  https://repo1.maven.org/maven2/net/openhft/chronicle-threads/2.23.25/chronicle-threads-2.23.25.jar \
  https://repo1.maven.org/maven2/net/openhft/chronicle-wire/2.23.39/chronicle-wire-2.23.39.jar \
  https://repo1.maven.org/maven2/net/openhft/posix/2.24ea4/posix-2.24ea4.jar \
  https://repo1.maven.org/maven2/org/agrona/agrona/1.17.1/agrona-1.17.1.jar \
  https://repo1.maven.org/maven2/org/antlr/ST4/4.0.8/ST4-4.0.8.jar \
  https://repo1.maven.org/maven2/org/antlr/antlr-runtime/3.5.2/antlr-runtime-3.5.2.jar \
  https://repo1.maven.org/maven2/org/apache/cassandra/cassandra-all/5.0.9/cassandra-all-5.0.9.jar \
  https://repo1.maven.org/maven2/org/apache/cassandra/cassandra-driver-core/3.12.1/cassandra-driver-core-3.12.1-shaded.jar \
  https://repo1.maven.org/maven2/org/apache/commons/commons-lang3/3.18.0/commons-lang3-3.18.0.jar \
  https://repo1.maven.org/maven2/org/apache/commons/commons-math3/3.2/commons-math3-3.2.jar \
  https://repo1.maven.org/maven2/org/apache/lucene/lucene-analysis-common/9.7.0/lucene-analysis-common-9.7.0.jar \
  https://repo1.maven.org/maven2/org/apache/lucene/lucene-core/9.7.0/lucene-core-9.7.0.jar \
  https://repo1.maven.org/maven2/org/caffinitas/ohc/ohc-core-j8/0.5.1/ohc-core-j8-0.5.1.jar \
  https://repo1.maven.org/maven2/org/caffinitas/ohc/ohc-core/0.5.1/ohc-core-0.5.1.jar \
  https://repo1.maven.org/maven2/org/eclipse/jdt/ecj/3.33.0/ecj-3.33.0.jar \
  https://repo1.maven.org/maven2/org/fusesource/sigar/1.6.4/sigar-1.6.4.jar \
  https://repo1.maven.org/maven2/org/gridkit/jvmtool/mxdump/0.14/mxdump-0.14.jar \
  https://repo1.maven.org/maven2/org/gridkit/jvmtool/sjk-cli/0.14/sjk-cli-0.14.jar \
  https://repo1.maven.org/maven2/org/gridkit/jvmtool/sjk-core/0.14/sjk-core-0.14.jar \
  https://repo1.maven.org/maven2/org/gridkit/jvmtool/sjk-json/0.14/sjk-json-0.14.jar \
  https://repo1.maven.org/maven2/org/gridkit/jvmtool/sjk-stacktrace/0.14/sjk-stacktrace-0.14.jar \
  https://repo1.maven.org/maven2/org/gridkit/lab/jvm-attach-api/1.5/jvm-attach-api-1.5.jar \
  https://repo1.maven.org/maven2/org/hdrhistogram/HdrHistogram/2.1.12/HdrHistogram-2.1.12.jar \
  https://repo1.maven.org/maven2/org/jctools/jctools-core/3.1.0/jctools-core-3.1.0.jar \
  https://repo1.maven.org/maven2/at/yawk/lz4/lz4-java/1.10.1/lz4-java-1.10.1.jar \
  https://repo1.maven.org/maven2/org/mindrot/jbcrypt/0.4/jbcrypt-0.4.jar \
  https://repo1.maven.org/maven2/org/ow2/asm/asm/9.4/asm-9.4.jar \
  https://repo1.maven.org/maven2/org/psjava/psjava/0.1.19/psjava-0.1.19.jar \
  https://repo1.maven.org/maven2/org/slf4j/jcl-over-slf4j/2.0.17/jcl-over-slf4j-2.0.17.jar \
  https://repo1.maven.org/maven2/org/slf4j/log4j-over-slf4j/2.0.17/log4j-over-slf4j-2.0.17.jar \
  https://repo1.maven.org/maven2/org/slf4j/slf4j-api/2.0.17/slf4j-api-2.0.17.jar \
  https://repo1.maven.org/maven2/org/xerial/snappy/snappy-java/1.1.10.4/snappy-java-1.1.10.4.jar \
  https://repo1.maven.org/maven2/org/yaml/snakeyaml/2.1/snakeyaml-2.1.jar \
  /opt/cassandra/lib/
COPY checksums.txt /opt/cassandra/
RUN cd /opt/cassandra/lib && sha256sum --check --quiet ../checksums.txt
COPY java.options logback.xml first-start.yaml /opt/cassandra/
# The classes that a node loads are kept as they are in memory, so that each start needs a third less processor time.
RUN timeout 120 java -XX:ArchiveClassesAtExit=/opt/cassandra/classes.jsa @/opt/cassandra/java.options \
      -Dcassandra.config=file:///opt/cassandra/first-start.yaml org.apache.cassandra.service.CassandraDaemon; \
    rm -r /data && test -s /opt/cassandra/classes.jsa
