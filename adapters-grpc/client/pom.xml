<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-client</artifactId>
  <name>RaftKV Java client</name>
  <description>Has no tests of its own, so that it is built without the server. Its tests are those of adapters-grpc/client/testing.</description>

  <properties>
    <unpublished>false</unpublished>
    <!-- The oldest Java on which programs can use the client. -->
    <maven.compiler.release>17</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-trust</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-protocol</artifactId></dependency>
    <!-- Gives programs without a BOM the newest runtime, and not that of the protocol's generator. -->
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
    <!-- The transport to the fake server of adapters-grpc/client/testing, which brings it. -->
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-inprocess</artifactId><optional>true</optional></dependency>
    <!-- Only for MicrometerObserver. A program that uses it has Micrometer already. -->
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Lists the libraries that a program gets with the client, for a test in adapters-grpc/client/testing. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>process-classes</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeArtifactIds>grpc-inprocess</excludeArtifactIds>
              <outputFile>${project.build.directory}/libraries</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
