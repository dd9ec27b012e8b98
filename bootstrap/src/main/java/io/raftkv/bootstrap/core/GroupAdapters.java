package io.raftkv.bootstrap.core;

import io.raftkv.application.group.Group;
import io.raftkv.application.group.GroupPorts;

/** The port that gives each group its log, files and observers. Thread-safe. */
public interface GroupAdapters {
  GroupPorts portsOf(GroupSpec spec);

  /** Notes a group that was created with these ports, and has not started yet. */
  void created(GroupSpec spec, Group group);
}
