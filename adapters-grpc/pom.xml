<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-adapters-grpc</artifactId>
  <name>RaftKV gRPC adapter</name>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-application</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-protocol</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-services</artifactId>
      <exclusions>
        <!-- grpc-core already brings another variant of Guava. -->
        <exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion>
        <!-- Only needed for binary logs, which RaftKV does not write. -->
        <exclusion><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></exclusion>
      </exclusions>
    </dependency>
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
                <arg>--add-exports</arg><arg>io.raftkv.application/io.raftkv.application.access=io.raftkv.adapters.grpc,ALL-UNNAMED</arg>
                <arg>--add-exports</arg><arg>io.raftkv.application/io.raftkv.application.log=io.raftkv.adapters.grpc,ALL-UNNAMED</arg>
                <arg>--add-exports</arg><arg>io.raftkv.application/io.raftkv.application.store=io.raftkv.adapters.grpc,ALL-UNNAMED</arg>
                <arg>--add-exports</arg><arg>io.raftkv.application/io.raftkv.application.watch=io.raftkv.adapters.grpc,ALL-UNNAMED</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>@{coverage.jvm} ${brief.jvm} --add-exports io.raftkv.application/io.raftkv.application.access=io.raftkv.adapters.grpc,ALL-UNNAMED --add-exports io.raftkv.application/io.raftkv.application.log=io.raftkv.adapters.grpc,ALL-UNNAMED --add-exports io.raftkv.application/io.raftkv.application.store=io.raftkv.adapters.grpc,ALL-UNNAMED --add-exports io.raftkv.application/io.raftkv.application.watch=io.raftkv.adapters.grpc,ALL-UNNAMED</argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
