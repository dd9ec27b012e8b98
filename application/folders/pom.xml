<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-folders</artifactId>
  <name>RaftKV folders and undo</name>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-application</artifactId></dependency>
  </dependencies>
</project>
