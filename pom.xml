<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.raftkv</groupId>
  <artifactId>raftkv</artifactId>
  <version>2.0.0</version>
  <packaging>pom</packaging>
  <name>RaftKV</name>
  <description>A distributed key-value store for configuration, coordination, sessions and metadata.</description>
  <licenses>
    <license>
      <name>MIT</name>
      <url>https://opensource.org/licenses/MIT</url>
    </license>
  </licenses>

  <modules>
    <!-- Modules that are ready start in this order. Those with the longest chain of dependents come first. -->
    <module>domain</module>
    <module>application</module>
    <module>application/shards</module>
    <module>application/recovery</module>
    <module>application/folders</module>
    <module>application/testkit</module>
    <module>application/time</module>
    <module>application/errno</module>
    <module>application/formats</module>
    <module>application/trust</module>
    <module>adapters-grpc/protocol</module>
    <module>adapters-grpc</module>
    <module>adapters-grpc/client</module>
    <module>adapters-grpc/client/testing</module>
    <module>adapters-http</module>
    <module>adapters-storage</module>
    <module>adapters-raft/ratis</module>
    <module>adapters-raft</module>
    <module>adapters-grpc/protocol/etcd</module>
    <module>adapters-grpc/etcd</module>
    <module>bootstrap/bolt</module>
    <module>adapters-storage/keys</module>
    <module>adapters-storage/backup</module>
    <module>bootstrap/terminal</module>
    <module>bootstrap/kvcli</module>
    <module>bootstrap/access</module>
    <module>bootstrap/config</module>
    <module>bootstrap/tools</module>
    <module>bootstrap/etcd</module>
    <module>bootstrap</module>
    <module>bootstrap/member</module>
    <module>bootstrap/member/aws</module>
    <module>bootstrap/embedded</module>
    <module>bootstrap/spring</module>
    <module>bootstrap/shedlock</module>
    <module>bootstrap/spring/integration</module>
    <module>bootstrap/member/spring</module>
    <module>bootstrap/benchmarks</module>
    <module>deploy/operator</module>
    <module>deploy/operator/tests</module>
    <module>architecture-tests/history</module>
    <module>architecture-tests/simulation</module>
    <module>architecture-tests/system</module>
    <module>architecture-tests/races</module>
    <module>architecture-tests</module>
  </modules>

  <properties>
    <!-- For a JVM that runs for seconds: the optimising compiler would take processor time from the tests. -->
    <quick.jit>-XX:TieredStopAtLevel=1</quick.jit>
    <!--
      For tests that compute, hash or encrypt. Only the optimising compiler uses the processor's instructions for SHA and
      AES. With little inlining, it pays off within seconds.
    -->
    <computing.jit>-XX:FreqInlineSize=50 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=5</computing.jit>
    <tests.jit>${quick.jit}</tests.jit>
    <brief.jvm>-XX:+UseSerialGC -XX:MetaspaceSize=256m ${tests.jit} ${libraries.jvm}</brief.jvm>
    <!-- Netty and Undertow use Unsafe and native code, as in the server. Without these flags the JVM warns of both. -->
    <libraries.jvm>--sun-misc-unsafe-memory-access=allow --illegal-native-access=allow</libraries.jvm>
    <!--
      Loads Mockito's agent, which takes time. A module whose tests use mocks sets mocks.jvm to this, depends on
      mockito-junit-jupiter, and names maven-dependency-plugin, which finds the agent.
    -->
    <mockito.agent>-javaagent:${org.mockito:mockito-core:jar}</mockito.agent>
    <mocks.jvm/>
    <!-- Skipping the tests also skips the tests on real processes, and all preparations for them. -->
    <maven.test.skip>false</maven.test.skip>
    <skipTests>${maven.test.skip}</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- With -Draftkv.quiet=false, unit tests print to the console. -->
    <raftkv.quiet>true</raftkv.quiet>
    <!-- A module that others wait for sets tests.parallelism to this, if its test classes share nothing. -->
    <concurrent.classes>
      junit.jupiter.execution.parallel.enabled=true
      junit.jupiter.execution.parallel.mode.classes.default=concurrent
      junit.jupiter.execution.parallel.config.strategy=fixed
      junit.jupiter.execution.parallel.config.fixed.parallelism=${classes.at.once}
      junit.jupiter.execution.parallel.config.fixed.max-pool-size=${classes.at.once}
    </concurrent.classes>
    <classes.at.once>2</classes.at.once>
    <tests.parallelism>junit.jupiter.execution.parallel.mode.default=same_thread</tests.parallelism>
    <!-- The libraries for users, and the modules that they need, set this to false. -->
    <unpublished>true</unpublished>
    <!-- JaCoCo sets this to its agent. -->
    <coverage.jvm/>
    <!-- The flags that mvn -Prun passes to the server. -->
    <raftkv.flags></raftkv.flags>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-24T00:00:00Z</project.build.outputTimestamp>
    <!-- The oldest JDK that can do the build. -->
    <build.jdk>25</build.jdk>
    <build.fork>true</build.fork>
    <build.toolchain>Never</build.toolchain>
    <build.java>java</build.java>
    <maven.compiler.release>25</maven.compiler.release>

    <!-- Libraries. Versions are the newest stable ones on Maven Central, unless a comment gives a reason. -->
    <archunit.version>1.5.1</archunit.version>
    <ayza.version>10.1.2</ayza.version>
    <axe-core.version>4.14.1</axe-core.version>
    <aws.version>2.61.10</aws.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <bucket4j.version>8.24.0</bucket4j.version>
    <aircompressor.version>3.18</aircompressor.version>
    <caffeine.version>3.3.1</caffeine.version>
    <dagger.version>2.61</dagger.version>
    <grpc.version>1.86.0</grpc.version>
    <gson.version>2.15.0</gson.version>
    <helm-java.version>0.0.21</helm-java.version>
    <jackson.version>2.23.1</jackson.version>
    <jagged.version>1.0.0</jagged.version>
    <java-jwt.version>4.6.2</java-jwt.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jboss-logging.version>3.6.3.Final</jboss-logging.version>
    <jetcd.version>0.8.7</jetcd.version>
    <!-- The release line for which progressbar is made. -->
    <jline.version>3.30.17</jline.version>
    <jmh.version>1.37</jmh.version>
    <jspecify.version>1.0.1</jspecify.version>
    <!-- The project uses JUnit 5, not 6. -->
    <junit.version>5.14.4</junit.version>
    <kubernetes-model.version>8.0.0</kubernetes-model.version>
    <lincheck.version>3.7</lincheck.version>
    <local-s3.version>2.4</local-s3.version>
    <log4j.version>2.26.1</log4j.version>
    <micrometer.version>1.18.1</micrometer.version>
    <mockito.version>5.25.0</mockito.version>
    <picocli.version>4.7.7</picocli.version>
    <netty.version>4.2.22.Final</netty.version>
    <progressbar.version>0.10.2</progressbar.version>
    <protobuf.version>4.37.1</protobuf.version>
    <ratis.version>3.3.1</ratis.version>
    <!-- The version that Ratis is made for. -->
    <ratis.thirdparty.version>1.1.0</ratis.thirdparty.version>
    <selenium.version>4.55.0</selenium.version>
    <!-- The oldest versions that the adapters support. -->
    <shedlock.version>6.6.1</shedlock.version>
    <spring-integration.version>7.2.1</spring-integration.version>
    <slf4j.version>2.0.20</slf4j.version>
    <!-- The version that Undertow's jboss-threads is made for. -->
    <smallrye.version>2.14.0</smallrye.version>
    <java-diff-utils.version>4.18</java-diff-utils.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <!-- The oldest version that the starter supports. .ci/frameworks also tries the newest. -->
    <spring-boot.version>3.5.9</spring-boot.version>
    <undertow.version>2.4.4.Final</undertow.version>
    <!-- The version that Undertow pulls in has no module name, and jboss-threads requires org.wildfly.common. -->
    <wildfly-common.version>2.0.1</wildfly-common.version>
    <xnio.version>3.8.17.Final</xnio.version>

    <!-- Static checks. -->
    <error-prone.version>2.54.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <!-- Later versions fail with Spotless 3.12.0. -->
    <google-java-format.version>1.36.1</google-java-format.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-domain</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-application</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-shards</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-recovery</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-folders</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-history</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-storage</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bolt</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-errno</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-formats</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-time</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-trust</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-terminal</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-keys</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-http</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-ratis</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-protocol</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-protocol-etcd</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-grpc</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-grpc-etcd</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-client-testing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-kvcli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap-access</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap-config</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap-tools</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap-etcd</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-member</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-member-aws</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-benchmarks</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-bom</artifactId><version>${micrometer.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- Netty is only used by tests. The product has the copy that is shaded into gRPC. -->
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-bom</artifactId><version>${log4j.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- The newest of the versions that the parts of Undertow require. -->
      <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-cpu</artifactId><version>${smallrye.version}</version></dependency>
      <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-constraint</artifactId><version>${smallrye.version}</version></dependency>
      <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-expression</artifactId><version>${smallrye.version}</version></dependency>
      <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-function</artifactId><version>${smallrye.version}</version></dependency>
      <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-net</artifactId><version>${smallrye.version}</version></dependency>
      <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-os</artifactId><version>${smallrye.version}</version></dependency>
      <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-ref</artifactId><version>${smallrye.version}</version></dependency>
      <dependency><groupId>com.auth0</groupId><artifactId>java-jwt</artifactId><version>${java-jwt.version}</version></dependency>
      <dependency><groupId>com.bucket4j</groupId><artifactId>bucket4j_jdk17-core</artifactId><version>${bucket4j.version}</version></dependency>
      <dependency><groupId>com.exceptionfactory.jagged</groupId><artifactId>jagged-framework</artifactId><version>${jagged.version}</version></dependency>
      <dependency><groupId>com.exceptionfactory.jagged</groupId><artifactId>jagged-x25519</artifactId><version>${jagged.version}</version></dependency>
      <dependency><groupId>io.airlift</groupId><artifactId>aircompressor-v3</artifactId><version>${aircompressor.version}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <dependency><groupId>com.google.dagger</groupId><artifactId>dagger</artifactId><version>${dagger.version}</version></dependency>
      <dependency><groupId>com.google.googlejavaformat</groupId><artifactId>google-java-format</artifactId><version>${google-java-format.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><version>${protobuf.version}</version>
        <exclusions>
          <!-- gRPC already brings another variant of Guava. -->
          <exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion>
          <!-- Only an annotation, which no code executes. -->
          <exclusion><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>io.github.hakky54</groupId><artifactId>ayza</artifactId><version>${ayza.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcutil-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <!-- A server with the S3 API for tests, with only the parts of Netty that it needs. -->
      <dependency>
        <groupId>io.github.robothy</groupId><artifactId>local-s3-rest</artifactId><version>${local-s3.version}</version>
        <exclusions>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-all</artifactId></exclusion>
          <exclusion><groupId>org.mockito</groupId><artifactId>mockito-inline</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- The Java client of etcd, for tests. -->
      <dependency>
        <groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>${jetcd.version}</version>
        <!-- It would replace the variant of Guava that gRPC brings, in the product, too. -->
        <exclusions><exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>io.undertow</groupId><artifactId>undertow-core</artifactId><version>${undertow.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency>
        <groupId>me.tongfei</groupId><artifactId>progressbar</artifactId><version>${progressbar.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId><artifactId>jline-reader</artifactId><version>${jline.version}</version>
      </dependency>
      <!-- Needed as a module. RaftKV never reaches the calls to its native code, which is left out. -->
      <dependency>
        <groupId>org.jline</groupId><artifactId>jline-terminal</artifactId><version>${jline.version}</version>
        <exclusions><exclusion><groupId>org.jline</groupId><artifactId>jline-native</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.jboss.logging</groupId><artifactId>jboss-logging</artifactId><version>${jboss-logging.version}</version></dependency>
      <dependency><groupId>org.jboss.xnio</groupId><artifactId>xnio-api</artifactId><version>${xnio.version}</version></dependency>
      <dependency><groupId>org.jboss.xnio</groupId><artifactId>xnio-nio</artifactId><version>${xnio.version}</version></dependency>
      <dependency><groupId>org.wildfly.common</groupId><artifactId>wildfly-common</artifactId><version>${wildfly-common.version}</version></dependency>
      <dependency>
        <groupId>org.jetbrains.lincheck</groupId><artifactId>lincheck</artifactId><version>${lincheck.version}</version>
        <!-- Only annotations, which its parts require in two versions. -->
        <exclusions><exclusion><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.mockito</groupId><artifactId>mockito-junit-jupiter</artifactId><version>${mockito.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><version>${selenium.version}</version></dependency>
      <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-support</artifactId><version>${selenium.version}</version></dependency>
      <!-- Only the script in this jar is used. -->
      <dependency>
        <groupId>com.deque.html.axe-core</groupId><artifactId>selenium</artifactId><version>${axe-core.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><version>${helm-java.version}</version></dependency>
      <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>linux-amd64</artifactId><version>${helm-java.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-rbac</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>io.fabric8</groupId><artifactId>openshift-model-monitoring</artifactId><version>${kubernetes-model.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <!-- Uses the JDK's HTTP client instead of Netty and Apache's clients. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>kms</artifactId><version>${aws.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- Needed for the roles of pods and profiles. The SDK finds this library by itself. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sso</artifactId><version>${aws.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>ssooidc</artifactId><version>${aws.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws.version}</version></dependency>
      <dependency><groupId>io.github.java-diff-utils</groupId><artifactId>java-diff-utils</artifactId><version>${java-diff-utils.version}</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>io.github.ascopes</groupId><artifactId>protobuf-maven-plugin</artifactId><version>5.1.14</version>
          <!-- The folders of the .proto files would become packages of the module. -->
          <configuration><embedSourcesInClassOutputs>false</embedSourcesInClassOutputs></configuration>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
          <executions>
            <execution><id>mockito-agent</id><goals><goal>properties</goal></goals></execution>
          </executions>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId><version>3.2.0</version>
          <executions>
            <!-- A module that names this plugin gets the resource META-INF/raftkv/commit. -->
            <execution>
              <id>commit</id>
              <phase>generate-resources</phase>
              <goals><goal>run</goal></goals>
              <configuration>
                <target>
                  <exec executable="sh" dir="${maven.multiModuleProjectDirectory}" outputproperty="commit" logError="true" failifexecutionfails="false">
                    <arg value=".mvn/commit"/>
                  </exec>
                  <property name="commit" value="unknown"/>
                  <echo file="${project.build.outputDirectory}/META-INF/raftkv/commit" message="${commit}"/>
                </target>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <argLine>@{coverage.jvm} ${brief.jvm} ${mocks.jvm}</argLine>
            <!-- Many tests provoke errors that the product logs. The output is in target/surefire-reports. -->
            <redirectTestOutputToFile>${raftkv.quiet}</redirectTestOutputToFile>
            <properties>
              <configurationParameters>${tests.parallelism}</configurationParameters>
            </properties>
            <!-- A test that hangs fails after this time and reports where it hangs. -->
            <systemPropertyVariables><junit.jupiter.execution.timeout.default>180s</junit.jupiter.execution.timeout.default><junit.jupiter.execution.timeout.thread.mode.default>SEPARATE_THREAD</junit.jupiter.execution.timeout.thread.mode.default></systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>3.7.0</version>
          <configuration>
            <argLine>@{coverage.jvm} ${brief.jvm}</argLine>
            <systemPropertyVariables><junit.jupiter.execution.timeout.default>300s</junit.jupiter.execution.timeout.default></systemPropertyVariables>
          </configuration>
          <executions>
            <execution>
              <goals><goal>integration-test</goal><goal>verify</goal></goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <fork>${build.fork}</fork>
            <parameters>true</parameters>
            <compilerArgs>
              <!--
                The disabled warnings cannot be avoided with libraries without a module descriptor and with annotation
                processors.
              -->
              <arg>-Xlint:all,-requires-automatic,-requires-transitive-automatic,-processing,-classfile</arg>
              <arg>-Werror</arg>
              <!-- For a compiler in a process of its own, which runs for seconds. -->
              <arg>-J-XX:+UseSerialGC</arg>
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-Xms600m</arg>
              <arg>-J-Xmn64m</arg>
            </compilerArgs>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <dependencies>
          <dependency><groupId>org.codehaus.mojo</groupId><artifactId>extra-enforcer-rules</artifactId><version>1.14.0</version></dependency>
        </dependencies>
        <executions>
          <!--
            Runs before the toolchain is chosen, because the toolchain's error message does not say where it searched.
          -->
          <execution>
            <id>jdk</id>
            <inherited>false</inherited>
            <phase>validate</phase>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
                <evaluateBeanshell>
                  <condition><![CDATA[
                    import java.io.File;
                    import java.util.ArrayList;
                    import java.util.Properties;
                    import java.io.FileInputStream;
                    String user = System.getProperty("user.home");
                    boolean found = new File(user, ".m2/toolchains.xml").exists();
                    ArrayList homes = new ArrayList();
                    homes.add(new File(System.getProperty("java.home")));
                    for (key : System.getenv().keySet()) {
                      if (key.startsWith("JAVA") && key.endsWith("_HOME")) {
                        homes.add(new File(System.getenv(key)));
                      }
                    }
                    String[] roots = new String[] {"/usr/lib/jvm", "/usr/java", "/opt", "/usr/local",
                        "/Library/Java/JavaVirtualMachines", user + "/.sdkman/candidates/java", user + "/.jdks",
                        user + "/.m2/jdks", user + "/.asdf/installs/java", user + "/.jenv/versions"};
                    for (root : roots) {
                      File[] children = new File(root).listFiles();
                      if (children != null) {
                        for (child : children) {
                          homes.add(child);
                          homes.add(new File(child, "Contents/Home"));
                        }
                      }
                    }
                    for (home : homes) {
                      File release = new File(home, "release");
                      if (release.isFile()) {
                        Properties properties = new Properties();
                        FileInputStream in = new FileInputStream(release);
                        properties.load(in);
                        in.close();
                        String version = properties.getProperty("JAVA_VERSION", "0").replace("\"", "").split("[^0-9]")[0];
                        if (Integer.parseInt(version) >= ${build.jdk}) {
                          found = true;
                        }
                      }
                    }
                    found]]></condition>
                  <message>RaftKV is built by a JDK ${build.jdk} or newer, and none was found by Maven's own Java, JAVA_HOME and JAVA*_HOME, ~/.m2/toolchains.xml, or in /usr/lib/jvm, /usr/java, /opt, /usr/local, /Library/Java/JavaVirtualMachines, ~/.sdkman, ~/.jdks: install one, or set JAVA_HOME.</message>
                </evaluateBeanshell>
              </rules>
            </configuration>
          </execution>
          <!--
            Reading all classes of all libraries takes time. So mvn verify checks only the operator's tests and
            architecture-tests, which has all libraries of the server. A slice of the slow tests checks the others.
          -->
          <execution>
            <id>dependencies</id>
            <phase>${dependency.rules.phase}</phase>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <dependencyConvergence>
                  <excludes>
                    <!-- Only annotations, which no code executes. -->
                    <exclude>com.google.errorprone:error_prone_annotations</exclude>
                    <exclude>org.jspecify:jspecify</exclude>
                  </excludes>
                </dependencyConvergence>
                <bannedDependencies>
                  <excludes>
                    <exclude>log4j:log4j</exclude>
                    <exclude>commons-logging:commons-logging</exclude>
                    <exclude>ch.qos.logback:*</exclude>
                  </excludes>
                  <!-- A program with Spring 7 brings it along. -->
                  <includes><include>commons-logging:commons-logging:*:jar:provided</include></includes>
                </bannedDependencies>
                <banDuplicateClasses>
                  <findAllDuplicates>true</findAllDuplicates>
                  <ignoreClasses>
                    <ignoreClass>module-info</ignoreClass>
                    <!-- Also in a jar of Ratis, but left out of the merged module. -->
                    <ignoreClass>org.jspecify.annotations.*</ignoreClass>
                  </ignoreClasses>
                </banDuplicateClasses>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <id>find-jdk</id>
            <goals><goal>select-jdk-toolchain</goal></goals>
            <!--
              The JDK is selected even if the build does not need it, because mvn -Prun would otherwise use the java
              on the PATH.
            -->
            <configuration><version>[${build.jdk},)</version><useJdk>${build.toolchain}</useJdk></configuration>
          </execution>
        </executions>
      </plugin>
      <!--
        Packs the jars with the assembly plugin. maven-jar-plugin runs the jar tool of Maven's own JVM, and an older
        JVM cannot read module descriptors of release 25.
      -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution><id>default-jar</id><phase>none</phase></execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!--
      Compiles in Maven's own JVM if it is new enough. This is faster than a new compiler process for each module.
    -->
    <profile>
      <id>one-jvm</id>
      <activation><jdk>[25,)</jdk></activation>
      <properties><build.fork>false</build.fork><build.toolchain>IfMatch</build.toolchain><build.java>${java.home}/bin/java</build.java></properties>
    </profile>
    <!-- For the client and the starter alone, which any JDK from 17 on compiles; see docs/java-client.md. -->
    <profile>
      <id>client</id>
      <properties><build.jdk>17</build.jdk><build.fork>false</build.fork><build.toolchain>IfMatch</build.toolchain></properties>
    </profile>
    <!-- mvn -Prun builds the server and runs it. Start.java does both, while this Maven waits in the root project. -->
    <profile>
      <id>run</id>
      <properties><maven.test.skip>true</maven.test.skip><build.toolchain>Never</build.toolchain></properties>
      <build>
        <defaultGoal>validate</defaultGoal>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>run</id>
                <inherited>false</inherited>
                <phase>validate</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>java</executable>
                  <commandlineArgs>-XX:+UseSerialGC -XX:TieredStopAtLevel=1 "-Dmaven.home=${maven.home}" "-Dmaven.repository=${settings.localRepository}" "-Dmaven.settings=${session.request.userSettingsFile}" -Dmaven.offline=${session.offline} -Draftkv.version=${project.version} bootstrap/src/run/Start.java ${raftkv.flags}</commandlineArgs>
                  <!-- On a terminal, the server logs text. -->
                  <inheritIo>true</inheritIo>
                  <!-- An end by SIGINT, SIGKILL or SIGTERM is no failed build. -->
                  <successCodes><successCode>0</successCode><successCode>130</successCode><successCode>137</successCode><successCode>143</successCode></successCodes>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- Fails if Start.java says so. An exit code would fail the plugin above with a stack trace. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>ended</id>
                <inherited>false</inherited>
                <phase>validate</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <fail message="RaftKV was not built, or ended with an error. The lines above say why.">
                      <condition><available file="${project.build.directory}/run-failed"/></condition>
                    </fail>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Writes down each module's libraries for LintTest, which runs Error Prone and NullAway. -->
    <profile>
      <id>lint</id>
      <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>test-class-path</id>
                <phase>process-test-classes</phase>
                <goals><goal>build-classpath</goal></goals>
                <configuration><outputFile>${project.build.directory}/test-class-path</outputFile></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>core</id>
      <activation><property><name>!raftkv.rest</name></property></activation>
      <properties>
        <surefire.excludesFile>${maven.multiModuleProjectDirectory}/.mvn/slow-unit-tests.txt</surefire.excludesFile>
        <failsafe.includesFile>${maven.multiModuleProjectDirectory}/.mvn/core-tests.txt</failsafe.includesFile>
        <raftkv.http.tls.skip>true</raftkv.http.tls.skip>
        <dependency.rules.phase>none</dependency.rules.phase>
        <!-- For modules whose slow tests gain by the optimising compiler, while their quick ones lose. -->
        <slow.jit>${quick.jit}</slow.jit>
      </properties>
    </profile>
    <!-- What mvn verify leaves out. .ci/rest runs this. It installs what the tests need, and excludes other slices. -->
    <profile>
      <id>rest</id>
      <activation><property><name>raftkv.rest</name></property></activation>
      <properties>
        <surefire.includesFile>${maven.multiModuleProjectDirectory}/.mvn/slow-unit-tests.txt</surefire.includesFile>
        <dependency.rules.phase>verify</dependency.rules.phase>
        <slow.jit>${computing.jit}</slow.jit>
        <raftkv.http.tls.skip>false</raftkv.http.tls.skip>
      </properties>
    </profile>
    <!-- For make fix; LintTest checks the format. The plugin needs a newer JVM than Maven itself, which JAVA_HOME selects. -->
    <profile>
      <id>format</id>
      <activation><jdk>[21,)</jdk></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <java>
                <includes><include>src/*/java*/**/*.java</include><include>src/run/*.java</include><include>src/train/*.java</include></includes>
                <googleJavaFormat><version>${google-java-format.version}</version></googleJavaFormat>
              </java>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- For deploy/release.sh: packs sources and Javadoc, and writes the SBOM into the directory that the property names. -->
    <profile>
      <id>release</id>
      <activation><property><name>release.directory</name></property></activation>
      <properties>
        <maven.javadoc.skip>${unpublished}</maven.javadoc.skip>
        <maven.source.skip>${unpublished}</maven.source.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions><execution><goals><goal>jar-no-fork</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <doclint>none</doclint>
              <detectOfflineLinks>false</detectOfflineLinks>
              <use>false</use>
              <additionalJOptions><option>-J-XX:+UseSerialGC</option><option>-J${quick.jit}</option></additionalJOptions>
            </configuration>
            <executions><execution><goals><goal>jar</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <configuration>
              <projectType>application</projectType>
              <includeProvidedScope>false</includeProvidedScope>
              <skipNotDeployed>false</skipNotDeployed>
              <skipAttach>true</skipAttach>
              <outputFormat>json</outputFormat>
              <outputDirectory>${release.directory}</outputDirectory>
              <outputName>raftkv-${project.version}.cdx</outputName>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- mvn -Pcoverage verify leaves a report in each module's target/site/jacoco. -->
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.16</version>
            <executions>
              <execution><id>agent</id><goals><goal>prepare-agent</goal></goals><configuration><propertyName>coverage.jvm</propertyName></configuration></execution>
              <execution><id>report</id><phase>verify</phase><goals><goal>report</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>module-jar</id>
      <activation><file><exists>src/main/java/module-info.java</exists></file></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-assembly-plugin</artifactId>
            <version>3.8.0</version>
            <executions>
              <execution>
                <id>module-jar</id>
                <phase>package</phase>
                <goals><goal>single</goal></goals>
                <configuration>
                  <descriptors><descriptor>${maven.multiModuleProjectDirectory}/.mvn/module-jar.xml</descriptor></descriptors>
                  <appendAssemblyId>false</appendAssemblyId>
                  <attach>true</attach>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
