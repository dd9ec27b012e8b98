<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-simulation</artifactId>
  <name>RaftKV simulation</name>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <!-- The simulator runs virtual threads itself, and abandons those of a crashed node. -->
    <brief.jvm>-XX:+UseSerialGC -Xms1g ${slow.jit} --add-opens java.base/java.lang=ALL-UNNAMED -Djdk.trackAllThreads=false</brief.jvm>
  </properties>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><scope>test</scope></dependency>
    <!-- For the core modules, the codecs and snapshots, and the streams of etcd's watches. -->
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- This module has only tests, so the folder of main classes does not exist. -->
          <compilerArgs combine.children="append"><arg>-Xlint:-path</arg></compilerArgs>
          <annotationProcessorPaths>
            <path><groupId>com.google.dagger</groupId><artifactId>dagger-compiler</artifactId><version>${dagger.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
