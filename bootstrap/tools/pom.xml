<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-bootstrap-tools</artifactId>
  <name>RaftKV offline tools</name>

  <properties><tests.parallelism>${concurrent.classes}</tests.parallelism></properties>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap-config</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-backup</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-raft</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-storage</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-folders</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-recovery</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-terminal</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
