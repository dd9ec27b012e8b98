# Stand-ins for the published base images, for a machine without a registry. Each has the layout, user, variables and
# entry point that the image's own Dockerfile gives it. All stand on Debian 13, although Temurin's images have Ubuntu,
# and HAProxy's has Alpine. The JDK and Go are those of this machine. The name of a stage is the image with - for :.

FROM debian:trixie-slim AS temurin
ENV JAVA_HOME=/opt/java/openjdk
ENV PATH=$JAVA_HOME/bin:$PATH LANG=en_US.UTF-8 LANGUAGE=en_US:en LC_ALL=en_US.UTF-8
RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends locales >/dev/null \
 && localedef -i en_US -f UTF-8 en_US.UTF-8 \
 && printf '#!/bin/sh\nexec "$@"\n' >/__cacert_entrypoint.sh && chmod 755 /__cacert_entrypoint.sh
ENTRYPOINT ["/__cacert_entrypoint.sh"]

FROM temurin AS maven-3.10-eclipse-temurin-25
COPY jdk /opt/java/openjdk
COPY maven /usr/share/maven
RUN ln -s /usr/share/maven/bin/mvn /usr/bin/mvn && cp /__cacert_entrypoint.sh /usr/local/bin/mvn-entrypoint.sh
ENV MAVEN_HOME=/usr/share/maven MAVEN_CONFIG=/root/.m2
# These save time: the libraries that this machine has already, and a short training run.
ENV MAVEN_ARGS=-Dmaven.repo.local=/var/cache/maven TRAINING_SECONDS=1
ENTRYPOINT ["/usr/local/bin/mvn-entrypoint.sh"]
CMD ["mvn"]

FROM temurin AS eclipse-temurin-25-jre
COPY jre /opt/java/openjdk

FROM debian:trixie-slim AS golang-1.27-trixie
COPY go /usr/local/go
ENV GOTOOLCHAIN=local GOPATH=/go
ENV PATH=$GOPATH/bin:/usr/local/go/bin:$PATH
# Without optimisation, the build takes less time.
ENV GOFLAGS="'-gcflags=all=-N -l -dwarf=false'"
WORKDIR $GOPATH

FROM debian:trixie-slim AS haproxy-3.0-alpine
RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends haproxy >/dev/null \
 && groupmod --gid 99 haproxy && usermod --uid 99 haproxy \
 && haproxy -v | grep 'version 3\.0' && install -d -o haproxy -g haproxy /var/lib/haproxy /usr/local/etc/haproxy \
 && printf '#!/bin/sh\nshift\nexec haproxy -W -db "$@"\n' >/usr/local/bin/docker-entrypoint.sh \
 && chmod 755 /usr/local/bin/docker-entrypoint.sh
STOPSIGNAL SIGUSR1
ENTRYPOINT ["docker-entrypoint.sh"]
USER haproxy
WORKDIR /var/lib/haproxy
CMD ["haproxy", "-f", "/usr/local/etc/haproxy/haproxy.cfg"]
