<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-history</artifactId>
  <name>RaftKV history checker</name>

  <properties><!-- The tests compute long enough to benefit from the optimising compiler. --><tests.jit>${computing.jit}</tests.jit></properties>
  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-domain</artifactId></dependency>
  </dependencies>
</project>
