<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-system-tests</artifactId>
  <name>RaftKV system tests</name>

  <properties><maven.install.skip>true</maven.install.skip></properties>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-history</artifactId><scope>test</scope></dependency>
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
          <!-- Tests run one after the other, except for classes with @RunsConcurrently. -->
          <systemPropertyVariables>
            <junit.jupiter.execution.parallel.enabled>true</junit.jupiter.execution.parallel.enabled>
            <junit.jupiter.execution.parallel.config.strategy>fixed</junit.jupiter.execution.parallel.config.strategy>
            <junit.jupiter.execution.parallel.config.fixed.parallelism>4</junit.jupiter.execution.parallel.config.fixed.parallelism>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Two classes run at a time, and never more: their clusters would starve each other. -->
          <systemPropertyVariables>
            <junit.jupiter.execution.parallel.mode.classes.default>concurrent</junit.jupiter.execution.parallel.mode.classes.default>
            <junit.jupiter.execution.parallel.config.fixed.max-pool-size>2</junit.jupiter.execution.parallel.config.fixed.max-pool-size>
            <junit.jupiter.execution.parallel.enabled>true</junit.jupiter.execution.parallel.enabled>
            <junit.jupiter.execution.parallel.config.strategy>fixed</junit.jupiter.execution.parallel.config.strategy>
            <junit.jupiter.execution.parallel.config.fixed.parallelism>2</junit.jupiter.execution.parallel.config.fixed.parallelism>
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
        <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-member</artifactId><scope>test</scope></dependency>
        <!-- The S3 server for tests of backups. -->
        <dependency><groupId>io.github.robothy</groupId><artifactId>local-s3-rest</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><scope>test</scope></dependency>
        <!-- The web console is tested in Chromium. axe-core checks whether it is accessible. -->
        <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-support</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>selenium</artifactId><scope>test</scope></dependency>
        <!-- Helm itself renders the chart, as a library. The result is read into the types of the Kubernetes API. -->
        <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>linux-amd64</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-rbac</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>openshift-model-monitoring</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <profile>
      <id>rest</id>
      <activation><property><name>raftkv.rest</name></property></activation>
      <dependencies>
        <!-- Only for the order: the clusters of those modules' slow tests must not run beside these. -->
        <dependency>
          <groupId>io.raftkv</groupId><artifactId>raftkv-embedded</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>io.raftkv</groupId><artifactId>raftkv-member-spring-boot-starter</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
