package io.raftkv.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The product's source files, compiled classes and module descriptors. */
final class House {
  static final Path ROOT = Path.of(System.getProperty("raftkv.root"));

  /** Whether golden files and generated pictures are rewritten instead of compared. */
  static final boolean REWRITE = Boolean.getBoolean("raftkv.rewrite");

  /** The folders of all product modules. */
  static final List<String> FOLDERS =
      List.of(
          "domain",
          "application",
          "application/shards",
          "application/recovery",
          "application/folders",
          "adapters-storage",
          "adapters-storage/backup",
          "bootstrap/bolt",
          "adapters-storage/keys",
          "adapters-http",
          "adapters-raft",
          "adapters-grpc",
          "adapters-grpc/etcd",
          "adapters-grpc/protocol",
          "adapters-grpc/protocol/etcd",
          "adapters-grpc/client",
          "adapters-grpc/client/testing",
          "bootstrap/spring",
          "bootstrap/kvcli",
          "bootstrap",
          "bootstrap/access",
          "bootstrap/config",
          "bootstrap/terminal",
          "bootstrap/tools",
          "bootstrap/etcd",
          "application/trust",
          "bootstrap/embedded",
          "bootstrap/member",
          "bootstrap/member/aws",
          "bootstrap/member/spring",
          "bootstrap/shedlock",
          "bootstrap/spring/integration",
          "application/errno",
          "application/formats",
          "application/testkit",
          "application/time",
          "architecture-tests/history",
          "bootstrap/benchmarks");

  private House() {}

  static Path classes(String folder) {
    return ROOT.resolve(folder).resolve("target/classes");
  }

  /** Returns all classes of the product except those that protoc, Dagger and JMH generated. */
  static JavaClasses imported() {
    return new ClassFileImporter()
        .withImportOption(location -> !location.contains("io/raftkv/protocol"))
        .withImportOption(location -> !location.contains("/Dagger"))
        .withImportOption(location -> !location.contains("/jmh_generated/"))
        .importPaths(FOLDERS.stream().map(House::classes).toArray(Path[]::new));
  }

  /** Returns the compiled module descriptors by module name. */
  static Map<String, ModuleDescriptor> descriptors() {
    Map<String, ModuleDescriptor> descriptors = new TreeMap<>();
    for (String folder : FOLDERS) {
      descriptors.put(folder, read(classes(folder).resolve("module-info.class")));
    }
    Map<String, ModuleDescriptor> byName = new TreeMap<>();
    descriptors.values().forEach(descriptor -> byName.put(descriptor.name(), descriptor));
    return byName;
  }

  private static ModuleDescriptor read(Path moduleInfo) {
    try (var in = Files.newInputStream(moduleInfo)) {
      return ModuleDescriptor.read(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the files of the project, without git's folder and what {@code .gitignore} names. */
  static List<Path> files() throws IOException {
    List<String> ignored = new ArrayList<>(List.of(".git"));
    for (String line : Files.readAllLines(ROOT.resolve(".gitignore"))) {
      String name = line.replaceFirst("/$", "");
      ignored.add(name.startsWith("/") ? name.substring(1) : "{,**/}" + name);
    }
    List<Path> files = new ArrayList<>();
    addFiles(
        ROOT,
        ignored.stream().map(glob -> ROOT.getFileSystem().getPathMatcher("glob:" + glob)).toList(),
        files);
    return files;
  }

  private static void addFiles(Path path, List<PathMatcher> ignored, List<Path> files)
      throws IOException {
    if (ignored.stream().anyMatch(glob -> glob.matches(ROOT.relativize(path)))) {
      return;
    }
    if (Files.isDirectory(path)) {
      try (Stream<Path> children = Files.list(path)) {
        for (Path child : children.sorted().toList()) {
          addFiles(child, ignored, files);
        }
      }
    } else {
      files.add(path);
    }
  }

  /** Returns all Java source files except generated ones. */
  static List<Path> sources() throws IOException {
    try (Stream<Path> files = Files.walk(ROOT)) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .filter(file -> !ROOT.relativize(file).toString().contains("target"))
          .sorted()
          .toList();
    }
  }
}
