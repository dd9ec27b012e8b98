# syntax=docker/dockerfile:1
# The server, its client and its tools: docker build -f deploy/docker/Dockerfile -t raftkv .
# Runs as a user of its own. The root file system may be read-only if /tmp is in memory. The heap takes 60 % of the
# container's memory. Data are in /data.

FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /src
COPY . .
# For --version: --build-arg COMMIT="$(git rev-parse HEAD)"
ARG COMMIT
RUN --mount=type=cache,target=/root/.m2 mvn -B -ntp -q package -Dmaven.test.skip -pl bootstrap -am
# Create a small Java runtime and the distribution. AOT caches only fit the Java with which they are made.
# The base image has its own JDK in /opt/java.
RUN deploy/docker/install.sh /out

FROM golang:1.27-trixie AS etcd-tools
COPY deploy/docker/etcd-tools.sh /
RUN /etcd-tools.sh /opt/etcd-tools

# The image in etcd's place: add --target etcd. Like etcd's own, it runs as root, and has no entry point.
FROM debian:trixie-slim AS etcd
COPY --from=build /out/java /opt/java
COPY --from=build /out/raftkv /opt/raftkv
COPY --from=etcd-tools /opt/etcd-tools /opt/etcd-tools
RUN ln -s /opt/raftkv/bin/etcd /opt/raftkv/bin/raftkv /opt/etcd-tools/bin/* /usr/local/bin/
ENV JAVA_HOME=/opt/java \
    MALLOC_ARENA_MAX=2 \
    KVSTORE_OPTS="-XX:MaxRAMPercentage=60 -Dsun.net.inetaddr.ttl=5"
WORKDIR /var/lib/etcd
EXPOSE 2379 2380
CMD ["/usr/local/bin/etcd"]

FROM debian:trixie-slim
# hadolint ignore=DL3008
RUN apt-get update \
 && apt-get install -y --no-install-recommends curl \
 && rm -rf /var/lib/apt/lists/* \
 && install -d -o 10001 -g 10001 -m 0700 /data
COPY --from=build /out/java /opt/java
COPY --from=build /out/raftkv /opt/raftkv
# Look up host names again after five seconds, because restarted containers may have other addresses. With more than
# two arenas, malloc keeps more memory that nobody uses.
ENV JAVA_HOME=/opt/java \
    MALLOC_ARENA_MAX=2 \
    PATH=/opt/raftkv/bin:$PATH \
    KVSTORE_OPTS="-XX:MaxRAMPercentage=60 -Dsun.net.inetaddr.ttl=5" \
    RAFTKV_STORAGE__DATA_DIR=/data \
    RAFTKV_OBSERVABILITY__LOG_FORMAT=json
USER 10001:10001
WORKDIR /data
VOLUME /data
EXPOSE 8080 9090 2379 7000
# Tells whether the process must be restarted. Load balancers must ask /ready instead, which tells whether to send
# traffic. With tls.enable_mtls, the check sends the node's own certificate, which it finds if variables name the
# files.
HEALTHCHECK --interval=10s --timeout=3s --start-period=60s --retries=3 \
  CMD curl -fsS http://127.0.0.1:8080/health || curl -fsSk https://127.0.0.1:8080/health \
  ${RAFTKV_TLS__CERT_FILE:+--cert "$RAFTKV_TLS__CERT_FILE" --key "$RAFTKV_TLS__KEY_FILE"}
ENTRYPOINT ["/opt/raftkv/bin/kvstore"]
