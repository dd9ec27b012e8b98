package io.raftkv.adapters.storage.recovery;

/** The names of the files and folders in a data folder. */
public final class DataFolderNames {
  /** The folder of the segments. */
  public static final String LOG = "wal";

  /** The folder of the snapshots. */
  public static final String SNAPSHOTS = "snapshots";

  /**
   * The lock file in the folder of the segments. The process that uses the data folder holds the
   * lock.
   */
  public static final String LOCK = "LOCK";

  /** The file that names the cluster and the node to which the data folder belongs. */
  public static final String MEMBER = "member.properties";

  /** The folder with a folder for each shard of this node. */
  public static final String SHARDS = "shards";

  /** The folder in which a restore sorts keys by shard. It exists until the restore is done. */
  public static final String RESTORING = "restoring";

  /** The folder with the wrapped data keys of an encrypted node. */
  public static final String KEYRING = "keyring";

  /** The empty file in a folder that has run with values on disk. */
  public static final String VALUES_ON_DISK = "values-on-disk";

  /** The file that records a conversion from etcd. */
  public static final String CONVERSION = "etcd-conversion.properties";

  private DataFolderNames() {}
}
