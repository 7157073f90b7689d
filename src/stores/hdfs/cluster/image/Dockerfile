# HDFS 3.5.0 from Maven Central: what `mvn dependency:copy-dependencies` copies for hadoop-hdfs, hadoop-hdfs-client and hadoop-common,
# without what is for Kerberos, ZooKeeper, file formats, and other protocols than HTTP.
FROM debian:bookworm-slim
# The same words as for Kafka, so that both images share what they install.
RUN apt-get update \
 && apt-get install -y --no-install-recommends openjdk-17-jre-headless \
 && rm -rf /var/lib/apt/lists/*
ADD \
  https://repo1.maven.org/maven2/ch/qos/reload4j/reload4j/1.2.22/reload4j-1.2.22.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/core/jackson-annotations/2.18.6/jackson-annotations-2.18.6.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/core/jackson-core/2.18.6/jackson-core-2.18.6.jar \
  https://repo1.maven.org/maven2/com/fasterxml/jackson/core/jackson-databind/2.18.6/jackson-databind-2.18.6.jar \
  https://repo1.maven.org/maven2/com/fasterxml/woodstox/woodstox-core/5.4.0/woodstox-core-5.4.0.jar \
  https://repo1.maven.org/maven2/com/google/code/gson/gson/2.9.0/gson-2.9.0.jar \
  https://repo1.maven.org/maven2/com/google/guava/failureaccess/1.0.3/failureaccess-1.0.3.jar \
  https://repo1.maven.org/maven2/com/google/guava/guava/33.4.8-jre/guava-33.4.8-jre.jar \
  https://repo1.maven.org/maven2/com/google/re2j/re2j/1.1/re2j-1.1.jar \
  https://repo1.maven.org/maven2/com/sun/activation/jakarta.activation/1.2.2/jakarta.activation-1.2.2.jar \
  https://repo1.maven.org/maven2/com/sun/istack/istack-commons-runtime/3.0.12/istack-commons-runtime-3.0.12.jar \
  https://repo1.maven.org/maven2/commons-cli/commons-cli/1.9.0/commons-cli-1.9.0.jar \
  https://repo1.maven.org/maven2/commons-codec/commons-codec/1.15/commons-codec-1.15.jar \
  https://repo1.maven.org/maven2/commons-daemon/commons-daemon/1.0.13/commons-daemon-1.0.13.jar \
  https://repo1.maven.org/maven2/commons-io/commons-io/2.16.1/commons-io-2.16.1.jar \
  https://repo1.maven.org/maven2/commons-logging/commons-logging/1.2/commons-logging-1.2.jar \
  https://repo1.maven.org/maven2/commons-net/commons-net/3.9.0/commons-net-3.9.0.jar \
  https://repo1.maven.org/maven2/dnsjava/dnsjava/3.6.1/dnsjava-3.6.1.jar \
  https://repo1.maven.org/maven2/io/dropwizard/metrics/metrics-core/3.2.4/metrics-core-3.2.4.jar \
  https://repo1.maven.org/maven2/io/netty/netty-buffer/4.1.130.Final/netty-buffer-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-codec-http/4.1.130.Final/netty-codec-http-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-codec-http2/4.1.130.Final/netty-codec-http2-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-codec/4.1.130.Final/netty-codec-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-common/4.1.130.Final/netty-common-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-handler/4.1.130.Final/netty-handler-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-resolver/4.1.130.Final/netty-resolver-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-transport-native-unix-common/4.1.130.Final/netty-transport-native-unix-common-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/io/netty/netty-transport/4.1.130.Final/netty-transport-4.1.130.Final.jar \
  https://repo1.maven.org/maven2/jakarta/activation/jakarta.activation-api/1.2.1/jakarta.activation-api-1.2.1.jar \
  https://repo1.maven.org/maven2/jakarta/annotation/jakarta.annotation-api/1.3.5/jakarta.annotation-api-1.3.5.jar \
  https://repo1.maven.org/maven2/jakarta/servlet/jakarta.servlet-api/4.0.4/jakarta.servlet-api-4.0.4.jar \
  https://repo1.maven.org/maven2/jakarta/servlet/jsp/jakarta.servlet.jsp-api/2.3.6/jakarta.servlet.jsp-api-2.3.6.jar \
  https://repo1.maven.org/maven2/jakarta/validation/jakarta.validation-api/2.0.2/jakarta.validation-api-2.0.2.jar \
  https://repo1.maven.org/maven2/jakarta/ws/rs/jakarta.ws.rs-api/2.1.6/jakarta.ws.rs-api-2.1.6.jar \
  https://repo1.maven.org/maven2/jakarta/xml/bind/jakarta.xml.bind-api/2.3.3/jakarta.xml.bind-api-2.3.3.jar \
  https://repo1.maven.org/maven2/javax/servlet/javax.servlet-api/3.1.0/javax.servlet-api-3.1.0.jar \
  https://repo1.maven.org/maven2/org/apache/commons/commons-collections4/4.4/commons-collections4-4.4.jar \
  https://repo1.maven.org/maven2/org/apache/commons/commons-compress/1.26.1/commons-compress-1.26.1.jar \
  https://repo1.maven.org/maven2/org/apache/commons/commons-configuration2/2.10.1/commons-configuration2-2.10.1.jar \
  https://repo1.maven.org/maven2/org/apache/commons/commons-lang3/3.18.0/commons-lang3-3.18.0.jar \
  https://repo1.maven.org/maven2/org/apache/commons/commons-math3/3.6.1/commons-math3-3.6.1.jar \
  https://repo1.maven.org/maven2/org/apache/commons/commons-text/1.14.0/commons-text-1.14.0.jar \
  https://repo1.maven.org/maven2/org/apache/hadoop/hadoop-annotations/3.5.0/hadoop-annotations-3.5.0.jar \
  https://repo1.maven.org/maven2/org/apache/hadoop/hadoop-auth/3.5.0/hadoop-auth-3.5.0.jar \
  https://repo1.maven.org/maven2/org/apache/hadoop/hadoop-common/3.5.0/hadoop-common-3.5.0.jar \
  https://repo1.maven.org/maven2/org/apache/hadoop/hadoop-hdfs-client/3.5.0/hadoop-hdfs-client-3.5.0.jar \
  https://repo1.maven.org/maven2/org/apache/hadoop/hadoop-hdfs/3.5.0/hadoop-hdfs-3.5.0.jar \
  https://repo1.maven.org/maven2/org/apache/hadoop/thirdparty/hadoop-shaded-guava/1.5.0/hadoop-shaded-guava-1.5.0.jar \
  https://repo1.maven.org/maven2/org/apache/hadoop/thirdparty/hadoop-shaded-protobuf_3_25/1.5.0/hadoop-shaded-protobuf_3_25-1.5.0.jar \
  https://repo1.maven.org/maven2/org/apache/httpcomponents/httpclient/4.5.13/httpclient-4.5.13.jar \
  https://repo1.maven.org/maven2/org/apache/httpcomponents/httpcore/4.4.13/httpcore-4.4.13.jar \
  https://repo1.maven.org/maven2/org/codehaus/woodstox/stax2-api/4.2.1/stax2-api-4.2.1.jar \
  https://repo1.maven.org/maven2/org/eclipse/jetty/jetty-http/9.4.58.v20250814/jetty-http-9.4.58.v20250814.jar \
  https://repo1.maven.org/maven2/org/eclipse/jetty/jetty-io/9.4.58.v20250814/jetty-io-9.4.58.v20250814.jar \
  https://repo1.maven.org/maven2/org/eclipse/jetty/jetty-security/9.4.58.v20250814/jetty-security-9.4.58.v20250814.jar \
  https://repo1.maven.org/maven2/org/eclipse/jetty/jetty-server/9.4.58.v20250814/jetty-server-9.4.58.v20250814.jar \
  https://repo1.maven.org/maven2/org/eclipse/jetty/jetty-servlet/9.4.58.v20250814/jetty-servlet-9.4.58.v20250814.jar \
  https://repo1.maven.org/maven2/org/eclipse/jetty/jetty-util-ajax/9.4.58.v20250814/jetty-util-ajax-9.4.58.v20250814.jar \
  https://repo1.maven.org/maven2/org/eclipse/jetty/jetty-util/9.4.58.v20250814/jetty-util-9.4.58.v20250814.jar \
  https://repo1.maven.org/maven2/org/eclipse/jetty/jetty-webapp/9.4.58.v20250814/jetty-webapp-9.4.58.v20250814.jar \
  https://repo1.maven.org/maven2/org/eclipse/jetty/jetty-xml/9.4.58.v20250814/jetty-xml-9.4.58.v20250814.jar \
  https://repo1.maven.org/maven2/org/glassfish/hk2/external/aopalliance-repackaged/2.6.1/aopalliance-repackaged-2.6.1.jar \
  https://repo1.maven.org/maven2/org/glassfish/hk2/external/jakarta.inject/2.6.1/jakarta.inject-2.6.1.jar \
  https://repo1.maven.org/maven2/org/glassfish/hk2/hk2-api/2.6.1/hk2-api-2.6.1.jar \
  https://repo1.maven.org/maven2/org/glassfish/hk2/hk2-locator/2.6.1/hk2-locator-2.6.1.jar \
  https://repo1.maven.org/maven2/org/glassfish/hk2/hk2-utils/2.6.1/hk2-utils-2.6.1.jar \
  https://repo1.maven.org/maven2/org/glassfish/hk2/osgi-resource-locator/1.0.3/osgi-resource-locator-1.0.3.jar \
  https://repo1.maven.org/maven2/org/glassfish/jaxb/jaxb-runtime/2.3.9/jaxb-runtime-2.3.9.jar \
  https://repo1.maven.org/maven2/org/glassfish/jaxb/txw2/2.3.9/txw2-2.3.9.jar \
  https://repo1.maven.org/maven2/org/glassfish/jersey/containers/jersey-container-servlet-core/2.46/jersey-container-servlet-core-2.46.jar \
  https://repo1.maven.org/maven2/org/glassfish/jersey/containers/jersey-container-servlet/2.46/jersey-container-servlet-2.46.jar \
  https://repo1.maven.org/maven2/org/glassfish/jersey/core/jersey-client/2.46/jersey-client-2.46.jar \
  https://repo1.maven.org/maven2/org/glassfish/jersey/core/jersey-common/2.46/jersey-common-2.46.jar \
  https://repo1.maven.org/maven2/org/glassfish/jersey/core/jersey-server/2.46/jersey-server-2.46.jar \
  https://repo1.maven.org/maven2/org/glassfish/jersey/inject/jersey-hk2/2.46/jersey-hk2-2.46.jar \
  https://repo1.maven.org/maven2/org/javassist/javassist/3.30.2-GA/javassist-3.30.2-GA.jar \
  https://repo1.maven.org/maven2/org/slf4j/slf4j-api/1.7.36/slf4j-api-1.7.36.jar \
  https://repo1.maven.org/maven2/org/slf4j/slf4j-reload4j/1.7.36/slf4j-reload4j-1.7.36.jar \
  /opt/hdfs/lib/
COPY checksums.txt /opt/hdfs/
RUN cd /opt/hdfs/lib && sha256sum --check --quiet ../checksums.txt
COPY java.options log4j.properties first-start.sh /opt/hdfs/
RUN timeout 400 bash /opt/hdfs/first-start.sh
