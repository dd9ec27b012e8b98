# syntax=docker/dockerfile:1
# The Kubernetes operator: docker build -f deploy/docker/operator.Dockerfile -t raftkv-operator .
# Runs as a user of its own. The root file system may be read-only if /tmp is in memory.

FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /src
COPY . .
RUN --mount=type=cache,target=/root/.m2 mvn -B -ntp -q package -Dmaven.test.skip -pl deploy/operator -am \
 && cp -r deploy/operator/target/dist/raftkv-operator-*/ /opt/raftkv-operator

FROM eclipse-temurin:25-jre
COPY --from=build /opt/raftkv-operator /opt/raftkv-operator
# With more than two arenas, malloc keeps more memory that nobody uses.
ENV MALLOC_ARENA_MAX=2 \
    PATH=/opt/raftkv-operator/bin:$PATH
USER 10001:10001
EXPOSE 8081
ENTRYPOINT ["/opt/raftkv-operator/bin/raftkv-operator"]
