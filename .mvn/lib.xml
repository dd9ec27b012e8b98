<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>lib</id>
  <formats>
    <format>dir</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <dependencySets>
    <dependencySet>
      <scope>runtime</scope>
      <!-- These are empty, or have only annotations for compilers. "list-of-lib" in bootstrap/pom.xml leaves them out, too. -->
      <excludes>
        <exclude>*:animal-sniffer-annotations</exclude>
        <exclude>com.google.android:annotations</exclude>
        <exclude>*:error_prone_annotations</exclude>
        <exclude>*:grpc-context</exclude>
        <exclude>*:j2objc-annotations</exclude>
        <exclude>*:jsr305</exclude>
        <exclude>*:listenablefuture</exclude>
      </excludes>
      <outputFileNameMapping>${artifact.artifactId}-${artifact.version}${dashClassifier?}.${artifact.extension}</outputFileNameMapping>
    </dependencySet>
  </dependencySets>
</assembly>
