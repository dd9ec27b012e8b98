package io.raftkv.client.cli.io;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** An output stream that remembers its first failure, which a print stream would hide. */
public final class CheckedOutput extends FilterOutputStream {
  private @Nullable IOException error;

  public CheckedOutput(OutputStream out) {
    super(out);
  }

  /** Returns the first failure, or null if all writes have succeeded. */
  public @Nullable IOException error() {
    return error;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      out.write(bytes, offset, length);
    } catch (IOException e) {
      error = error == null ? e : error;
      throw e;
    }
  }
}
