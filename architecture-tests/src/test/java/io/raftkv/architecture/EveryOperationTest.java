package io.raftkv.architecture;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.grpc.MethodDescriptor;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.protocol.v1.KVGrpc;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Asks for those steps of a new operation that the compiler cannot ask for: the APIs, the client
 * and the simulation. Each test lists the operations that its subject leaves out.
 */
final class EveryOperationTest {
  private static final JavaClass STORE = new ClassFileImporter().importClass(KeyValueStore.class);

  @Test
  void httpServesEveryRequest() {
    // HTTP compacts by CompactAll, and reads a revision through ChangeDiff.
    assertEquals(
        Set.of("Compact", "ReadRevision"), requestsNotMadeIn(House.classes("adapters-http")));
  }

  @Test
  void grpcServesEveryRequest() {
    // A batch is a transaction there. Only HTTP has the others.
    assertEquals(
        Set.of(
            "Batch",
            "BumpRevision",
            "CompactAll",
            "History",
            "ListChanges",
            "ListSizes",
            "ReadRevision"),
        requestsNotMadeIn(House.classes("adapters-grpc")));
  }

  @Test
  void theSimulationSendsEveryRequest() {
    assertEquals(
        Set.of("BumpRevision"),
        requestsNotMadeIn(House.ROOT.resolve("architecture-tests/simulation/target/test-classes")));
  }

  @Test
  void theClientCallsEveryMethod() {
    Set<String> called =
        classesIn(House.classes("adapters-grpc/client")).stream()
            .flatMap(type -> type.getMethodCallsFromSelf().stream())
            .filter(call -> call.getTargetOwner().isEquivalentTo(KVGrpc.class))
            .map(call -> call.getName())
            .collect(toSet());
    // Multiplex carries the client's puts.
    assertEquals(
        Set.of("PutEach"), methodsExcept(name -> called.contains("get" + name + "Method")));
  }

  @Test
  void theFakeServerServesEveryMethod() {
    Set<String> served =
        classesIn(House.classes("adapters-grpc/client/testing")).stream()
            .filter(type -> type.isAssignableTo(KVGrpc.KVImplBase.class))
            .flatMap(type -> type.getMethods().stream())
            .map(JavaCodeUnit::getName)
            .collect(toSet());
    // The fake has no shards to route to, and calls share no messages within a process.
    assertEquals(
        Set.of("GetRoutes", "Multiplex", "PutEach"),
        methodsExcept(name -> served.stream().anyMatch(name::equalsIgnoreCase)));
  }

  private static JavaClasses classesIn(Path folder) {
    return ArchConfiguration.withThreadLocalScope(
        configuration -> {
          // The names of other classes are enough, and reading them takes most of the time.
          configuration.setResolveMissingDependenciesFromClassPath(false);
          return new ClassFileImporter().importPath(folder);
        });
  }

  private static Set<String> methodsExcept(Predicate<String> isCovered) {
    return KVGrpc.getServiceDescriptor().getMethods().stream()
        .map(MethodDescriptor::getBareMethodName)
        .map(Objects::requireNonNull)
        .filter(isCovered.negate())
        .collect(toSet());
  }

  private static Set<String> requestsNotMadeIn(Path folder) {
    Set<String> created =
        classesIn(folder).stream()
            .flatMap(type -> type.getCodeUnits().stream())
            .flatMap(EveryOperationTest::createdBy)
            .map(JavaClass::getName)
            .collect(toSet());
    return Stream.of(KvRequest.class.getClasses())
        .filter(request -> request.isRecord() && !created.contains(request.getName()))
        .map(Class::getSimpleName)
        .collect(toSet());
  }

  /** Returns the types that the code creates itself, or through a method of the store. */
  private static Stream<JavaClass> createdBy(JavaCodeUnit code) {
    return Stream.concat(
        code.getConstructorCallsFromSelf().stream().map(call -> call.getTargetOwner()),
        code.getMethodCallsFromSelf().stream()
            .filter(call -> call.getTargetOwner().isEquivalentTo(KeyValueStore.class))
            .flatMap(
                call ->
                    STORE.getMethods().stream()
                        .filter(
                            method -> method.getFullName().equals(call.getTarget().getFullName())))
            .flatMap(EveryOperationTest::createdBy));
  }
}
