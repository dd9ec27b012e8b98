package io.raftkv.architecture;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.InnerClassesAttribute;
import java.lang.classfile.attribute.NestMembersAttribute;
import java.lang.classfile.attribute.RecordAttribute;
import java.lang.classfile.attribute.SourceFileAttribute;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.AccessFlag;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The types that users may compile against, as a jar of signatures: without method bodies and
 * private members. {@code keep-api.sh} runs this file from its source.
 */
final class PublicApi {
  /** The modules whose exported packages are public. */
  private static final Pattern MODULES =
      Pattern.compile(
          "io\\.raftkv\\.(client(\\.(spring|testing|shedlock|integration))?|protocol.*"
              + "|embedded|member.*)");

  /** The server's own types that docs/testing.md uses, with their nested types. */
  static final Set<String> OF_SERVER =
      Set.of(
          "application/api/Refusal",
          "application/api/admin/SnapshotReply",
          "application/port/backup/BackupStore",
          "application/port/log/AppendReply",
          "application/port/log/LogStart",
          "application/port/log/ReplicatedLog",
          "application/port/log/ReplicatedState",
          "application/port/log/SnapshotStore",
          "domain/command/CommandBatch",
          "domain/command/LogEntry",
          "testkit/ReplicatedLogContract",
          "testkit/backup/BackupStoreContract");

  private static final Pattern OWN_TYPE = Pattern.compile("io/raftkv/[\\w/$]+");

  /** Matches the files of named classes. Anonymous and local classes have a digit after a $. */
  private static final Pattern NAMED = Pattern.compile("(?!.*\\$\\d).*\\.class");

  private static final ClassFile CLASS_FILES =
      ClassFile.of(ClassFile.ConstantPoolSharingOption.NEW_POOL);

  private PublicApi() {}

  /** Takes the root of a compiled clone, and the {@code .jar.gz} file to write. */
  public static void main(String[] arguments) throws IOException {
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(arguments[1])))) {
      write(Path.of(arguments[0]), out);
    }
  }

  /**
   * Writes the jar, with the same bytes for the same classes. Its entries are not compressed,
   * because the classes resemble each other and shrink much more together.
   */
  static void write(Path root, OutputStream out) throws IOException {
    Map<String, byte[]> signatures = signatures(root);
    try (ZipOutputStream jar = new ZipOutputStream(out)) {
      jar.setLevel(Deflater.NO_COMPRESSION);
      for (Map.Entry<String, byte[]> type : signatures.entrySet()) {
        ZipEntry entry = new ZipEntry(type.getKey() + ".class");
        entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
        jar.putNextEntry(entry);
        jar.write(type.getValue());
      }
    }
  }

  /**
   * Returns the types of the public packages, and all types that their signatures lead to, by their
   * internal names. An {@linkplain #isInternal internal} type has no members here.
   */
  static Map<String, byte[]> signatures(Path root) throws IOException {
    TreeMap<String, Path> all = new TreeMap<>();
    Deque<String> due = new ArrayDeque<>();
    for (Path classes : compiledModules(root)) {
      Set<String> packages = publicPackages(classes);
      try (Stream<Path> files = Files.walk(classes)) {
        for (Path file : files.filter(PublicApi::isNamedClass).toList()) {
          String name = classes.relativize(file).toString().replace(".class", "");
          all.put(name, file);
          if (isOfServer(name)
              || packages.contains(name.replaceFirst("/[^/]*$", "").replace('/', '.'))) {
            due.add(name);
          }
        }
      }
    }
    Map<String, byte[]> signatures = new TreeMap<>();
    while (!due.isEmpty()) {
      String name = due.remove();
      Path file = all.get(name);
      if (file != null && !signatures.containsKey(name)) {
        ClassModel type = CLASS_FILES.parse(file);
        byte[] copy =
            isInternal(name)
                ? CLASS_FILES.build(
                    type.thisClass().asSymbol(), empty -> empty.withFlags(AccessFlag.PUBLIC))
                : CLASS_FILES.transformClass(type, PublicApi::copySignature);
        signatures.put(name, copy);
        if (type.flags().has(AccessFlag.PUBLIC) && !isInternal(name)) {
          namedBy(CLASS_FILES.parse(copy), all.navigableKeySet()).forEach(due::add);
        }
      }
    }
    return signatures;
  }

  private static boolean isOfServer(String name) {
    return OF_SERVER.contains(name.replaceAll("^io/raftkv/|\\$.*", ""));
  }

  /** Returns whether programs may pass the type on, but use none of its members. */
  private static boolean isInternal(String name) {
    return name.matches("io/raftkv/(domain|application|testkit)/.*") && !isOfServer(name);
  }

  /** Returns the types in the signatures of a type's members, its supertypes and its cases. */
  private static Stream<String> namedBy(ClassModel type, NavigableSet<String> all) {
    String own = type.thisClass().asInternalName();
    Stream<String> nested = all.subSet(own + "$", own + "%").stream();
    ClassModel bare =
        CLASS_FILES.parse(
            CLASS_FILES.transformClass(
                type, ClassTransform.dropping(part -> part instanceof InnerClassesAttribute)));
    return Stream.concat(
        nested,
        StreamSupport.stream(bare.constantPool().spliterator(), false)
            .filter(Utf8Entry.class::isInstance)
            .flatMap(text -> OWN_TYPE.matcher(((Utf8Entry) text).stringValue()).results())
            .map(MatchResult::group));
  }

  private static List<Path> compiledModules(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root, 6)) {
      return files
          .filter(file -> file.endsWith("target/classes/module-info.class"))
          .map(Path::getParent)
          .toList();
    }
  }

  private static Set<String> publicPackages(Path classes) throws IOException {
    byte[] bytes = Files.readAllBytes(classes.resolve("module-info.class"));
    ModuleDescriptor module = ModuleDescriptor.read(ByteBuffer.wrap(bytes));
    return module.exports().stream()
        .filter(exports -> MODULES.matcher(module.name()).matches() && !exports.isQualified())
        .map(ModuleDescriptor.Exports::source)
        .collect(Collectors.toSet());
  }

  private static boolean isNamedClass(Path file) {
    return NAMED.matcher(file.getFileName().toString()).matches();
  }

  private static void copySignature(ClassBuilder copy, ClassElement element) {
    switch (element) {
      case MethodModel method when isVisible(method.flags()) ->
          copy.transformMethod(method, MethodTransform.dropping(part -> part instanceof CodeModel));
      case FieldModel field when isVisible(field.flags()) -> copy.with(field);
      case MethodModel _, FieldModel _ -> {}
      case NestMembersAttribute _, RecordAttribute _, SourceFileAttribute _ -> {}
      default -> copy.with(element);
    }
  }

  private static boolean isVisible(AccessFlags flags) {
    return (flags.has(AccessFlag.PUBLIC) || flags.has(AccessFlag.PROTECTED))
        && !flags.has(AccessFlag.SYNTHETIC);
  }
}
