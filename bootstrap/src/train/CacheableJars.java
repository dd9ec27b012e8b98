import java.io.ByteArrayOutputStream;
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
import java.util.jar.Manifest;

/**
 * Changes the jars of the distribution that stand in the way of an AOT cache. The distribution's
 * jars must be on the class path.
 *
 * <p>Classes of Java 5 get the format of Java 8, because the JVM cannot put them into a cache. The
 * JVM would load the old classes and their subclasses from their modules. It would then refuse the
 * cached classes of the same packages ("sealing violation"), because the path of the modules in the
 * recording is a link.
 *
 * <p>Signed jars lose their signatures. No cache takes their classes, and Java 27 creates no cache
 * at all with such a jar on the module path. Bouncy Castle needs its signature only as a security
 * provider, and RaftKV does not use that.
 */
final class CacheableJars {
  private static final String JARS = "{javax.inject,picocli,bcpkix,bcprov,bcutil}-*.jar";
  private static final String SIGNATURE = "META-INF/[^/]+\\.(SF|DSA|RSA|EC)";
  private static final String NOTICE = "META-INF/CHANGES";
  private static final String CHANGES =
      "RaftKV removed any signature, and gave any classes of Java 5 the format of Java 8.\n";

  private CacheableJars() {}

  static void convertJars(Path lib) throws IOException {
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, JARS)) {
      for (Path jar : jars) {
        convert(jar);
      }
    }
  }

  private static void convert(Path jar) throws IOException {
    FileTime time = Files.getLastModifiedTime(jar);
    Path newer =
        Files.createTempFile(
            jar.toAbsolutePath().getParent().resolveSibling("libexec"), "jar", null);
    try (JarFile in = new JarFile(jar.toFile(), false);
        JarOutputStream out = new JarOutputStream(Files.newOutputStream(newer))) {
      if (in.getEntry(NOTICE) != null) {
        Files.delete(newer);
        return;
      }
      for (JarEntry entry : Collections.list(in.entries())) {
        try (InputStream content = in.getInputStream(entry)) {
          byte[] bytes = content.readAllBytes();
          if (entry.getName().equals(JarFile.MANIFEST_NAME)) {
            write(out, entry, withoutDigests(in.getManifest()));
          } else if (!entry.getName().matches(SIGNATURE)) {
            write(out, entry, entry.getName().endsWith(".class") ? convert(bytes) : bytes);
          }
        }
      }
      JarEntry notice = new JarEntry(NOTICE);
      notice.setLastModifiedTime(time);
      write(out, notice, CHANGES.getBytes(StandardCharsets.UTF_8));
    }
    Files.setLastModifiedTime(newer, time); // a cache fits only jars with the same time
    Files.setPosixFilePermissions(newer, Files.getPosixFilePermissions(jar));
    Files.move(newer, jar, StandardCopyOption.REPLACE_EXISTING);
  }

  private static byte[] withoutDigests(Manifest manifest) throws IOException {
    Manifest main = new Manifest();
    main.getMainAttributes().putAll(manifest.getMainAttributes());
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    main.write(bytes);
    return bytes.toByteArray();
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
