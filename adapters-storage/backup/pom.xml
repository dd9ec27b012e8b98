<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-adapters-backup</artifactId>
  <name>RaftKV backup adapters</name>

  <properties><mocks.jvm>${mockito.agent}</mocks.jvm></properties>
  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-trust</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-application</artifactId></dependency>
    <dependency><groupId>com.exceptionfactory.jagged</groupId><artifactId>jagged-framework</artifactId></dependency>
    <dependency><groupId>com.exceptionfactory.jagged</groupId><artifactId>jagged-x25519</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sso</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>ssooidc</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.github.robothy</groupId><artifactId>local-s3-rest</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.mockito</groupId><artifactId>mockito-junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId></plugin>
      <!-- The tests use the JDK's small HTTP server, which the product does not need. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>--add-modules</arg><arg>jdk.httpserver</arg>
                <arg>--add-reads</arg><arg>io.raftkv.adapters.backup=jdk.httpserver</arg>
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
            @{coverage.jvm} ${brief.jvm} ${mocks.jvm} --add-modules jdk.httpserver --add-reads io.raftkv.adapters.backup=jdk.httpserver
          </argLine>
          <environmentVariables><AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED></environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
