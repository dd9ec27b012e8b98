<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-adapters-http</artifactId>
  <name>RaftKV HTTP adapter</name>

  <properties><!-- TLS computes long enough to benefit from the optimising compiler. --><tests.jit>${computing.jit}</tests.jit></properties>
  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-formats</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-time</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-application</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-folders</artifactId></dependency>
    <dependency><groupId>io.undertow</groupId><artifactId>undertow-core</artifactId></dependency>
    <!-- Undertow needs this library for CIDR blocks. Its version is managed here. -->
    <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-net</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-api</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The tests assemble the real use cases; the testkit does too, on the class path. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compilerArgs combine.children="append">
                <!-- The tests' common classes are public for tests in other packages. No module sees them. -->
                <arg>-Xlint:-exports,-missing-explicit-ctor</arg>
                <arg>--add-exports</arg><arg>io.raftkv.application/io.raftkv.application.access=io.raftkv.adapters.http,ALL-UNNAMED</arg>
                <arg>--add-exports</arg><arg>io.raftkv.application/io.raftkv.application.log=io.raftkv.adapters.http,ALL-UNNAMED</arg>
                <arg>--add-exports</arg><arg>io.raftkv.application/io.raftkv.application.store=io.raftkv.adapters.http,ALL-UNNAMED</arg>
                <arg>--add-exports</arg><arg>io.raftkv.application/io.raftkv.application.watch=io.raftkv.adapters.http,ALL-UNNAMED</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>@{coverage.jvm} ${brief.jvm} --add-exports io.raftkv.application/io.raftkv.application.access=io.raftkv.adapters.http,ALL-UNNAMED --add-exports io.raftkv.application/io.raftkv.application.log=io.raftkv.adapters.http,ALL-UNNAMED --add-exports io.raftkv.application/io.raftkv.application.store=io.raftkv.adapters.http,ALL-UNNAMED --add-exports io.raftkv.application/io.raftkv.application.watch=io.raftkv.adapters.http,ALL-UNNAMED</argLine>
          <!--
            Tests run one after the other, except that tests which wait for slow clients run at the same time as
            another test.
          -->
          <systemPropertyVariables>
            <junit.jupiter.execution.parallel.enabled>true</junit.jupiter.execution.parallel.enabled>
            <junit.jupiter.execution.parallel.config.strategy>fixed</junit.jupiter.execution.parallel.config.strategy>
            <junit.jupiter.execution.parallel.config.fixed.parallelism>2</junit.jupiter.execution.parallel.config.fixed.parallelism>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <!--
            Runs the tests of bodies, early responses, pipelines, streams and slow clients a second time, over HTTPS,
            as a part of make test-rest.
          -->
          <execution>
            <id>over-tls</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <systemPropertyVariables combine.children="append"><raftkv.http.tls>true</raftkv.http.tls></systemPropertyVariables>
              <skip>${raftkv.http.tls.skip}</skip>
              <reportNameSuffix>tls</reportNameSuffix>
              <!-- The other tests do not depend on the connection, or open their own. -->
              <includes><include>**/ProtocolTest.java</include><include>**/RequestBodyTest.java</include><include>**/AdminRoutesTest.java</include><include>**/BatchRouteTest.java</include><include>**/KeyDetailRoutesTest.java</include><include>**/SlowClientsTest.java</include><include>**/WatchRouteTest.java</include><include>**/WatchReadersTest.java</include></includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
