<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-protocol-etcd</artifactId>
  <name>RaftKV messages of etcd's API</name>

  <properties>
    <unpublished>false</unpublished>
    <!-- The oldest Java on which programs can use the client. -->
    <maven.compiler.release>17</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-api</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <protoc>${protobuf.version}</protoc>
          <plugins>
            <plugin kind="binary-maven">
              <groupId>io.grpc</groupId>
              <artifactId>protoc-gen-grpc-java</artifactId>
              <version>${grpc.version}</version>
              <!-- Leaves out an annotation from a module that Java no longer has. -->
              <options>@generated=omit</options>
            </plugin>
          </plugins>
          <sourceDirectories><sourceDirectory>${project.basedir}/src/main/proto</sourceDirectory></sourceDirectories>
        </configuration>
        <executions>
          <execution><goals><goal>generate</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- No checks for generated code. -->
          <compilerArgs combine.self="override">
            <arg>-Xlint:none</arg><arg>-J-XX:+UseSerialGC</arg><arg>-J${quick.jit}</arg><arg>-J-Xms600m</arg>
          </compilerArgs>
          <proc>none</proc>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
