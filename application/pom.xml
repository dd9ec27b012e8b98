<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-application</artifactId>
  <name>RaftKV application</name>

  <properties><unpublished>false</unpublished><tests.jit>${slow.jit}</tests.jit><mocks.jvm>${mockito.agent}</mocks.jvm><tests.parallelism>${concurrent.classes}</tests.parallelism></properties>
  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-domain</artifactId></dependency>
    <dependency><groupId>org.mockito</groupId><artifactId>mockito-junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId></plugin>
      <!-- The testkit is built after this module, so these tests compile its scheduler themselves. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/src/test/java</root>
                <root>${project.basedir}/testkit/src/main/java/io/raftkv/testkit/time</root>
              </compileSourceRoots>
              <!-- The module does not export that scheduler, which a fake in an exported package extends. -->
              <compilerArgs combine.children="append"><arg>-Xlint:-exports</arg></compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
