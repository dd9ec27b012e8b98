<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-bootstrap-etcd</artifactId>
  <name>RaftKV in the place of etcd</name>

  <properties><tests.parallelism>${concurrent.classes}</tests.parallelism></properties>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap-tools</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-grpc-etcd</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bolt</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-protocol-etcd</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The tests play a discovery service, and use packages that other modules keep to themselves. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <useModulePath>false</useModulePath>
              <!-- The tests of the peers' flags shake hands as those of the settings do. -->
              <compileSourceRoots>
                <root>${project.basedir}/src/test/java</root>
                <root>${project.basedir}/../config/src/test/java/io/raftkv/bootstrap/tls/handshake</root>
              </compileSourceRoots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration><useModulePath>false</useModulePath></configuration>
      </plugin>
    </plugins>
  </build>
</project>
