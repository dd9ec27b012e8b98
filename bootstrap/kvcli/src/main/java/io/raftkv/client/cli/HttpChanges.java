package io.raftkv.client.cli;

import java.util.function.Consumer;

/** A feed of changes over HTTP, which arrive as server-sent events. */
final class HttpChanges implements ChangeFeed {
  private final ServerCalls server;
  private final Consumer<String> hint;

  /**
   * Creates a feed over {@code server}, which {@link #close} closes as well.
   *
   * @param hint prints a message when a connection is lost
   */
  HttpChanges(ServerCalls server, Consumer<String> hint) {
    this.server = server;
    this.hint = hint;
  }

  @Override
  public void read(Wanted wanted, WatchStream.Reader reader) throws InterruptedException {
    String target =
        "/watch?prefix="
            + ServerCalls.escaped(wanted.prefix())
            + "&operations="
            + ServerCalls.escaped(wanted.operations())
            + (wanted.startRevision() > 0 ? "&start_revision=" + wanted.startRevision() : "")
            + (wanted.initial() ? "&send_initial_value=true" : "");
    new WatchStream(server, target, true, reader, hint).run();
  }

  @Override
  public void close() {
    server.close();
  }
}
