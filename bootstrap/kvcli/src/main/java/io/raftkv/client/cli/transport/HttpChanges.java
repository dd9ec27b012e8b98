package io.raftkv.client.cli.transport;

import java.util.function.Consumer;

/** A feed of changes over HTTP, which arrive as server-sent events. */
public final class HttpChanges implements ChangeFeed {
  private final HttpTransport server;
  private final Consumer<String> hint;

  /**
   * Creates a feed over {@code server}, which {@link #close} closes as well.
   *
   * @param hint prints a message when a connection is lost
   */
  public HttpChanges(HttpTransport server, Consumer<String> hint) {
    this.server = server;
    this.hint = hint;
  }

  @Override
  public void read(Wanted wanted, SseWatch.Reader reader) throws InterruptedException {
    String target =
        wanted.encoding().target("/watch?prefix=", wanted.prefix(), "")
            + "&operations="
            + HttpTransport.escaped(wanted.operations())
            + (wanted.startRevision() > 0 ? "&start_revision=" + wanted.startRevision() : "")
            + (wanted.initial() ? "&send_initial_value=true" : "");
    new SseWatch(server, target, true, reader, hint).run();
  }

  @Override
  public void close() {
    server.close();
  }
}
