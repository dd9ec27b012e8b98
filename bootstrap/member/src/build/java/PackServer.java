import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * Packs the server's jars in the form that {@code PackedClasses} reads, into the folders {@code
 * server} and {@code aws}. Usage: {@code PackServer.java LIB VERSION TARGET}
 */
public final class PackServer {
  /** The size of a block. Larger ones compress little better, and take longer to read. */
  private static final int BLOCK_BYTES = 96 << 10;

  /** The oldest Java of the server, which chooses the classes of multi-release jars. */
  private static final Runtime.Version JAVA = Runtime.Version.parse("25");

  private static final Pattern JARS_OF_KVCLI =
      Pattern.compile("(jline|progressbar|java-diff-utils|raftkv-client|raftkv-kvcli)-.*");

  /**
   * Descriptions of jars, sources, native code that the server does not use, and the provider of
   * Bouncy Castle, which it never installs.
   */
  private static final Pattern UNUSED =
      Pattern.compile(
          "module-info.class|.*\\.(proto|java)|.*tcnative.*\\.(so|jnilib|dll)"
              + "|aircompressor/.*(lz4|snappy|bz2|libdeflate).*\\.(so|dylib)"
              + "|org/bouncycastle/(pqc/(crypto|jcajce|legacy|math)|jcajce/provider)/.*"
              + "|META-INF/((maven|native-image|versions|licenses?|proguard)/.*|[A-Z0-9.]+(.txt|.md)?)");

  /**
   * Log4j would otherwise keep the classes alive, by a shutdown hook and in the program's threads.
   */
  private static final String LOG4J =
      "log4j.shutdownHookEnabled=false\nlog4j2.enableThreadlocals=false\n";

  private final SortedMap<String, byte[]> classes = new TreeMap<>();
  private final Path folder;

  private PackServer(Path folder) {
    this.folder = folder;
  }

  public static void main(String[] arguments) throws IOException {
    Path target = Path.of(arguments[2]);
    delete(target);
    PackServer server = new PackServer(target.resolve("server"));
    PackServer aws = new PackServer(target.resolve("aws"));
    try (Stream<Path> files = Files.list(Path.of(arguments[0]))) {
      for (Path file : files.sorted().toList()) {
        if (!JARS_OF_KVCLI.matcher(file.getFileName().toString()).matches()) {
          try (JarFile jar = new JarFile(file.toFile(), false, ZipFile.OPEN_READ, JAVA)) {
            (isOfAws(jar) ? aws : server).add(jar);
          }
        }
      }
    }
    server.addResource("META-INF/raftkv/version", arguments[1].getBytes(StandardCharsets.UTF_8));
    server.addResource("log4j2.component.properties", LOG4J.getBytes(StandardCharsets.UTF_8));
    server.writeClasses();
    aws.writeClasses();
  }

  private static void delete(Path tree) throws IOException {
    if (Files.exists(tree)) {
      try (Stream<Path> files = Files.walk(tree)) {
        for (Path file : files.toList().reversed()) {
          Files.delete(file);
        }
      }
    }
  }

  private static boolean isOfAws(JarFile jar) {
    return jar.stream().anyMatch(entry -> entry.getName().startsWith("software/amazon/"));
  }

  private void add(JarFile jar) throws IOException {
    for (JarEntry entry : jar.versionedStream().toList()) {
      String name = entry.getName();
      if (!entry.isDirectory() && !UNUSED.matcher(name).matches()) {
        byte[] bytes = jar.getInputStream(entry).readAllBytes();
        if (name.endsWith(".class")) {
          classes.putIfAbsent(name.replaceFirst("\\.class$", "").replace('/', '.'), bytes);
        } else {
          addResource(name, bytes);
        }
      }
    }
  }

  /** Several jars may have a resource of one name. Each further copy lies in the next folder. */
  private void addResource(String name, byte[] bytes) throws IOException {
    int copy = 0;
    while (Files.exists(folder.resolve("resources-" + copy).resolve(name))) {
      copy++;
    }
    write(folder.resolve("resources-" + copy).resolve(name), bytes);
  }

  private void writeClasses() throws IOException {
    List<String> firstNames = new ArrayList<>();
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(block);
    for (Map.Entry<String, byte[]> one : classes.entrySet()) {
      if (block.size() == 0) {
        firstNames.add(one.getKey());
      }
      out.writeUTF(one.getKey());
      out.writeInt(one.getValue().length);
      out.write(one.getValue());
      if (block.size() >= BLOCK_BYTES || one.getKey().equals(classes.lastKey())) {
        write(folder.resolve("classes/" + (firstNames.size() - 1)), block.toByteArray());
        block.reset();
      }
    }
    Files.write(folder.resolve("classes/index"), firstNames);
  }

  private static void write(Path file, byte[] bytes) throws IOException {
    Files.createDirectories(file.getParent());
    Files.write(file, bytes);
  }
}
