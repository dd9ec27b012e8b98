import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.Collections;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;

/**
 * Gives the classes of Java 5 in the distribution the format of Java 8, because the JVM cannot put
 * them into an AOT cache. The distribution's jars must be on the class path.
 *
 * <p>The JVM would load the old classes and their subclasses from their modules. It would then
 * refuse the cached classes of the same packages ("sealing violation"), because the path of the
 * modules in the recording is a link.
 */
final class NewerClasses {
  private static final String OLD_JARS = "{javax.inject,picocli}-*.jar";
  private static final String NOTICE = "META-INF/CHANGES";

  private NewerClasses() {}

  static void convertJars(Path lib) throws IOException {
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, OLD_JARS)) {
      for (Path jar : jars) {
        convert(jar);
      }
    }
  }

  private static void convert(Path jar) throws IOException {
    FileTime time = Files.getLastModifiedTime(jar);
    Path newer = Files.createTempFile(jar.toAbsolutePath().getParent(), "newer", null);
    try (JarFile in = new JarFile(jar.toFile());
        JarOutputStream out = new JarOutputStream(Files.newOutputStream(newer))) {
      if (in.getEntry(NOTICE) != null) {
        Files.delete(newer);
        return;
      }
      for (JarEntry entry : Collections.list(in.entries())) {
        try (InputStream content = in.getInputStream(entry)) {
          byte[] bytes = content.readAllBytes();
          write(out, entry, entry.getName().endsWith(".class") ? convert(bytes) : bytes);
        }
      }
      JarEntry notice = new JarEntry(NOTICE);
      notice.setLastModifiedTime(time);
      write(
          out,
          notice,
          "RaftKV gave the classes the format of Java 8.\n".getBytes(StandardCharsets.UTF_8));
    }
    Files.setLastModifiedTime(newer, time); // a cache fits only jars with the same time
    Files.setPosixFilePermissions(newer, Files.getPosixFilePermissions(jar));
    Files.move(newer, jar, StandardCopyOption.REPLACE_EXISTING);
  }

  private static void write(JarOutputStream out, JarEntry from, byte[] bytes) throws IOException {
    JarEntry entry = new JarEntry(from.getName());
    entry.setLastModifiedTime(from.getLastModifiedTime());
    out.putNextEntry(entry);
    out.write(bytes);
  }

  /** Returns the class with the stack maps that the newer format demands. */
  private static byte[] convert(byte[] old) {
    ClassFile format =
        ClassFile.of(
            ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(ClassLoader.getSystemClassLoader())));
    ClassModel model = format.parse(old);
    if (model.majorVersion() >= ClassFile.JAVA_6_VERSION) {
      return old;
    }
    ClassTransform newer =
        ClassTransform.dropping(element -> element instanceof ClassFileVersion)
            .andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL));
    return format.build(
        model.thisClass().asSymbol(),
        builder -> builder.withVersion(ClassFile.JAVA_8_VERSION, 0).transform(model, newer));
  }
}
