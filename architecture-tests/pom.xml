<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-architecture-tests</artifactId>
  <name>RaftKV architecture tests</name>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <!-- With -Draftkv.rewrite=true, the tests overwrite golden files and pictures with the current results. -->
    <raftkv.rewrite>false</raftkv.rewrite>
    <raftkv.report.skip>${skipTests}</raftkv.report.skip>
    <tests.parallelism>${concurrent.classes}</tests.parallelism>
  </properties>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-benchmarks</artifactId></dependency>
    <!-- japicmp loads the supertypes of the starters' and adapters' classes. -->
    <dependency>
      <groupId>org.springframework.boot</groupId><artifactId>spring-boot</artifactId><version>${spring-boot.version}</version><scope>test</scope>
      <!-- These would replace the server's versions. -->
      <exclusions><exclusion><groupId>io.micrometer</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.springframework.integration</groupId><artifactId>spring-integration-core</artifactId><version>${spring-integration.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>net.javacrumbs.shedlock</groupId><artifactId>shedlock-core</artifactId><version>${shedlock.version}</version><scope>test</scope></dependency>
    <!-- The tests read the classes of these modules, so they must be built first. -->
    <dependency>
      <groupId>io.raftkv</groupId><artifactId>raftkv-embedded</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId><artifactId>raftkv-spring-boot-starter</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId><artifactId>raftkv-member-spring-boot-starter</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId><artifactId>raftkv-spring-integration</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId><artifactId>raftkv-operator</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- This module is built last, because it reports on the tests of all others. -->
    <dependency>
      <groupId>io.raftkv</groupId><artifactId>raftkv-operator-tests</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId><artifactId>raftkv-system-tests</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId><artifactId>raftkv-race-tests</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftkv</groupId><artifactId>raftkv-simulation</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
    </dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><version>1.1.0</version><scope>test</scope>
      <!-- Only its reports need JAXB, and gRPC already brings Guava. -->
      <exclusions>
        <exclusion><groupId>com.google.guava</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>jakarta.xml.bind</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.glassfish.jaxb</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version><scope>test</scope></dependency>
    <dependency><groupId>com.google.googlejavaformat</groupId><artifactId>google-java-format</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The code that LayerIT calls inside the module layer is also a module. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- This module has only tests, so the folder of main classes does not exist. -->
          <compilerArgs combine.children="append"><arg>-Xlint:-path</arg></compilerArgs>
        </configuration>
        <executions>
          <execution>
            <!-- Runs in the package phase, because it compiles against the packed modules. -->
            <id>layer</id>
            <phase>package</phase>
            <goals><goal>compile</goal></goals>
            <configuration>
              <compileSourceRoots><root>${project.basedir}/src/layer/java</root></compileSourceRoots>
              <outputDirectory>${project.build.directory}/layer-classes</outputDirectory>
              <generatedSourcesDirectory>${project.build.directory}/generated-sources/layer</generatedSourcesDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- The linters read javac's trees. -->
          <argLine>
            @{coverage.jvm} ${brief.jvm} -Xms1g --sun-misc-unsafe-memory-access=allow
            --add-exports jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED
            --add-exports jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED
            --add-exports jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED
            --add-exports jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED
            --add-exports jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED
            --add-exports jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED
            --add-exports jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED
            --add-exports jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED
            --add-opens jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED
            --add-opens jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED
          </argLine>
          <systemPropertyVariables>
            <raftkv.root>${maven.multiModuleProjectDirectory}</raftkv.root>
            <raftkv.rewrite>${raftkv.rewrite}</raftkv.rewrite>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <raftkv.root>${maven.multiModuleProjectDirectory}</raftkv.root>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <!-- The linters bring their own copies of some annotations. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>dependencies</id>
            <phase>verify</phase>
            <configuration>
              <rules>
                <banDuplicateClasses>
                  <ignoreClasses combine.children="append">
                    <ignoreClass>javax.annotation.*</ignoreClass>
                    <ignoreClass>org.checkerframework.dataflow.qual.*</ignoreClass>
                  </ignoreClasses>
                </banDuplicateClasses>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Says what this run has left out. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>report</id>
            <phase>verify</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>${raftkv.report.skip}</skip>
              <executable>${build.java}</executable>
              <arguments>
                <argument>-cp</argument><argument>${project.build.testOutputDirectory}</argument>
                <argument>io.raftkv.architecture.RunReport</argument>
                <argument>${maven.multiModuleProjectDirectory}</argument>
                <argument>${maven.build.timestamp}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
