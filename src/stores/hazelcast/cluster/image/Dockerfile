# Hazelcast 5.3.8 from Maven Central: one jar, without further libraries. The engine downloads it, not a container.
FROM debian:bookworm-slim
# The same words as for Kafka, so that both images share what they install.
RUN apt-get update \
 && apt-get install -y --no-install-recommends openjdk-17-jre-headless \
 && rm -rf /var/lib/apt/lists/*
ADD https://repo1.maven.org/maven2/com/hazelcast/hazelcast/5.3.8/hazelcast-5.3.8.jar /opt/hazelcast/hazelcast.jar
RUN echo '025449efcb40418e626345d2b6011d8702ca72651b30d655edbd72e5324095f0  /opt/hazelcast/hazelcast.jar' | sha256sum --check --quiet
COPY java.options archive.yaml /opt/hazelcast/
# Starts a member and archives the classes that it has loaded, so that later starts take half as much processor time.
RUN { java @/opt/hazelcast/java.options -XX:ArchiveClassesAtExit=/opt/hazelcast/classes.jsa \
        -Dhazelcast.config=/opt/hazelcast/archive.yaml com.hazelcast.core.server.HazelcastMemberStarter > /tmp/log 2>&1 & } \
 && while kill -0 $! && ! grep -q 'is STARTED' /tmp/log; do sleep 0.2; done \
 && { kill $!; wait $!; rm /tmp/log; test -s /opt/hazelcast/classes.jsa; }
