<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>1.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-embedded</artifactId>
  <name>RaftKV in the process of a test</name>

  <dependencies>
    <dependency>
      <groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap</artifactId>
      <exclusions>
        <!-- The user's program chooses where SLF4J logs to. -->
        <exclusion><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId></exclusion>
        <exclusion><groupId>io.raftkv</groupId><artifactId>raftkv-kvcli</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-client</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><optional>true</optional></dependency>
    <!--
      The versions that this build manages do not reach a user's build, which would take older ones.
      Some of those do not work on the module path.
    -->
    <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-constraint</artifactId></dependency>
    <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-cpu</artifactId></dependency>
    <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-expression</artifactId></dependency>
    <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-function</artifactId></dependency>
    <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-net</artifactId></dependency>
    <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-os</artifactId></dependency>
    <dependency><groupId>io.smallrye.common</groupId><artifactId>smallrye-common-ref</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcutil-jdk18on</artifactId></dependency>
    <dependency><groupId>org.jboss.logging</groupId><artifactId>jboss-logging</artifactId></dependency>
    <dependency><groupId>org.wildfly.common</groupId><artifactId>wildfly-common</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The tests run on the class path, as those of most users do. Those of bootstrap run on the module path. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution><id>default-testCompile</id><configuration><useModulePath>false</useModulePath></configuration></execution>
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
