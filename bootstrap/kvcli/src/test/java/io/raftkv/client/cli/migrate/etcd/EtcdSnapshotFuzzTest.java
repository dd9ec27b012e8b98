package io.raftkv.client.cli.migrate.etcd;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.client.cli.migrate.raftkv.SeenKeys;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any file with a correct checksum is read as a snapshot of etcd, or refused. */
final class EtcdSnapshotFuzzTest implements FuzzTarget<List<KeyState>> {
  private static final PrintStream NOWHERE = new PrintStream(OutputStream.nullOutputStream());
  private static final int PAGE_BYTES = 4096;

  private final CliContext cli =
      new CliContext(
          InputStream.nullInputStream(), NOWHERE, NOWHERE, _ -> null, Map.of(), () -> false);
  private final Path file;

  EtcdSnapshotFuzzTest(@TempDir Path folder) {
    file = folder.resolve("snapshot.db");
  }

  @Test
  void anyFileIsReadOrRefused() throws Exception {
    Fuzzer.run(this, 300);
  }

  @Override
  public List<byte[]> samples() throws IOException {
    return List.of(EtcdSnapshotTest.saved("3.4"), EtcdSnapshotTest.saved("3.6"));
  }

  @Override
  public byte[] repair(byte[] input) {
    int bytes = input.length - input.length % PAGE_BYTES;
    MessageDigest hash = SeenKeys.sha256();
    hash.update(input, 0, bytes);
    return ByteBuffer.allocate(bytes + hash.getDigestLength())
        .put(input, 0, bytes)
        .put(hash.digest())
        .array();
  }

  @Override
  public @Nullable List<KeyState> parse(byte[] input) throws IOException {
    Files.write(file, input);
    try (EtcdSnapshot snapshot = EtcdSnapshot.open(cli, file)) {
      List<KeyState> keys = new ArrayList<>();
      snapshot.scan("", 0).forEachRemaining(keys::add);
      return keys;
    } catch (CliException refused) {
      return null;
    }
  }

  @Override
  public long allocationMax(int inputBytes) {
    return (2 << 20) + 50L * inputBytes; // the checksum is read in parts of 1 MiB
  }
}
