package io.raftkv.bootstrap.etcd.convert;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.bolt.DamagedFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The members in one of etcd's {@code .snap} files. Raft's metadata say who votes. The data are the
 * store of the v2 API as JSON, which has names and addresses.
 *
 * @param removed the ids that can never be added again
 * @param hasV2Keys whether clients have keys in that store
 */
record EtcdSnapFile(
    long index, long term, List<EtcdMember> members, Set<Long> removed, boolean hasV2Keys) {
  /** The state before the first entry, which has no file. */
  static final EtcdSnapFile EMPTY = new EtcdSnapFile(0, 0, List.of(), Set.of(), false);

  // These are numbers of fields: in the file, its snapshot, the metadata and the configuration.
  private static final int CRC = 1;
  private static final int SNAPSHOT = 2;
  private static final int DATA = 1;
  private static final int METADATA = 2;
  private static final int CONFIGURATION = 1;
  private static final int INDEX = 2;
  private static final int TERM = 3;
  private static final int VOTERS = 1;
  private static final int LEARNERS = 2;

  /** Returns the files in a folder, the newest first. */
  static List<Path> allIn(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(file -> file.toString().endsWith(".snap"))
          .sorted(Comparator.reverseOrder())
          .toList();
    }
  }

  /**
   * Reads a file.
   *
   * @throws DamagedFileException if the file is damaged
   */
  static EtcdSnapFile read(Path file) throws IOException {
    try {
      ProtoFields content = ProtoFields.of(ByteString.copyFrom(Files.readAllBytes(file)));
      ByteString snapshot = content.bytes(SNAPSHOT);
      CRC32C crc = new CRC32C();
      crc.update(snapshot.asReadOnlyByteBuffer());
      if (snapshot.isEmpty() || crc.getValue() != content.number(CRC)) {
        throw new DamagedFileException(file + " is damaged");
      }
      return parse(ProtoFields.of(snapshot));
    } catch (InvalidProtocolBufferException | JsonProcessingException e) {
      throw new DamagedFileException(file + " is damaged");
    }
  }

  private static EtcdSnapFile parse(ProtoFields snapshot) throws IOException {
    Map<String, String> store =
        EtcdMember.fieldsOf(snapshot.bytes(DATA), "/Root/Children/0/Children/");
    ProtoFields metadata = snapshot.message(METADATA);
    List<EtcdMember> members = new ArrayList<>();
    for (int role : List.of(VOTERS, LEARNERS)) {
      for (long id : metadata.message(CONFIGURATION).numbers(role)) {
        members.add(
            new EtcdMember(
                id,
                stored(store, id, "attributes").name(),
                stored(store, id, "raftAttributes").urls(),
                role == LEARNERS));
      }
    }
    Set<Long> removed = new HashSet<>();
    for (String pointer : store.keySet()) {
      if (pointer.startsWith("removed_members/Children/")) {
        removed.add(Long.parseUnsignedLong(pointer.split("/", -1)[2], 16));
      }
    }
    boolean hasV2Keys =
        !EtcdMember.fieldsOf(snapshot.bytes(DATA), "/Root/Children/1/Children/").isEmpty();
    return new EtcdSnapFile(
        metadata.number(INDEX), metadata.number(TERM), members, removed, hasV2Keys);
  }

  private static EtcdMember stored(Map<String, String> store, long id, String key)
      throws IOException {
    String json =
        store.getOrDefault("members/Children/%x/Children/%s/Value".formatted(id, key), "");
    return EtcdMember.of(id, EtcdMember.fieldsOf(ByteString.copyFromUtf8(json)));
  }
}
