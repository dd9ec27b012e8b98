package io.raftkv.bootstrap.tools.dump;

import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The syntax of the lines of {@code raftkv dump}: text or JSON. {@link DumpPrinter} decides which
 * fields a line has, and passes the names that they have in JSON.
 */
interface DumpFormat {
  /** A writer of the fields of one item of a list. */
  @FunctionalInterface
  interface Item<T> {
    void write(T item) throws IOException;
  }

  /** Announces the segment whose records follow. */
  void segment(String file) throws IOException;

  void beginLine() throws IOException;

  void endLine() throws IOException;

  void field(String name, String value) throws IOException;

  void field(String name, long value) throws IOException;

  void flag(String name, boolean value) throws IOException;

  /** Writes a field of arbitrary bytes, escaped so that a terminal does not obey them. */
  void bytes(String name, ByteBuffer bytes) throws IOException;

  /** Writes a field whose name the text leaves out. */
  void word(String name, String value) throws IOException;

  /** Writes a field that the text leaves out. Null is JSON's null. */
  void jsonOnly(String name, @Nullable String value) throws IOException;

  /** Writes a word that JSON leaves out. */
  void textOnly(String word) throws IOException;

  <T> void list(String name, List<T> items, Item<T> fields) throws IOException;

  void words(String name, List<String> words) throws IOException;

  /** Writes which of a record's commands the line shows, counted from 1. */
  void position(int command, int commands) throws IOException;

  void request(RequestId id) throws IOException;

  void precondition(Precondition condition) throws IOException;

  void range(KeyRange range) throws IOException;

  void ranges(List<KeyRange> ranges) throws IOException;

  void owner(LeaseOwner owner) throws IOException;

  default void key(Key key) throws IOException {
    bytes("key", key.asReadOnlyBuffer());
    field("key_bytes", key.size());
  }
}
