<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-race-tests</artifactId>
  <name>RaftKV race tests</name>

  <properties><maven.install.skip>true</maven.install.skip></properties>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-raft</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- This module has only tests, so the folder of main classes does not exist. -->
          <compilerArgs combine.children="append"><arg>-Xlint:-path</arg></compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!--
            Lincheck attaches an agent that rewrites classes, so JaCoCo's stays out. Its threads spin before they wait
            for their turn, unless they see only one processor. It reads the fields of the JDK's comparators.
          -->
          <argLine>${brief.jvm} -XX:+EnableDynamicAgentLoading -Xshare:off --sun-misc-unsafe-memory-access=allow -XX:ActiveProcessorCount=1 --add-opens java.base/java.util=ALL-UNNAMED</argLine>
          <!-- Classes stay rewritten for later tests, so the interleavings depend on the order. -->
          <runOrder>alphabetical</runOrder>
          <systemPropertyVariables>
            <!-- Lincheck limits the time of each interleaving, and -Draftkv.interleavings may ask for any number. -->
            <junit.jupiter.execution.timeout.mode>disabled</junit.jupiter.execution.timeout.mode>
            <!-- It would warn of each field of a record, which it then reads by reflection. -->
            <lincheck.logLevel>ERROR</lincheck.logLevel>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- A build without tests does not download their libraries. -->
    <profile>
      <id>tests</id>
      <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
      <dependencies>
        <dependency><groupId>org.jetbrains.lincheck</groupId><artifactId>lincheck</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
