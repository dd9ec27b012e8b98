package io.raftkv.adapters.storage.value;

import io.raftkv.adapters.storage.disk.AtomicReplace;
import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.MissingKeyException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** Writes a value file again with the current key of its folder. Each value keeps its place. */
public final class ValueRewrite {
  private final Folder folder;
  private final FileExtent extent;

  private ValueRewrite(Folder folder, FileExtent extent) {
    this.folder = folder;
    this.extent = extent;
  }

  /**
   * Rewrites the extent if one of its values lacks the current key. What lies behind the extent may
   * be dropped. Nobody else may use the folder meanwhile.
   *
   * @param temporary the name of the file while it is written
   * @return a line about the damage, if the file must stay as it is; otherwise null
   */
  public static @Nullable String run(Folder folder, FileExtent extent, String temporary)
      throws IOException, MissingKeyException {
    ValueRewrite rewrite = new ValueRewrite(folder, extent);
    try (DiskFile from = folder.openToRead(extent.name())) {
      if (!rewrite.isCurrent(from)) {
        AtomicReplace.write(
            folder,
            extent.name(),
            temporary,
            to -> {
              rewrite.copy(from, to);
              to.sync();
              try (DiskFile written = folder.openToRead(temporary)) {
                if (!rewrite.isCurrent(written)) {
                  throw new IOException(
                      folder.describe(temporary) + " holds other bytes than were written");
                }
              }
            });
      }
      return null;
    } catch (NoSuchFileException e) {
      return folder.describe(extent.name()) + " is missing";
    } catch (IOException e) {
      if (e.getCause() instanceof MissingKeyException missing) {
        throw missing.in(folder.describe(extent.name()));
      }
      if (e.getCause() instanceof MalformedBytesException) {
        return folder.describe(extent.name()) + " is corrupt " + e.getMessage();
      }
      throw e;
    }
  }

  private boolean isCurrent(DiskFile file) throws IOException {
    for (int offset = ValueFormat.HEADER_BYTES; offset < extent.bytes(); ) {
      ByteBuffer record = record(file, offset);
      if (!folder.keys().isCurrent(ValueFormat.body(record))) {
        return false;
      }
      offset += record.capacity();
    }
    return true;
  }

  private void copy(DiskFile from, DiskFile to) throws IOException {
    to.write(ValueFormat.header(), 0);
    for (int offset = ValueFormat.HEADER_BYTES; offset < extent.bytes(); ) {
      ByteBuffer record = record(from, offset);
      try {
        byte[] value = ValueFormat.decode(extent.number(), offset, record, folder.keys());
        to.write(ValueFormat.encode(extent.number(), offset, value, folder.keys()), offset);
      } catch (MalformedBytesException e) {
        throw damaged(offset, e);
      }
      offset += record.capacity();
    }
  }

  private ByteBuffer record(DiskFile file, int offset) throws IOException {
    try {
      ByteBuffer size = ByteBuffer.allocate(Integer.BYTES);
      if (file.read(size, offset) < Integer.BYTES || !extent.covers(offset, size.getInt(0))) {
        throw new MalformedBytesException("a value of an impossible size");
      }
      return ValueFormat.read(file, offset, size.getInt(0));
    } catch (MalformedBytesException e) {
      throw damaged(offset, e);
    }
  }

  private static IOException damaged(int offset, MalformedBytesException cause) {
    return new IOException("at offset " + offset + ": " + cause.getMessage(), cause);
  }
}
