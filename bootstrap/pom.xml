<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftkv</groupId>
    <artifactId>raftkv</artifactId>
    <version>2.0.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>raftkv-bootstrap</artifactId>
  <name>RaftKV bootstrap</name>

  <properties>
    <!-- If true, servers under test start without AOT caches, so the build need not record them first. -->
    <raftkv.cold>true</raftkv.cold>
    <!-- mvn -Prun sets this, because its build is not handed on. -->
    <raftkv.licenses.skip>false</raftkv.licenses.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap-access</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap-config</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-bootstrap-tools</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-storage</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-backup</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-http</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-raft</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-grpc</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-adapters-grpc-etcd</artifactId></dependency>
    <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-kvcli</artifactId></dependency>
    <dependency><groupId>com.google.dagger</groupId><artifactId>dagger</artifactId></dependency>
    <!-- Metrics are served as text, so the format in Protocol Buffers is left out. -->
    <dependency>
      <groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId>
      <exclusions><exclusion><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-formats</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>1.10.0</version><scope>runtime</scope></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-jul</artifactId></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-layout-template-json</artifactId></dependency>
    <!-- Ratis logs with SLF4J. XNIO logs with JBoss Logging, which finds Log4j by itself. -->
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <annotationProcessorPaths>
                <path><groupId>com.google.dagger</groupId><artifactId>dagger-compiler</artifactId><version>${dagger.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
          <!--
            The launcher runs on any Java, so that it can say which version is needed. It is compiled in a later phase
            than the module: until this module is packed, other modules use the classes that were compiled last.
          -->
          <execution>
            <id>launcher-for-any-java</id>
            <phase>prepare-package</phase>
            <goals><goal>compile</goal></goals>
            <configuration>
              <release>8</release>
              <compileSourceRoots><root>${project.basedir}/src/launcher/java8</root></compileSourceRoots>
              <outputDirectory>${project.build.directory}/launcher-classes</outputDirectory>
              <generatedSourcesDirectory>${project.build.directory}/generated-sources/launcher</generatedSourcesDirectory>
              <compilerArgs combine.self="override"><arg>-Xlint:all,-options</arg><arg>-Werror</arg></compilerArgs>
              <proc>none</proc>
            </configuration>
          </execution>
          <execution>
            <id>launcher-of-modules</id>
            <phase>prepare-package</phase>
            <goals><goal>compile</goal></goals>
            <configuration>
              <compileSourceRoots><root>${project.basedir}/src/launcher/java25</root></compileSourceRoots>
              <outputDirectory>${project.build.directory}/launcher-classes</outputDirectory>
              <generatedSourcesDirectory>${project.build.directory}/generated-sources/launcher</generatedSourcesDirectory>
              <useIncrementalCompilation>false</useIncrementalCompilation>
            </configuration>
          </execution>
          <!-- The training run of raftkv train, which must also work on a Java without a compiler. -->
          <execution>
            <id>training</id>
            <phase>prepare-package</phase>
            <goals><goal>compile</goal></goals>
            <configuration>
              <compileSourceRoots><root>${project.basedir}/src/train</root></compileSourceRoots>
              <outputDirectory>${project.build.directory}/train-classes</outputDirectory>
              <generatedSourcesDirectory>${project.build.directory}/generated-sources/train</generatedSourcesDirectory>
              <compilerArgs combine.children="append"><arg>-Xlint:-path,-serial</arg></compilerArgs>
              <proc>none</proc>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Delete the jars of earlier builds, which would be on the module path beside the new ones. -->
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
              <filesets>
                <fileset><directory>${project.build.directory}/lib</directory></fileset>
                <fileset><directory>${project.build.directory}/dist</directory></fileset>
                <fileset><directory>${project.build.directory}</directory><includes><include>built-from</include></includes></fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!--
        Lists the jars that lib must contain. The module descriptors are not enough: many libraries are needed
        although no descriptor requires them.
      -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>list-of-lib</id>
            <phase>prepare-package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>com.google.android</excludeGroupIds>
              <excludeArtifactIds>animal-sniffer-annotations,error_prone_annotations,grpc-context,j2objc-annotations,jsr305,listenablefuture</excludeArtifactIds>
              <prefix>lib</prefix>
              <fileSeparator>/</fileSeparator>
              <pathSeparator>:</pathSeparator>
              <outputFile>${project.build.directory}/launcher-classes/io/raftkv/launcher/lib.list</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>launcher-jar</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>${maven.multiModuleProjectDirectory}/.mvn/launcher-jar.xml</descriptor></descriptors>
              <finalName>raftkv</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <archive>
                <manifest><mainClass>io.raftkv.launcher.Launcher</mainClass></manifest>
                <manifestEntries><Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access></manifestEntries>
              </archive>
            </configuration>
          </execution>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>${maven.multiModuleProjectDirectory}/.mvn/lib.xml</descriptor></descriptors>
              <finalName>lib</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
            </configuration>
          </execution>
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>${maven.multiModuleProjectDirectory}/.mvn/dist.xml</descriptor></descriptors>
              <finalName>raftkv-${project.version}</finalName>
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
              <skip>${raftkv.licenses.skip}</skip>
              <executable>${build.java}</executable>
              <!-- The widest scope, because lib also has JSpecify, which is provided. -->
              <classpathScope>test</classpathScope>
              <arguments>
                <argument>-XX:+UseSerialGC</argument><argument>-XX:TieredStopAtLevel=1</argument>
                <argument>${maven.multiModuleProjectDirectory}/deploy/packages/Licenses.java</argument>
                <argument>${maven.multiModuleProjectDirectory}/deploy/packages/licenses</argument>
                <argument>${settings.localRepository}</argument>
                <classpath/>
                <argument>${project.build.directory}/dist/raftkv-${project.version}</argument>
              </arguments>
            </configuration>
          </execution>
          <!-- Records the AOT caches, which speed up the hundreds of server starts in the tests on real processes. -->
          <execution>
            <id>caches</id>
            <phase>pre-integration-test</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <skip>${raftkv.cold}</skip>
              <executable>${project.basedir}/src/train/make-dist.sh</executable>
              <arguments><argument>${project.build.directory}/dist/raftkv-${project.version}</argument></arguments>
              <!-- A short training run is enough for tests. -->
              <environmentVariables><TRAINING_SECONDS>1</TRAINING_SECONDS></environmentVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- A build without tests does not download their libraries. -->
    <profile>
      <id>tests</id>
      <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
      <dependencies>
        <dependency><groupId>io.raftkv</groupId><artifactId>raftkv-testkit</artifactId><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <!-- Java runs Start.java from its source. It is compiled here only for the linters. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>lint-start</id>
                <phase>prepare-package</phase>
                <goals><goal>compile</goal></goals>
                <configuration>
                  <compileSourceRoots><root>${project.basedir}/src/run</root></compileSourceRoots>
                  <outputDirectory>${project.build.directory}/run-classes</outputDirectory>
                  <generatedSourcesDirectory>${project.build.directory}/generated-sources/run</generatedSourcesDirectory>
                  <compilerArgs combine.children="append"><arg>-Xlint:-path</arg></compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Recording the AOT caches pays off for the many starts of the other tests, but not for the core. -->
    <profile>
      <id>rest</id>
      <activation><property><name>raftkv.rest</name></property></activation>
      <properties><raftkv.cold>${skipITs}</raftkv.cold></properties>
    </profile>
    <profile>
      <id>chosen-tests</id>
      <activation><property><name>it.test</name></property></activation>
      <properties><raftkv.cold>${skipITs}</raftkv.cold></properties>
    </profile>
  </profiles>
</project>
