package io.raftkv.architecture;

import static japicmp.model.JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE;
import static japicmp.model.JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE;
import static japicmp.model.JApiCompatibilityChangeType.SUPERCLASS_REMOVED;
import static java.lang.classfile.ClassFile.ACC_ABSTRACT;
import static java.lang.classfile.ClassFile.ACC_FINAL;
import static java.lang.classfile.ClassFile.ACC_INTERFACE;
import static java.lang.classfile.ClassFile.ACC_PUBLIC;
import static java.lang.constant.ConstantDescs.MTD_void;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.filter.ClassFilter;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiCompatibilityChangeType;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks with japicmp that programs written for the kept {@link PublicApi} still link and compile.
 * {@code keep-api.sh} keeps that of the last release.
 */
final class CompatibilityTest {
  private static final Path KEPT = House.ROOT.resolve("architecture-tests/src/test/resources/api");

  /** The changes that break only those who implement an interface. */
  private static final Set<JApiCompatibilityChangeType> NEW_ABSTRACT_METHOD =
      Set.of(METHOD_ADDED_TO_INTERFACE, METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE);

  /** The breaks since the kept release. No example of the manual uses these members. */
  private static final List<String> ANNOUNCED =
      List.of(
          "io.raftkv.application.port.log.SnapshotStore.keepsHistory: METHOD_REMOVED",
          "io.raftkv.member.spring.MemberProperties.<init>: CONSTRUCTOR_REMOVED");

  @TempDir Path folder;

  static List<Path> releases() throws IOException {
    try (Stream<Path> kept = Files.list(KEPT)) {
      return kept.toList();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void publicTypesOnlyGainMembers(Path release) throws IOException {
    Path before = folder.resolve("before.jar");
    try (InputStream in = new GZIPInputStream(Files.newInputStream(release))) {
      Files.copy(in, before);
    }
    Path now = folder.resolve("now.jar");
    PublicApi.write(House.ROOT, Files.newOutputStream(now));

    List<JApiClass> types = compare(before, now);
    assertTrue(types.size() > 100, "only " + types.size() + " types were compared");
    List<String> breaks = breaks(types);
    assertEquals(ANNOUNCED, breaks, "docs/upgrades.md must name each break");
  }

  @Test
  void theManualNamesThePublicTypesOfTheServer() throws IOException {
    String manual = Files.readString(House.ROOT.resolve("docs/upgrades.md"));
    String section =
        manual.substring(manual.indexOf("### Public Java types"), manual.indexOf("## The formats"));
    Set<String> compared = PublicApi.signatures(House.ROOT).keySet();
    for (String name : PublicApi.OF_SERVER) {
      assertTrue(compared.contains("io/raftkv/" + name), name + " is gone");
      assertTrue(
          section.contains("`" + name.replaceAll(".*/", "") + "`"), "upgrades.md lacks " + name);
    }
  }

  @Test
  void aRemovedMethodAndANewAbstractOneAreBreaks() throws IOException {
    int noBody = ACC_PUBLIC | ACC_ABSTRACT;
    Path before = port("before.jar", Map.of("stays", noBody, "goes", noBody));
    Path now = port("now.jar", Map.of("stays", noBody, "required", noBody, "optional", ACC_PUBLIC));
    assertEquals(
        List.of("Port.goes: METHOD_REMOVED", "Port.required: METHOD_ADDED_TO_INTERFACE"),
        breaks(compare(before, now)));
  }

  @Test
  void aNewAbstractMethodBreaksOnlyAClassThatProgramsCanExtend() throws IOException {
    int noBody = ACC_PUBLIC | ACC_ABSTRACT;
    Map<String, Consumer<ClassBuilder>> types = new HashMap<>();
    ClassDesc port = ClassDesc.of("Port");
    types.put("Open", type -> type.withFlags(noBody).withInterfaceSymbols(port));
    types.put("Final", type -> type.withFlags(ACC_PUBLIC | ACC_FINAL).withInterfaceSymbols(port));
    types.put("Port", anInterface(Map.of()));
    Path before = jar("before.jar", types);
    types.put("Port", anInterface(Map.of("required", noBody)));
    assertEquals(
        List.of(
            "Open: METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE",
            "Port.required: METHOD_ADDED_TO_INTERFACE"),
        breaks(compare(before, jar("now.jar", types))));
  }

  @Test
  void aClassMayLoseOnlyASuperclassThatNoProgramCanName() throws IOException {
    Map<String, Consumer<ClassBuilder>> types = new HashMap<>();
    types.put("Hidden", type -> type.withFlags(0));
    types.put("Named", type -> type.withFlags(ACC_PUBLIC));
    types.put("Other", type -> type.withFlags(ACC_PUBLIC));
    types.put("OfHidden", subclassOf("Hidden"));
    types.put("OfNamed", subclassOf("Named"));
    Path before = jar("before.jar", types);
    types.put("OfHidden", subclassOf("Other"));
    types.put("OfNamed", subclassOf("Other"));
    assertEquals(
        List.of("OfNamed extends: SUPERCLASS_REMOVED"),
        breaks(compare(before, jar("now.jar", types))));
  }

  private static Consumer<ClassBuilder> subclassOf(String name) {
    return type -> type.withFlags(ACC_PUBLIC).withSuperclass(ClassDesc.of(name));
  }

  /** Returns an interface whose methods have these names and flags. */
  private static Consumer<ClassBuilder> anInterface(Map<String, Integer> methods) {
    return type -> {
      type.withFlags(ACC_PUBLIC | ACC_INTERFACE | ACC_ABSTRACT);
      methods.forEach((name, flags) -> type.withMethod(name, MTD_void, flags, _ -> {}));
    };
  }

  private Path port(String file, Map<String, Integer> methods) throws IOException {
    return jar(file, Map.of("Port", anInterface(methods)));
  }

  private Path jar(String file, Map<String, Consumer<ClassBuilder>> types) throws IOException {
    try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(folder.resolve(file)))) {
      for (var type : types.entrySet()) {
        jar.putNextEntry(new ZipEntry(type.getKey() + ".class"));
        jar.write(ClassFile.of().build(ClassDesc.of(type.getKey()), type.getValue()));
      }
    }
    return folder.resolve(file);
  }

  private static List<JApiClass> compare(Path before, Path now) throws IOException {
    JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
    options.setNoAnnotations(true);
    options.getClassPathEntries().add(now.toString());
    Set<String> skipped = unchangedProtocolTypes(before, now);
    options.getFilters().getExcludes().add((ClassFilter) type -> skipped.contains(type.getName()));
    return new JarArchiveComparator(options)
        .compare(
            new JApiCmpArchive(before.toFile(), "before"), new JApiCmpArchive(now.toFile(), "now"));
  }

  /** Returns the generated types that need no comparison, which would take most of the time. */
  private static Set<String> unchangedProtocolTypes(Path before, Path now) throws IOException {
    try (ZipFile old = new ZipFile(before.toFile());
        ZipFile current = new ZipFile(now.toFile())) {
      Set<String> types = new HashSet<>();
      for (ZipEntry type : old.stream().toList()) {
        ZipEntry same = current.getEntry(type.getName());
        if (type.getName().startsWith("io/raftkv/protocol/")
            && same != null
            && same.getCrc() == type.getCrc()) {
          types.add(type.getName().replace(".class", "").replace('/', '.'));
        }
      }
      return types;
    }
  }

  private static List<String> breaks(List<JApiClass> types) {
    List<String> breaks = new ArrayList<>();
    for (JApiClass type : types.stream().filter(type -> type.getOldClass().isPresent()).toList()) {
      addBreaks(breaks, type, "", type);
      addBreaks(breaks, type, " extends", type.getSuperclass());
      type.getInterfaces()
          .forEach(i -> addBreaks(breaks, type, " implements " + i.getFullyQualifiedName(), i));
      type.getConstructors().forEach(c -> addBreaks(breaks, type, ".<init>", c));
      type.getMethods().forEach(m -> addBreaks(breaks, type, "." + m.getName(), m));
      type.getFields().forEach(f -> addBreaks(breaks, type, "." + f.getName(), f));
    }
    return breaks.stream().sorted().toList();
  }

  private static void addBreaks(
      List<String> breaks, JApiClass type, String name, JApiCompatibility part) {
    for (JApiCompatibilityChange change : part.getCompatibilityChanges()) {
      boolean compatible = change.isBinaryCompatible() && change.isSourceCompatible();
      if (!compatible && canBeNoticed(type, change.getType())) {
        breaks.add(type.getFullyQualifiedName() + name + ": " + change.getType());
      }
    }
  }

  private static boolean canBeNoticed(JApiClass type, JApiCompatibilityChangeType change) {
    if (change == SUPERCLASS_REMOVED) {
      return type.getSuperclass().getOldSuperclass().stream()
          .allMatch(old -> Modifier.isPublic(old.getModifiers()));
    }
    return !(NEW_ABSTRACT_METHOD.contains(change) && isClosed(type));
  }

  /**
   * Returns whether users do not implement a type: it is sealed or final, or protoc implements it.
   */
  private static boolean isClosed(JApiClass type) {
    return type.getFullyQualifiedName().matches("io\\.raftkv\\.protocol\\..*OrBuilder")
        || type.getOldClass().filter(old -> Modifier.isFinal(old.getModifiers())).isPresent()
        || type.getOldClass()
            .map(old -> old.getClassFile2().getAttribute("PermittedSubclasses"))
            .isPresent();
  }
}
