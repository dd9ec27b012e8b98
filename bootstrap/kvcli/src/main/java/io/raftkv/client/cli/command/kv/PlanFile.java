package io.raftkv.client.cli.command.kv;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;

/**
 * The requests of a revert, in a temporary file that only its owner can read. On Unix the file
 * loses its name at once, so not even a killed process leaves values behind.
 */
final class PlanFile implements AutoCloseable {
  private final FileChannel file;

  PlanFile() throws IOException {
    file =
        FileChannel.open(
            Files.createTempFile("kvcli-revert", null),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  void add(byte[] request) {
    try {
      DataOutputStream out = new DataOutputStream(Channels.newOutputStream(file));
      out.writeInt(request.length);
      out.write(request);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void forEach(Consumer<byte[]> action) throws IOException {
    DataInputStream in = new DataInputStream(Channels.newInputStream(file.position(0)));
    while (file.position() < file.size()) {
      action.accept(in.readNBytes(in.readInt()));
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
