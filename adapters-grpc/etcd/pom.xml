<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-adapters-grpc-etcd</artifactId>
  <name>RaftKV adapter for etcd's API</name>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-application</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-grpc</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-protocol-etcd</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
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
                <arg>--add-modules</arg><arg>java.net.http</arg>
                <arg>--add-reads</arg><arg>io.raftkv.adapters.grpc.etcd=java.net.http</arg>
                <arg>--add-exports</arg><arg>io.raftkv.application/io.raftkv.application.access=io.raftkv.adapters.grpc.etcd,ALL-UNNAMED</arg>
                <arg>--add-exports</arg><arg>io.raftkv.application/io.raftkv.application.log=io.raftkv.adapters.grpc.etcd,ALL-UNNAMED</arg>
                <arg>--add-exports</arg><arg>io.raftkv.application/io.raftkv.application.store=io.raftkv.adapters.grpc.etcd,ALL-UNNAMED</arg>
                <arg>--add-exports</arg><arg>io.raftkv.application/io.raftkv.application.watch=io.raftkv.adapters.grpc.etcd,ALL-UNNAMED</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>@{coverage.jvm} ${brief.jvm} --add-modules java.net.http --add-reads io.raftkv.adapters.grpc.etcd=java.net.http --add-exports io.raftkv.application/io.raftkv.application.access=io.raftkv.adapters.grpc.etcd,ALL-UNNAMED --add-exports io.raftkv.application/io.raftkv.application.log=io.raftkv.adapters.grpc.etcd,ALL-UNNAMED --add-exports io.raftkv.application/io.raftkv.application.store=io.raftkv.adapters.grpc.etcd,ALL-UNNAMED --add-exports io.raftkv.application/io.raftkv.application.watch=io.raftkv.adapters.grpc.etcd,ALL-UNNAMED</argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
