<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-bootstrap-config</artifactId>
  <name>RaftKV configuration</name>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-time</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-errno</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-trust</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap-access</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-backup</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-keys</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-http</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-raft</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.github.hakky54</groupId><artifactId>ayza</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-api</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId></plugin>
      <!-- The tests shake hands as the peers' port does. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>--add-exports</arg><arg>io.raftkv.adapters.raft/io.raftkv.adapters.raft.rpc=io.raftkv.bootstrap.config</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>
            @{coverage.jvm} ${brief.jvm} ${mocks.jvm}
            --add-exports io.raftkv.adapters.raft/io.raftkv.adapters.raft.rpc=io.raftkv.bootstrap.config
          </argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
