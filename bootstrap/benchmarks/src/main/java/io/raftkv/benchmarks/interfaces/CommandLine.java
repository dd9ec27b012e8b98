package io.raftkv.benchmarks.interfaces;

import io.raftkv.benchmarks.cluster.Program;
import io.raftkv.benchmarks.cluster.RaftServers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The program {@code kvcli}, in a new process for each use. */
final class CommandLine implements Api {
  private final URI server;
  private final Path file;

  /** Creates the interface with a file that it may overwrite. */
  CommandLine(URI server, Path file) {
    this.server = server;
    this.file = file;
  }

  @Override
  public String name() {
    return "`kvcli`";
  }

  @Override
  public long use(Feature feature, Input input) throws IOException, InterruptedException {
    String name = input.name();
    int size = input.size();
    String limit = "--limit=" + size;
    String count = "--count=" + size;
    String prefix = "--prefix=" + name;
    return switch (feature) {
      case PUT -> done(input, "put", "--file=" + Files.writeString(file, input.value()), name);
      case GET -> run("get", "--raw", name).length();
      case TTL -> done(input, "ttl", "--set=1h", name);
      case TRANSACTION -> lines("txn", "--file=" + Files.writeString(file, HttpApi.txn(input)));
      case LIST -> lines("list", "--values", limit, name);
      case KEYS -> lines("list", limit, name);

      case REPLAY -> lines("watch", prefix, count, "--start-revision=" + (input.revision() + 1));
      case INITIAL -> lines("watch", prefix, count, "--initial");
      case DIFF -> lines("diff", "--since=" + input.revision(), name);
      case USAGE -> done(input, "du", name);
      case EXPORT -> lines("export", "--format=yaml", prefix, "-");
      case BACKUP -> done(input, "backup", "--force", file.toString());
      case HISTORY -> lines("history", limit, name);
      case CHANGES -> lines("changes", limit, name);
      case LEASES -> lines("lease", "list", limit);
      case LOCKS -> lines("locks", limit);
      case LOCK -> done(input, "lock", "free", "--", "true");
      case DELETION -> done(input, "delete", prefix);
      case REVOCATION -> done(input, "lease", "revoke", input.leaseInHex());
      case COUNT, PAST -> LACKS;
    };
  }

  private long done(Input input, String... words) throws InterruptedException {
    var _ = run(words);
    return input.size();
  }

  private long lines(String... words) throws InterruptedException {
    return run(words).lines().count();
  }

  private String run(String... words) throws InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(RaftServers.distribution().resolve("bin/kvcli").toString());
    command.add("--server=" + server.getAuthority());
    command.addAll(List.of(words));
    return Program.output(command);
  }

  @Override
  public void close() {}
}
