package io.raftkv.system.upgrade;

/** The same upgrade from 0.2.0, the first release with shards. It has a slice of its own. */
final class OldestUpgradeIT extends UpgradeIT {
  @Override
  String from() {
    return "0b3e1391";
  }
}
