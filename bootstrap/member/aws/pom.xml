<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-member-aws</artifactId>
  <name>RaftKV member: S3 and AWS KMS</name>

  <properties><unpublished>false</unpublished></properties>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-member</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>module-jar</id>
            <configuration><descriptors><descriptor>src/assembly/jar.xml</descriptor></descriptors></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
