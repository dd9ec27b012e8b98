<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-operator</artifactId>
  <name>RaftKV operator for Kubernetes</name>

  <properties>
    <tests.jit>${slow.jit}</tests.jit>
    <operator-sdk.version>5.5.0</operator-sdk.version>
    <!-- The version that the Java Operator SDK is made for. -->
    <kubernetes-client.version>7.8.0</kubernetes-client.version>
    <!-- The parent manages a few of the client's models, which must have the client's version here. -->
    <kubernetes-model.version>${kubernetes-client.version}</kubernetes-model.version>
  </properties>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-time</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-trust</artifactId></dependency>
    <dependency>
      <groupId>io.javaoperatorsdk</groupId><artifactId>operator-framework-core</artifactId><version>${operator-sdk.version}</version>
      <exclusions><exclusion><groupId>io.fabric8</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- Uses the JDK's HTTP client instead of Vert.x. -->
    <dependency>
      <groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId><version>${kubernetes-client.version}</version>
      <exclusions><exclusion><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-vertx</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-jdk</artifactId><version>${kubernetes-client.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-layout-template-json</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Deletes the jars of earlier builds, which would be shipped beside the new ones. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>old-jars</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${project.build.directory}/dist</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>jar</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>${maven.multiModuleProjectDirectory}/.mvn/module-jar.xml</descriptor></descriptors>
              <appendAssemblyId>false</appendAssemblyId>
              <archive><manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest></archive>
            </configuration>
          </execution>
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>src/dist/dist.xml</descriptor></descriptors>
              <finalName>raftkv-operator-${project.version}</finalName>
              <outputDirectory>${project.build.directory}/dist</outputDirectory>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <!-- Adds NOTICE and the licence of each library to the distribution. -->
          <execution>
            <id>licenses</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${build.java}</executable>
              <!-- The widest scope, because lib also has JSpecify, which is provided. -->
              <classpathScope>test</classpathScope>
              <arguments>
                <argument>-XX:+UseSerialGC</argument><argument>-XX:TieredStopAtLevel=1</argument>
                <argument>${maven.multiModuleProjectDirectory}/deploy/packages/Licenses.java</argument>
                <argument>${maven.multiModuleProjectDirectory}/deploy/packages/licenses</argument>
                <argument>${settings.localRepository}</argument>
                <classpath/>
                <argument>${project.build.directory}/dist/raftkv-operator-${project.version}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
