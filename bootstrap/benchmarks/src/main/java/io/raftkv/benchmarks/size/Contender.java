package io.raftkv.benchmarks.size;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;

/** A kind of server in the comparison, run as users run it: one node, every write synced. */
interface Contender {
  /** Returns the server's name, for tables. */
  String name();

  /** Returns the command that starts the server with its clients' port on loopback. */
  List<String> command(Path data, int port);

  /** Returns a request that writes the keys {@code from} to {@code to - 1}, all or none. */
  HttpRequest write(URI server, long from, long to);

  /** Returns a request that reads a key linearizably. */
  HttpRequest read(URI server, long key);

  /** Returns whether the response to a read shows a ready server. The key may be absent. */
  boolean serves(HttpResponse<String> response);

  /** Returns whether the response to a read contains the key's value. */
  boolean holds(HttpResponse<String> response, long key);
}
