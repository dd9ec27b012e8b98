package io.raftkv.client.cli.command.auth;

import java.util.Iterator;
import java.util.List;

/** The values of {@code --role} that completion offers. */
final class RoleCandidates implements Iterable<String> {
  @Override
  public Iterator<String> iterator() {
    return List.of("read", "write", "admin").iterator();
  }
}
