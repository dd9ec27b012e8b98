<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-embedded</artifactId>
  <name>RaftKV in the process of a test</name>

  <properties><unpublished>false</unpublished></properties>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-application</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-client</artifactId></dependency>
    <!-- For programs that call etcd's API. -->
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-protocol-etcd</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><optional>true</optional></dependency>
    <!-- Their jars have the server. -->
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-member</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-member-aws</artifactId></dependency>
    <!-- For the tests of a build that packs no jars. -->
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The tests run on the class path, as those of most users do. Those of bootstrap run on the module path. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution><id>default-testCompile</id><configuration><useModulePath>false</useModulePath></configuration></execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration><useModulePath>false</useModulePath></configuration>
      </plugin>
      <!-- These tests use the jars, and so the server in them. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <useModulePath>false</useModulePath>
          <redirectTestOutputToFile>${raftkv.quiet}</redirectTestOutputToFile>
          <classpathDependencyExcludes><exclude>io.raftkv:raftkv-bootstrap</exclude></classpathDependencyExcludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
