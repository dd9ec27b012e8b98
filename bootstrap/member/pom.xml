<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-member</artifactId>
  <name>RaftKV member inside a Java service</name>

  <properties>
    <unpublished>false</unpublished>
    <!-- The JDK keeps classes in soft references, which would hide whether a program can be unloaded. -->
    <tests.jit>${quick.jit} -XX:SoftRefLRUPolicyMSPerMB=0</tests.jit>
  </properties>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-client</artifactId></dependency>
    <!-- The server is packed into the jar with its libraries, so that no BOM of a program changes their versions. -->
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The tests run on the class path, as most programs do. -->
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
      <!-- These tests use the jar, and so the server in it. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <useModulePath>false</useModulePath>
          <redirectTestOutputToFile>${raftkv.quiet}</redirectTestOutputToFile>
          <classpathDependencyExcludes><exclude>io.raftkv:raftkv-bootstrap</exclude></classpathDependencyExcludes>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>server</id>
            <phase>prepare-package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${build.java}</executable>
              <arguments>
                <argument>-XX:+UseSerialGC</argument><argument>${quick.jit}</argument>
                <argument>${project.basedir}/src/build/java/PackServer.java</argument>
                <argument>${project.basedir}/../target/lib</argument>
                <argument>${project.version}</argument>
                <argument>${project.build.directory}/packed</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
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
