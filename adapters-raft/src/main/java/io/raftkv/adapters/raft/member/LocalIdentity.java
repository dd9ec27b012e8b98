package io.raftkv.adapters.raft.member;

import io.raftkv.application.port.NewerFormatException;
import io.raftkv.domain.OldestRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The identity of this node in one group: its name and address, and what its data folder says about
 * its membership. Thread-safe.
 */
public final class LocalIdentity {
  private final String nodeId;
  private final String address;
  private final Release release;
  private final MemberFile file;
  private final @Nullable LocalIdentity first;
  private final Incarnation fresh = Incarnation.initial(UUID.randomUUID());
  private volatile @Nullable Member member;

  /**
   * Creates an identity without a membership. See {@link #read}.
   *
   * @param file the path of the file that stores the membership
   * @param first the identity of this node in the first group; null if this is that group
   */
  public LocalIdentity(
      String nodeId, String address, Release release, Path file, @Nullable LocalIdentity first) {
    this.first = first;
    this.nodeId = nodeId;
    this.address = address;
    this.release = release;
    this.file = new MemberFile(file);
  }

  /** Returns whether this is the identity in the first group, which all nodes have. */
  public boolean isInFirstGroup() {
    return first == null;
  }

  public String nodeId() {
    return nodeId;
  }

  /** Returns the address at which peers reach the node. */
  public String address() {
    return address;
  }

  /** Returns the program that the node runs. */
  public Release release() {
    return release;
  }

  /** Returns the membership; null before the node belongs to a cluster. */
  public @Nullable Member member() {
    return member;
  }

  /** Returns the cluster of the node; null before it belongs to one. */
  public @Nullable UUID clusterId() {
    Member known = member;
    return known == null ? null : known.clusterId();
  }

  /** Returns the timeline of the node; null before it belongs to a cluster. */
  public @Nullable Timeline timeline() {
    Member known = member;
    return known == null ? null : known.timeline();
  }

  /** Returns the incarnation of the data folder, even if the folder does not exist yet. */
  public Incarnation incarnation() {
    Member known = member;
    return known == null ? fresh : known.incarnation();
  }

  /** Returns whether the leader has ever counted this node as a member. */
  public boolean hasJoined() {
    Member known = member;
    return known != null && known.joined();
  }

  /**
   * Reads the stored membership, and returns it; null if there is none. Blocks.
   *
   * @throws IOException if the file cannot be read, or is damaged
   */
  public synchronized @Nullable Member read() throws IOException, NewerFormatException {
    member = file.read();
    return member;
  }

  /** Returns whether the node has run with a version that writes flush marks. Blocks. */
  public synchronized boolean expectsFlushMark() throws IOException {
    return file.impliesFlushMark();
  }

  /** Stores that the node has a flush mark, so that a later start notices its loss. Blocks. */
  public synchronized void noteFlushMark() throws IOException {
    Member known = member;
    if (known != null && !file.impliesFlushMark()) {
      store(known);
    }
  }

  /** Changes the stored membership durably. Does nothing if there is none yet. Blocks. */
  public synchronized void change(UnaryOperator<Member> change) throws IOException {
    Member before = member;
    if (before != null) {
      Member after = change.apply(before);
      if (!after.equals(before)) {
        store(after);
      }
    }
  }

  /** Stores the membership durably. Blocks. */
  public synchronized void store(Member next) throws IOException {
    try {
      file.write(next);
    } catch (IOException e) {
      throw new IOException(file.path() + " cannot be written: " + e.getMessage(), e);
    }
    member = next;
  }

  /** Returns the newest batch format that all voters can apply, by their latest reports. */
  public int commonFormat(Set<String> voters) {
    return formats(voters).min().orElse(release.format());
  }

  /** Returns the newest batch format that a voter may have written, by their latest reports. */
  public int newestFormat(Set<String> voters) {
    return formats(voters).max().orElse(release.format());
  }

  private IntStream formats(Set<String> voters) {
    return IntStream.concat(
            IntStream.of(release.format()),
            voters.stream().filter(voter -> !voter.equals(nodeId)).mapToInt(this::formatOf))
        .map(format -> Math.max(format, OldestRelease.FORMAT)); // an older node gets no entries
  }

  /**
   * Returns the newest format of another voter. A shard asks the first group about a voter that it
   * has never heard from; otherwise that voter would stop its writes. A node that has left the
   * cluster sets no limit.
   */
  private int formatOf(String voter) {
    Member.Peer peer = peer(voter);
    if (peer != null) {
      return peer.format();
    }
    if (first == null) {
      return OldestRelease.FORMAT;
    }
    Member.Peer node = first.peer(voter);
    return node == null ? release.format() : node.format();
  }

  private Member.@Nullable Peer peer(String name) {
    Member known = member;
    return known == null ? null : known.peers().get(name);
  }
}
