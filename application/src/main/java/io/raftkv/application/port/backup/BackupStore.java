package io.raftkv.application.port.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/**
 * The storage for backups, outside of the data folder: a folder, or a bucket. Thread-safe; every
 * method blocks.
 */
public interface BackupStore {
  /** A file in the backup store. */
  record Stored(String name, long bytes) {}

  /** Writes the contents of a file. */
  @FunctionalInterface
  interface Content {
    /** Writes all contents, and leaves the stream open. */
    void writeTo(OutputStream out) throws IOException;
  }

  /** Returns the name by which operators know the backup store. */
  String describe();

  /**
   * Returns the files directly in the backup store, in no particular order, whoever put them there.
   */
  List<Stored> list() throws IOException;

  /**
   * Stores a file durably, and replaces the file that has this name. If the call fails, no
   * incomplete file has the name.
   */
  void write(String name, Content content) throws IOException;

  /** Works as the other method, for a file that may be huge, and has about this many bytes. */
  default void write(String name, long expectedBytes, Content content) throws IOException {
    write(name, content);
  }

  /**
   * Opens a file. The caller closes the stream.
   *
   * @throws java.io.FileNotFoundException if no file has this name
   */
  InputStream read(String name) throws IOException;

  /** Removes a file, or an empty folder. Does nothing if there is neither. */
  void remove(String name) throws IOException;

  /**
   * Returns a folder in this backup store, without a request. The folder's first file creates it.
   */
  BackupStore folder(String name);

  /**
   * Returns the names of the files and folders directly in the backup store that sort after this
   * text, in order.
   */
  List<String> names(String after) throws IOException;
}
