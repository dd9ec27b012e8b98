package io.raftkv.adapters.raft.swap;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The data folder of a member that is being swapped. No method changes a file of etcd. */
public interface SwapFolder {

  /** Returns etcd's id of its cluster. */
  long etcdCluster();

  /** Returns the member to which the folder belongs. */
  FormerMember member();

  EtcdPosition position();

  /** Returns the last entry of etcd's log that the member knows to be committed. */
  EtcdPosition committed();

  /** Returns the voters at the end of etcd's log. */
  List<FormerMember> voters();

  /** Returns the seed that an earlier start has stored beside the same files of etcd, or null. */
  @Nullable Seed stored();

  /**
   * Converts etcd's files, and stores the result in place of any other seed.
   *
   * @param answering the members that have answered, which know their own names best
   */
  Seed convert(List<FormerMember> answering) throws IOException;

  /** Stores another member's seed in place of any other. Returns false if the stream is not it. */
  boolean adopt(Seed seed, InputStream snapshot) throws IOException;

  /** Removes any seed, and notes that the member joins the cluster that began with this one. */
  void join(Seed seed) throws IOException;

  /** Opens the snapshot of the stored seed. Any thread may call this. */
  InputStream openSnapshot() throws IOException;
}
