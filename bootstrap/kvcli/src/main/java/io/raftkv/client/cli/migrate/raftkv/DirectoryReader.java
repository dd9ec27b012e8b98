package io.raftkv.client.cli.migrate.raftkv;

import static io.raftkv.client.cli.migrate.raftkv.ConfigurationImport.key;
import static io.raftkv.client.cli.migrate.raftkv.ConfigurationImport.refusal;
import static io.raftkv.client.cli.migrate.raftkv.ConfigurationImport.refuseTooLarge;

import com.google.protobuf.ByteString;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.migrate.KeyState;
import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Reads each file below a directory as the value of a key that is a prefix and its path. */
final class DirectoryReader extends SimpleFileVisitor<Path> {
  private final Path root;
  private final String prefix;
  private final List<KeyState> keys = new ArrayList<>();
  private long bytes;
  private boolean hasHidden;

  DirectoryReader(Path root, String prefix) {
    this.root = root;
    this.prefix = prefix;
  }

  /** Returns the keys in their order. Call this once. */
  List<KeyState> read() throws IOException {
    Files.walkFileTree(root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, this);
    keys.sort(Comparator.comparing(KeyState::key, ByteString.unsignedLexicographicalComparator()));
    return keys;
  }

  /** Returns whether a name was left out because it begins with a dot. */
  boolean hasHidden() {
    return hasHidden;
  }

  @Override
  public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
    return isHidden(directory) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
    String name = root.relativize(file).toString();
    String shown = TerminalText.printable(file.toString());
    if (isHidden(file)) {
      return FileVisitResult.CONTINUE;
    }
    if (!attributes.isRegularFile()) {
      throw refusal(shown + " is neither a file nor a directory");
    }
    if (name.contains("\ufffd")) {
      throw refusal("the name of " + shown + " is not text in the encoding of your locale");
    }
    bytes += name.length() + attributes.size();
    refuseTooLarge(root, bytes);
    try {
      keys.add(key(ByteString.copyFromUtf8(prefix + name), Files.readAllBytes(file)));
    } catch (IOException e) {
      return visitFileFailed(file, e);
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException why) {
    if (isHidden(file)) {
      return FileVisitResult.CONTINUE;
    }
    throw why instanceof FileSystemLoopException
        ? refusal(TerminalText.printable(file.toString()) + " is a link to a directory above it")
        : FileImport.unreadable(file, why);
  }

  private boolean isHidden(Path path) {
    boolean isHidden = !path.equals(root) && String.valueOf(path.getFileName()).startsWith(".");
    hasHidden |= isHidden;
    return isHidden;
  }
}
