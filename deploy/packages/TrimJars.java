import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes unused native libraries from the jars in a folder, and the messages of Google's own APIs,
 * of which gRPC needs only its errors. The jars then fit only Linux on processors like this one.
 *
 * <p>Usage: {@code java TrimJars.java FOLDER}
 */
final class TrimJars {
  private static final String OTHER_PROCESSOR =
      System.getProperty("os.arch").equals("aarch64") ? "x86_64" : "aarch_64";
  private static final Pattern FOREIGN =
      Pattern.compile(".*(\\.dll|\\.jnilib|\\.dylib|_" + OTHER_PROCESSOR + "\\.so)");

  private TrimJars() {}

  public static void main(String[] arguments) throws IOException {
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(arguments[0]), "*.jar")) {
      for (Path jar : jars) {
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
          removeForeign(content.getPath("META-INF/native"));
          removeAllButZstd(content.getPath("aircompressor"));
          if (jar.getFileName().toString().startsWith("proto-google-common-protos-")) {
            removeAllBut(content.getPath("com/google"), "rpc");
          }
        }
      }
    }
  }

  private static void removeAllBut(Path folder, String kept) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.startsWith(folder.resolve(kept))) {
          Files.delete(file);
        }
      }
    }
  }

  private static void removeAllButZstd(Path folder) throws IOException {
    if (Files.isDirectory(folder)) {
      removeAllBut(folder, "linux-" + System.getProperty("os.arch") + "/libzstd.so");
    }
  }

  private static void removeForeign(Path folder) throws IOException {
    if (Files.isDirectory(folder)) {
      try (Stream<Path> files = Files.list(folder)) {
        for (Path file :
            files.filter(path -> FOREIGN.matcher(path.toString()).matches()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
