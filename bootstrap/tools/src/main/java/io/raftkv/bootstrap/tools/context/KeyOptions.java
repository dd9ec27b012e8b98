package io.raftkv.bootstrap.tools.context;

import io.raftkv.adapters.keys.KeySources;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.MemberFolder;
import io.raftkv.adapters.storage.keyring.StoredKeys;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.UnreadableBytesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option by which tools get the master key of encrypted folders and backups. */
public final class KeyOptions {
  public static final String NAME = "--encryption.key";

  @Option(
      names = NAME,
      paramLabel = "SOURCE",
      defaultValue = "${env:RAFTKV_ENCRYPTION__KEY:-}",
      description =
          "where the master key of encrypted data is, as for the server: file:PATH, env:NAME,"
              + " aws-kms:KEY or vault:URL. Default: the value of RAFTKV_ENCRYPTION__KEY")
  private String sources = "";

  @Spec private @Nullable CommandSpec command;

  /** Returns the option's value, which is empty if no key was given. */
  public String text() {
    return sources;
  }

  /** Returns the master keys; null if none were given. */
  public @Nullable MasterKeys masters() {
    try {
      KeySources parsed = KeySources.parse(sources);
      return parsed.isEmpty() ? null : parsed.openRetrying(System.getenv(), this::warn);
    } catch (IllegalArgumentException e) {
      throw new ToolException(ToolException.USAGE, NAME + " must be " + e.getMessage());
    }
  }

  private void warn(String line) {
    Objects.requireNonNull(command).commandLine().getErr().println(line);
  }

  /** Returns the keys of a data folder, which need not be encrypted. */
  public StoredKeys ofFolder(Path dataDir) throws IOException {
    try {
      return StoredKeys.of(MemberFolder.dataIn(dataDir), masters());
    } catch (UnreadableBytesException e) {
      throw ToolException.failed(String.valueOf(e.getMessage()));
    }
  }

  /** Returns the keys of a segment, snapshot or backup, which need not be encrypted. */
  public DataKeys ofFile(Path file) throws IOException {
    try {
      return StoredKeys.forFile(file, masters());
    } catch (UnreadableBytesException e) {
      throw ToolException.failed(String.valueOf(e.getMessage()));
    }
  }
}
