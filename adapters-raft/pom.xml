<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-adapters-raft</artifactId>
  <name>RaftKV Raft adapter</name>

  <properties><mocks.jvm>${mockito.agent} --add-opens org.apache.ratis/org.apache.ratis.server.impl=io.raftkv.adapters.raft --add-opens org.apache.ratis/org.apache.ratis.server.raftlog.segmented=io.raftkv.adapters.raft --add-opens org.apache.ratis/org.apache.ratis.thirdparty.com.google.common.cache=io.raftkv.adapters.raft</mocks.jvm></properties>
  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-application</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-errno</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-ratis</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-api</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.mockito</groupId><artifactId>mockito-junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
