<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-operator-tests</artifactId>
  <name>RaftKV operator tests</name>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <!-- The version of the Kubernetes client that the operator uses. -->
    <kubernetes-model.version>7.8.0</kubernetes-model.version>
    <!-- The distributions that play the images raftkv and raftkv-operator. -->
    <raftkv.server.dist>${maven.multiModuleProjectDirectory}/bootstrap/target/dist/raftkv-${project.version}</raftkv.server.dist>
    <raftkv.operator.dist>${maven.multiModuleProjectDirectory}/deploy/operator/target/dist/raftkv-operator-${project.version}</raftkv.operator.dist>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.fabric8</groupId><artifactId>kubernetes-client</artifactId><version>${kubernetes-model.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-vertx</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-jdk</artifactId><version>${kubernetes-model.version}</version><scope>test</scope></dependency>
    <!-- The client would log each request that fails while a test has killed the API server. -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>${slf4j.version}</version><scope>test</scope></dependency>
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
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Native access lets the tests open sockets in their network namespaces. -->
          <argLine>@{coverage.jvm} ${brief.jvm} --enable-native-access=ALL-UNNAMED</argLine>
          <systemPropertyVariables>
            <junit.jupiter.execution.timeout.default>20m</junit.jupiter.execution.timeout.default>
            <raftkv.root>${maven.multiModuleProjectDirectory}</raftkv.root>
            <raftkv.server.dist>${raftkv.server.dist}</raftkv.server.dist>
            <raftkv.operator.dist>${raftkv.operator.dist}</raftkv.operator.dist>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <!-- Most runs of CI build this module only in mvn verify. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions><execution><id>dependencies</id><phase>verify</phase></execution></executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- With -Draftkv.built, this module runs alone, on the distributions of an earlier build. -->
    <profile>
      <id>distributions</id>
      <activation><property><name>!raftkv.built</name></property></activation>
      <dependencies>
        <!-- The tests use no classes of these modules. They run the distributions, which must be built first. -->
        <dependency>
          <groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>io.raftkv</groupId><artifactId>raftkv-operator</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
