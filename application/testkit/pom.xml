<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-testkit</artifactId>
  <name>RaftKV testkit</name>

  <properties><unpublished>false</unpublished><!-- The tests compute long enough to benefit from the optimising compiler. --><tests.jit>${computing.jit}</tests.jit><tests.parallelism>${concurrent.classes}</tests.parallelism><!-- Nothing else can be built meanwhile. --><classes.at.once>4</classes.at.once></properties>
  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-application</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <!-- For LogLines. Optional, because it would be the log of every test that uses the testkit. -->
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-params</artifactId><scope>compile</scope></dependency>
    <!-- Its own tests run the core together with these modules, on the fakes. -->
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-shards</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-recovery</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-folders</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- It shows the use cases to tests, whose modules are given access by add-exports. -->
          <compilerArgs combine.children="append"><arg>-Xlint:-exports</arg></compilerArgs>
        </configuration>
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
