<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-ratis</artifactId>
  <name>Apache Ratis as one named module</name>
  <description>Ratis's jars share packages, so none of them can be a module; their union can.</description>

  <dependencies>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- Optional, so that no other module gets these jars: their contents are unpacked into this module's own jar. -->
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-common</artifactId><version>${ratis.version}</version><optional>true</optional></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version><optional>true</optional></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version><optional>true</optional></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server-api</artifactId><version>${ratis.version}</version><optional>true</optional></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-proto</artifactId><version>${ratis.version}</version><optional>true</optional></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-api</artifactId><version>${ratis.version}</version><optional>true</optional></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-thirdparty-misc</artifactId><version>${ratis.thirdparty.version}</version><optional>true</optional></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>merge-ratis</id>
            <phase>generate-resources</phase>
            <goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeGroupIds>org.apache.ratis</includeGroupIds>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
              <!--
                Left out: files that belong to a single jar or to other modules, and metrics that nobody reads,
                since the adapter has its own. It also has its own transport, so gRPC and Netty are left out, except
                for Netty's buffers and utilities.
                Classes of ours replace the named classes of Ratis; docs/adr/0001-ratis.md has the reasons.
              -->
              <excludes>org/apache/ratis/server/impl/LeaderElection$Executor.class,org/apache/ratis/util/AwaitToRun*,org/apache/ratis/util/JvmPauseMonitor*,META-INF/versions/**,META-INF/MANIFEST.MF,META-INF/maven/**,META-INF/services/**,META-INF/native*/**,META-INF/proguard/**,android/**,org/jspecify/**,google/**,org/apache/ratis/thirdparty/com/codahale/**,*.proto,org/apache/ratis/test/**,org/apache/ratis/proto/grpc/**,org/apache/ratis/proto/netty/**,org/apache/ratis/proto/*Grpc*,org/apache/ratis/thirdparty/io/grpc/**,org/apache/ratis/thirdparty/io/perfmark/**,org/apache/ratis/thirdparty/io/netty/bootstrap/**,org/apache/ratis/thirdparty/io/netty/channel/**,org/apache/ratis/thirdparty/io/netty/handler/**,org/apache/ratis/thirdparty/io/netty/internal/**,org/apache/ratis/thirdparty/io/netty/resolver/**</excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Compares the checksums of Ratis's classes, and changes single calls and modifiers in them. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>patch-ratis</id>
            <phase>process-resources</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${build.java}</executable>
              <arguments>
                <argument>-XX:+UseSerialGC</argument><argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-cp</argument><classpath/>
                <argument>src/build/java/PatchRatis.java</argument>
                <argument>src/build/checksums.txt</argument>
                <argument>${project.build.outputDirectory}</argument>
                <argument>${project.build.directory}/maven-status/maven-compiler-plugin/compile/default-compile/createdFiles.lst</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!--
            No static checks for this module. They would also see the merged classes a second time, on the class path.
          -->
          <compilerArgs combine.self="override"/>
          <fork>false</fork>
          <proc>none</proc>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
