package io.raftkv.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Loads all modules of the product into one module layer, and starts each kind of server in it. */
final class LayerIT {

  /** Leaves out ZooKeeper and what it brings: its jars share packages, and are no modules. */
  private static List<Path> modulesOfBenchmarks() throws IOException {
    String others = "(zookeeper|curator|netty|snappy-java|metrics-core|commons-io|audience)-.*";
    try (Stream<Path> jars = Files.list(House.ROOT.resolve("bootstrap/benchmarks/target/lib"))) {
      return jars.filter(jar -> !jar.getFileName().toString().matches(others)).toList();
    }
  }

  @Test
  void everyModuleAndEveryServerStarts() throws Exception {
    List<Path> path = new ArrayList<>(List.of(House.ROOT.resolve("bootstrap/target/lib")));
    path.addAll(modulesOfBenchmarks()); // not part of the distribution
    for (String library : List.of("embedded", "member", "member/aws")) { // nor are these
      path.add(House.classes("bootstrap/" + library));
    }
    path.add(House.ROOT.resolve("architecture-tests/target/layer-classes"));
    ModuleFinder finder = ModuleFinder.of(path.toArray(Path[]::new));
    Set<String> names =
        finder.findAll().stream()
            .map(module -> module.descriptor().name())
            .collect(Collectors.toSet());
    Set<String> product = new TreeSet<>(House.descriptors().keySet());
    product.remove("io.raftkv.testkit"); // needs JUnit
    product.remove("io.raftkv.history"); // only for tests
    product.remove("io.raftkv.client.testing"); // for the tests of users, with libraries of its own
    product.remove("io.raftkv.client.spring"); // needs Spring Boot
    product.remove("io.raftkv.member.spring"); // as does this
    product.remove("io.raftkv.client.integration"); // needs Spring Integration
    product.remove("io.raftkv.client.shedlock"); // needs ShedLock
    assertTrue(names.containsAll(product), names.toString());
    assertTrue(names.contains("org.apache.ratis"), names.toString());

    ModuleLayer boot = ModuleLayer.boot();
    Configuration configuration =
        boot.configuration().resolveAndBind(finder, ModuleFinder.of(), names);
    ModuleLayer layer =
        ModuleLayer.defineModulesWithOneLoader(
                configuration, List.of(boot), ClassLoader.getPlatformClassLoader())
            .layer();
    assertEquals(names.size(), layer.modules().size());

    ClassLoader loader = layer.findLoader("io.raftkv.layer");
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      Object answers =
          Class.forName("io.raftkv.layer.EveryServer", true, loader).getMethod("call").invoke(null);
      assertEquals(List.of("served", "found true"), answers);
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
