package io.raftkv.architecture;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.NestMembersAttribute;
import java.lang.classfile.attribute.RecordAttribute;
import java.lang.classfile.attribute.SourceFileAttribute;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.AccessFlag;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The types that users may compile against, as a jar of signatures: without method bodies and
 * private members. {@code keep-api.sh} runs this file from its source.
 */
final class PublicApi {
  /** The modules whose exported packages are public. Of application, only two parts are. */
  private static final List<String> MODULES =
      List.of(
          "adapters-grpc/client",
          "bootstrap/spring",
          "adapters-grpc/client/testing",
          "adapters-grpc/protocol",
          "adapters-grpc/protocol/etcd",
          "application",
          "application/testkit",
          "bootstrap/embedded");

  private static final Pattern INTERNAL =
      Pattern.compile("io\\.raftkv\\.application\\.(?!(api|port)\\b).*");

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
    Map<String, byte[]> signatures = new TreeMap<>();
    for (String module : MODULES) {
      Path classes = root.resolve(module).resolve("target/classes");
      for (String name : publicPackages(classes)) {
        try (Stream<Path> files = Files.list(classes.resolve(name.replace('.', '/')))) {
          for (Path file : files.filter(PublicApi::isNamedClass).toList()) {
            ClassModel type = CLASS_FILES.parse(file);
            signatures.put(
                type.thisClass().asInternalName() + ".class",
                CLASS_FILES.transformClass(type, PublicApi::copySignature));
          }
        }
      }
    }
    try (ZipOutputStream jar = new ZipOutputStream(out)) {
      jar.setLevel(Deflater.NO_COMPRESSION);
      for (Map.Entry<String, byte[]> type : signatures.entrySet()) {
        ZipEntry entry = new ZipEntry(type.getKey());
        entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
        jar.putNextEntry(entry);
        jar.write(type.getValue());
      }
    }
  }

  private static List<String> publicPackages(Path classes) throws IOException {
    byte[] descriptor = Files.readAllBytes(classes.resolve("module-info.class"));
    return ModuleDescriptor.read(ByteBuffer.wrap(descriptor)).exports().stream()
        .filter(exports -> !exports.isQualified())
        .map(ModuleDescriptor.Exports::source)
        .filter(name -> !INTERNAL.matcher(name).matches())
        .toList();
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
