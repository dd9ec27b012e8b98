<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-adapters-storage</artifactId>
  <name>RaftKV storage adapters</name>

  <properties><!-- The tests compute long enough to benefit from the optimising compiler. --><tests.jit>${computing.jit}</tests.jit><tests.parallelism>${concurrent.classes}</tests.parallelism></properties>
  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-application</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-errno</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-api</artifactId></dependency>
    <dependency><groupId>io.airlift</groupId><artifactId>aircompressor-v3</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- The tests damage thousands of files, and the adapter logs an error for each. -->
            <org.apache.logging.log4j.simplelog.level>OFF</org.apache.logging.log4j.simplelog.level>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
