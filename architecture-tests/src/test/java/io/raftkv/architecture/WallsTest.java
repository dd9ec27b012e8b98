package io.raftkv.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.library.GeneralCodingRules;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The rules for dependencies between packages, and a few rules for classes. */
final class WallsTest {
  private static final String DOMAIN = "io.raftkv.domain..";
  private static final String APPLICATION = "io.raftkv.application..";
  private static final List<String> ADAPTERS =
      List.of("storage", "backup", "keys", "http", "raft", "grpc");
  private static final JavaClasses CLASSES = House.imported();

  private static final Pattern HEAP_SIZE =
      Pattern.compile("java.lang.(Runtime.maxMemory|management.MemoryUsage.getMax)\\(\\)");

  /** The beginnings of the full names of the JDK's members that read a clock, wait, or draw. */
  private static final Pattern AMBIENT =
      Pattern.compile(
          String.join(
              "|",
              "java.lang.System.(nanoTime|currentTimeMillis)",
              "java.time.\\w+.(now\\(|system)",
              "java.lang.Thread.(sleep|join\\(\\w)",
              "java.lang.Object.wait\\(long",
              "java.util.Timer",
              "java.util.concurrent.(ForkJoinPool|locks.LockSupport|TimeUnit.(sleep|timed))",
              "java.util.concurrent.\\w+.(delayedExecutor|orTimeout|completeOnTimeout)",
              "java.util.concurrent.[\\w.]+.(get|poll|offer|await|try)\\w*\\(.*TimeUnit",
              "java.util.concurrent.locks.Condition.await(Nanos|Until)",
              "java.[\\w.]+.parallel(Stream)?\\(",
              "java.lang.(Strict)?Math.random",
              "java.util.UUID.randomUUID",
              "java.util.Collections.shuffle\\(java.util.List\\)",
              "java.util.(Splittable)?Random.<init>\\(\\)",
              "java.util.random.RandomGenerator.(getDefault|of)",
              "java.util.concurrent.ThreadLocalRandom",
              "java.security.SecureRandom"));

  @Test
  void importsTheClassesThatTheRulesCheck() {
    assertTrue(CLASSES.size() > 150, "only " + CLASSES.size() + " classes were imported");
    for (String part :
        List.of(
            "domain.state",
            "application.store",
            "adapters.storage.wal",
            "adapters.http",
            "bootstrap.node",
            "client.cli")) {
      assertTrue(CLASSES.containPackage("io.raftkv." + part), part);
    }
  }

  @Test
  void theDomainDependsOnlyOnTheJdk() {
    classes()
        .that()
        .resideInAPackage(DOMAIN)
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(
                DOMAIN,
                "java.lang..",
                "java.util..",
                "java.nio",
                "java.nio.charset",
                "java.security",
                "org.jspecify.."))
        .check(CLASSES);
  }

  @Test
  void theApplicationDependsOnlyOnTheDomain() {
    classes()
        .that()
        .resideInAPackage(APPLICATION)
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(APPLICATION, DOMAIN, "java..", "javax..", "org.jspecify.."))
        .check(CLASSES);
  }

  /** A simulation can replace only what comes through a port. */
  @Test
  void theApplicationGetsTimeAndRandomNumbersThroughPorts() {
    noClasses()
        .that()
        .resideInAPackage(APPLICATION)
        .should()
        .accessTargetWhere(
            describe(
                "a clock, timer, pool or source of random numbers of the JDK",
                access -> isAmbient(access.getTarget())))
        .check(CLASSES);
  }

  private static boolean isAmbient(AccessTarget target) {
    String name = target.getFullName();
    boolean usesCommonPool =
        name.matches("java.util.concurrent.Complet\\w+\\.\\w+Async\\(.*")
            && !name.endsWith("Executor)");
    return usesCommonPool || AMBIENT.matcher(name).lookingAt();
  }

  @Test
  void adaptersDoNotDependOnEachOther() {
    for (String adapter : ADAPTERS) {
      noClasses()
          .that()
          .resideInAPackage("io.raftkv.adapters." + adapter + "..")
          .should()
          .dependOnClassesThat(
              resideInAPackage("io.raftkv.adapters..")
                  .and(
                      com.tngtech.archunit.base.DescribedPredicate.not(
                          resideInAPackage("io.raftkv.adapters." + adapter + ".."))))
          .check(CLASSES);
    }
  }

  @Test
  void mostLibrariesAreUsedByOnePackage() {
    onlyOneUses("io.raftkv.adapters.raft..", "org.apache.ratis..");
    onlyOneUses("io.raftkv.adapters.http..", "io.undertow..", "org.xnio..");
    onlyOneUses("io.raftkv.adapters.backup..", "com.exceptionfactory..");
    onlyOneUses("io.raftkv.bootstrap..", "dagger..");
    onlyOneUses("io.raftkv.bootstrap.access..", "com.auth0..", "io.github.bucket4j..");
    onlyOneUses("io.raftkv.adapters.storage.codec..", "io.airlift..");
    onlyOneUses("io.raftkv.terminal..", "me.tongfei..");
    onlyOneUses("io.raftkv.client.shedlock..", "net.javacrumbs..");
    onlyTheseUse(
        "org.springframework..",
        "io.raftkv.client.spring..",
        "io.raftkv.client.integration..",
        "io.raftkv.member.spring..");
    onlyOneUses("io.raftkv.bootstrap.tls..", "nl.altindag..");
  }

  @Test
  void someLibrariesAreUsedBySeveralPackages() {
    String access = "io.raftkv.bootstrap.access..";
    onlyTheseUse("com.github.benmanes..", "io.raftkv.adapters.storage..", access);
    onlyTheseUse("org.yaml..", "io.raftkv.bootstrap..", "io.raftkv.formats..");
    onlyTheseUse("software.amazon..", "io.raftkv.adapters.backup..", "io.raftkv.adapters.keys..");
    onlyTheseUse(
        "io.grpc..",
        "io.raftkv.adapters.grpc..",
        "io.raftkv.protocol..",
        "io.raftkv.client..",
        "io.raftkv.benchmarks..");
    onlyTheseUse(
        "io.micrometer..",
        "io.raftkv.bootstrap..",
        "io.raftkv.client.micrometer..",
        "io.raftkv.client.spring..",
        "io.raftkv.member..");
    onlyTheseUse(
        "org.bouncycastle..",
        access,
        "io.raftkv.bootstrap.tls..",
        "io.raftkv.trust.issue..",
        "io.raftkv.testkit.tls..");
  }

  /** The JDK's trust manager ignores the limits of an authority. */
  @Test
  void authoritiesAreTrustedInOnePlace() {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            "io.raftkv.trust..", "io.raftkv.testkit..", "io.raftkv.benchmarks..")
        .should()
        .dependOnClassesThat()
        .haveSimpleName("TrustManagerFactory")
        .check(CLASSES);
  }

  private static void onlyTheseUse(String technology, String... owners) {
    noClasses()
        .that()
        .resideOutsideOfPackages(owners)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(technology)
        .check(CLASSES);
  }

  private static void onlyOneUses(String owner, String... technology) {
    noClasses()
        .that()
        .resideOutsideOfPackage(owner)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(technology)
        .check(CLASSES);
  }

  @Test
  void onlySomePackagesUseFiles() {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            "io.raftkv.adapters.storage..",
            "io.raftkv.adapters.backup..",
            "io.raftkv.adapters.keys..",
            "io.raftkv.adapters.raft..",
            "io.raftkv.bolt..",
            "io.raftkv.bootstrap..",
            "io.raftkv.client..",
            "io.raftkv.embedded..",
            "io.raftkv.member..",
            "io.raftkv.history..",
            "io.raftkv.testkit..",
            "io.raftkv.benchmarks..") // benchmarks create the folders that they measure
        .and()
        .doNotHaveSimpleName("ChunkedConduit") // its XNIO interface names FileChannel
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("java.nio.file..", "java.nio.channels..")
        .check(CLASSES);
  }

  @Test
  void theDomainIsDeterministic() {
    noClasses()
        .that()
        .resideInAPackage(DOMAIN)
        .should()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(System.class, "getenv")
        .orShould()
        .callMethod(Math.class, "random")
        .orShould()
        .callMethod(java.util.UUID.class, "randomUUID") // commands carry random ids
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(
            Thread.class,
            Executor.class,
            java.util.Random.class,
            java.util.Locale.class,
            java.util.concurrent.ThreadLocalRandom.class)
        .check(CLASSES);
    noFields()
        .that()
        .areDeclaredInClassesThat()
        .resideInAPackage(DOMAIN)
        .should()
        .haveRawType(java.util.HashMap.class)
        .orShould()
        .haveRawType(java.util.HashSet.class)
        .check(CLASSES);
  }

  /** A limit that is derived elsewhere would be missing from the sum that HeapBudgetTest checks. */
  @Test
  void onlyTheHeapBudgetDividesTheHeap() {
    JavaClasses server =
        CLASSES.that(
            resideOutsideOfPackages(
                "io.raftkv.bootstrap.tools..", // programs with a heap of their own
                "io.raftkv.bootstrap.etcd.convert..",
                "io.raftkv.adapters.storage.offline..",
                "io.raftkv.client..",
                "io.raftkv.benchmarks..",
                "io.raftkv.embedded..")); // divides a test's heap among its servers
    noClasses()
        .that()
        .doNotHaveSimpleName("HeapBudget")
        .should()
        .accessTargetWhere(
            describe(
                "the size of the heap",
                access -> HEAP_SIZE.matcher(access.getTarget().getFullName()).matches()))
        .check(server);
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(HeapBudget|GcMonitor|HeapGuard|StartupErrors)") // for messages
        .should()
        .accessTargetWhere(target(name("processBytes")))
        .check(server);
  }

  /** The simulation could replace nothing else. */
  @Test
  void theCoreModulesKnowOnlyPortsAndOptions() {
    classes()
        .that()
        .resideInAPackage("io.raftkv.bootstrap.core..")
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(
                "io.raftkv.bootstrap.core..",
                APPLICATION,
                DOMAIN,
                "java..",
                "dagger..",
                "jakarta.inject..",
                "org.jspecify.."))
        .check(CLASSES);
  }

  @Test
  void oneClassCreatesEachPartOfANode() {
    for (String part :
        List.of(
            "application.shard.host.ReplicaHost",
            "application.access.UserAuth",
            "application.cluster.WriteGate",
            "bootstrap.core.NodeTasks")) {
      List<String> creators =
          CLASSES.get("io.raftkv." + part).getConstructorCallsToSelf().stream()
              .map(call -> call.getOriginOwner().getPackageName())
              .filter(name -> !name.startsWith("io.raftkv.testkit"))
              .toList();
      assertEquals(List.of("io.raftkv.bootstrap.core"), creators, part);
    }
  }

  /** Everybody else gets {@code ClusterState}, or the part of the group that it needs. */
  @Test
  void onlyTheShardsOpenTheFirstGroup() {
    List<String> callers =
        CLASSES.stream()
            .flatMap(type -> type.getAccessesFromSelf().stream())
            .filter(
                access ->
                    access
                        .getTarget()
                        .getFullName()
                        .matches(".*\\.(LocalReplicas|ReplicaHost)\\.first\\(\\)"))
            .map(access -> access.getOriginOwner().getName())
            .toList();
    assertTrue(!callers.isEmpty() && callers.size() < 20, callers::toString);
    assertEquals(
        List.of(),
        callers.stream().filter(name -> !name.startsWith("io.raftkv.application.shard.")).toList());
  }

  @Test
  void packagesHaveNoCycles() {
    slices().matching("io.raftkv.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void classNamesAreSpecific() {
    noClasses()
        .should()
        .haveNameMatching(".*(Manager|Util|Utils|Helper|Impl|Common|Misc|Base|Processor)")
        .check(CLASSES);
  }

  @Test
  void recordsHoldNoArrays() {
    noFields()
        .that()
        .areDeclaredInClassesThat()
        .areRecords()
        .and()
        .areNotStatic()
        .should()
        .haveRawType(byte[].class)
        .orShould()
        .haveRawType(Object[].class)
        .check(CLASSES);
  }

  @Test
  void portsDeclareOnlySpecificExceptions() {
    methods()
        .that()
        .areDeclaredInClassesThat()
        .resideInAnyPackage("io.raftkv.application..port..", "io.raftkv.application.api..")
        .should()
        .notDeclareThrowableOfType(Exception.class)
        .andShould()
        .notDeclareThrowableOfType(Throwable.class)
        .check(CLASSES);
  }

  @Test
  void onlySomeClassesCreateThreads() {
    String owners =
        String.join(
            "|",
            "io.raftkv.adapters.storage.wal.(WriteAheadLog|WalThreads)",
            "io.raftkv.adapters.storage.member.MemberSnapshots",
            "io.raftkv.adapters.keys.ServiceCall",
            "io.raftkv.adapters.backup.PartSender",
            "io.raftkv.adapters.http.routes.admin.StandbyRoutes",
            "io.raftkv.adapters.grpc.server.ServerSockets",
            "io.raftkv.adapters.raft.group.RaftThreads",
            "io.raftkv.adapters.raft.replica.ServerShutdown",
            "io.raftkv.adapters.raft.link.PeerThreads",
            "io.raftkv.bootstrap.ServiceStatus", // ends with the conversion
            "io.raftkv.bootstrap.node.TaskThreads",
            "io.raftkv.bootstrap.wiring.MachineModule",
            "io.raftkv.bootstrap.time.SystemScheduler", // end when idle
            "io.raftkv.adapters.grpc.server.LocalServer",
            "io.raftkv.member.(MemberThreads|RaftKvMember)",
            "io.raftkv.client.ClientThreads",
            "io.raftkv.client.spring.ImportRefresher", // ends with the application
            "io.raftkv.client.testing.FakeRaftKv",
            "io.raftkv.client.cli.command.lock.LeaseKeepAlive",
            "io.raftkv.client.cli.command.lock.LockSession",
            "io.raftkv.client.cli.migrate.CopiedLeases",
            "io.raftkv.client.cli.migrate.raftkv.RaftKvChanges",
            "io.raftkv.bootstrap.access.BcryptPasswords",
            "io.raftkv.bootstrap.http.NodeRequest", // ends with its request
            "io.raftkv.bootstrap.debug.FileJob", // end with their files
            "io.raftkv.bootstrap.etcd.TcpGateway", // end with their connections
            "io.raftkv.bootstrap.health.G1Sizer", // ends with its marking
            "io.raftkv.bootstrap.logging.QueuedAppender", // lasts as long as the process
            "io.raftkv.bootstrap.Main",
            "io.raftkv.bootstrap.tools.backup.DrillCommand"); // a shutdown hook
    noClasses()
        .that()
        .haveNameNotMatching(owners)
        .and()
        .resideOutsideOfPackages(
            "io.raftkv.testkit..", // the suites stop their threads
            "io.raftkv.benchmarks..") // as do the benchmarks
        .should()
        .callConstructor(Thread.class, Runnable.class, String.class)
        .orShould()
        .callMethod(Thread.class, "ofPlatform")
        .orShould()
        .callMethod(Thread.class, "ofVirtual")
        .orShould()
        .dependOnClassesThat()
        .haveFullyQualifiedName("java.util.concurrent.Executors")
        .check(CLASSES);
  }

  @Test
  void onlyEntryPointsWriteToTheConsole() {
    noClasses()
        .that()
        .doNotHaveFullyQualifiedName("io.raftkv.bootstrap.Main")
        .and()
        .doNotHaveFullyQualifiedName("io.raftkv.benchmarks.Benchmarks")
        .and()
        .doNotHaveFullyQualifiedName("io.raftkv.benchmarks.zookeeper.DoomedLeader")
        .and()
        .doNotHaveFullyQualifiedName("io.raftkv.bootstrap.tools.Tools") // runs for bin/raftkv
        .and()
        .resideOutsideOfPackage("io.raftkv.client.cli..")
        .should(GeneralCodingRules.ACCESS_STANDARD_STREAMS)
        .check(CLASSES);
    GeneralCodingRules.NO_CLASSES_SHOULD_USE_JAVA_UTIL_LOGGING.check(CLASSES);
    GeneralCodingRules.NO_CLASSES_SHOULD_USE_FIELD_INJECTION.check(CLASSES);
  }
}
