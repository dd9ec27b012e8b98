package io.raftkv.client.cli.command.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.AtomicFile;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Counts;
import io.raftkv.client.cli.io.Folders;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.migrate.Mirror;
import io.raftkv.client.cli.migrate.etcd.EtcdAccess;
import io.raftkv.client.cli.migrate.etcd.EtcdStore;
import io.raftkv.client.cli.migrate.raftkv.KeyRecord;
import io.raftkv.client.cli.migrate.raftkv.RaftKvStore;
import io.raftkv.client.cli.transport.ChangeFeed;
import io.raftkv.client.cli.transport.HttpReply;
import io.raftkv.client.cli.transport.HttpTransport;
import io.raftkv.client.cli.transport.SseWatch;
import io.raftkv.formats.ConfigurationExport;
import io.raftkv.formats.ConfigurationWriter;
import io.raftkv.formats.Format;
import io.raftkv.terminal.TaskProgress;
import io.raftkv.time.GoDuration;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code kvcli export} command, which writes keys and values to a file for {@code kvcli import}
 * and other programs.
 */
@Command(
    name = "export",
    description = {
      "Writes keys and values to a file, or to a running etcd.",
      "The file has one JSON object per line, unless it is YAML, JSON or .properties. Those have the keys without the prefix; import them with --prefix.",
      "All keys of a shard are as of one revision. Times to live are exported as the time that"
          + " is left. Keys with a lease are left out. To copy the whole state for a new server, use kvcli backup.",
      "With --to-etcd, the command copies the keys and leases to etcd, follows the changes"
          + " in RaftKV until you press Ctrl-C, and compares both sides. It exits with 1 if a"
          + " key is missing or different. Users and revisions stay behind."
    })
public final class ExportCommand implements Runnable {
  private static final String TO = "--to-etcd";

  /** The largest configuration file, which is also the largest import of one. */
  private static final int CONFIGURATION_BYTES_MAX = 64 << 20;

  private final CliContext cli;

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "file to write, named FILE.part until it is complete; - for standard output")
  private @Nullable String named;

  private String file = "";

  @Option(names = "--prefix", description = "only keys that begin with this text; default all keys")
  private String prefix = "";

  @Option(
      names = "--format",
      paramLabel = "NAME",
      description =
          "export, yaml, json or properties; default: by FILE's ending, and export for .jsonl, .json or none")
  private @Nullable String formatName;

  @Option(
      names = "--with-leases",
      description = "also export the keys that have a lease, with the lease's time to live")
  private boolean withLeases;

  @Option(names = "--force", description = "replace FILE if it exists")
  private boolean force;

  @Option(
      names = TO,
      paramLabel = "URL",
      description = "copy the keys to a running etcd, such as http://localhost:2379")
  private @Nullable String running;

  @Option(
      names = "--no-follow",
      description = "end after the copy, instead of following the changes in RaftKV until Ctrl-C")
  private boolean noFollow;

  @Mixin private final EtcdAccess etcd = new EtcdAccess();

  public ExportCommand(CliContext cli) {
    this.cli = cli;
  }

  private record Exported(long keys, long revision) {}

  @Override
  public void run() {
    if (running != null) {
      if (named != null || force || formatName != null) {
        throw new CliException(
            CliException.USAGE, "FILE, --force and --format do not go with " + TO);
      }
      exportStore(running);
    } else if (noFollow || etcd.isGiven()) {
      throw new CliException(CliException.USAGE, "--no-follow and --etcd-… go with " + TO + " URL");
    } else if (named == null) {
      throw new CliException(
          CliException.USAGE, "name the FILE to write, or a running etcd with " + TO + " URL");
    } else {
      file = named;
      exportFile();
    }
  }

  private void exportStore(String address) {
    try (RaftKvStore from = new RaftKvStore(cli::connect);
        EtcdStore to = etcd.connect(cli, TO, address, from.timeout())) {
      Mirror.live(cli, from, to, prefix, Mirror.Preparation.NONE, !noFollow);
    }
  }

  /** A file that ends with .json keeps the lines, since scripts rely on that. */
  private Format format() {
    if (formatName == null) {
      String name = file.substring(file.lastIndexOf('/') + 1);
      // A name such as backup-2027.01.09 has no ending.
      String ending =
          name.matches("(?s).*\\.\\p{L}[^.]*") ? name.substring(name.lastIndexOf('.') + 1) : "";
      return switch (ending.toLowerCase(Locale.ROOT)) {
        case "", "jsonl", "ndjson", "json" -> Format.EXPORT;
        case "yaml", "yml" -> Format.YAML;
        case "properties" -> Format.PROPERTIES;
        default ->
            throw new CliException(
                CliException.USAGE,
                "an export cannot be a ."
                    + TerminalText.printable(ending)
                    + " file; end the name with .jsonl, .yaml or .properties, or give --format");
      };
    }
    return Format.named(formatName)
        .filter(found -> found != Format.ENV && found != Format.SPRING)
        .orElseThrow(
            () ->
                new CliException(
                    CliException.USAGE, "--format is export, yaml, json or properties"));
  }

  private void exportFile() {
    var _ = format(); // before a file is created
    Exported exported = export();
    if (file.equals("-")) {
      return; // standard output holds the keys and nothing else
    }
    if (cli.json()) {
      cli.print(
          PlainJson.fields(
              "file",
              file,
              "count",
              exported.keys(),
              "revision",
              exported.revision(),
              "status",
              "success"));
    } else {
      cli.out()
          .println(
              "Exported %s as of revision %s to '%s'"
                  .formatted(Counts.keys(exported.keys()), exported.revision(), file));
    }
  }

  private Exported export() {
    try (HttpTransport server = cli.connect();
        TaskProgress progress = cli.progress("Export", TaskProgress.Unit.KEYS)) {
      if (file.equals("-")) {
        return new Run(server, progress, cli.out()).keys();
      }
      return new AtomicFile(Path.of(file), force)
          .write(channel -> writeTo(channel, server, progress));
    }
  }

  private Exported writeTo(FileChannel channel, HttpTransport server, TaskProgress progress)
      throws IOException {
    OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel));
    try {
      Exported exported = new Run(server, progress, out).keys();
      out.flush();
      return exported;
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  /**
   * One export. It reads the initial keys of a watch, which the server sends as of one revision.
   */
  private final class Run {
    private final HttpTransport server;
    private final TaskProgress progress;
    private final OutputStream out;
    private final Map<String, Long> leases = new HashMap<>();
    private final String folder = format() == Format.EXPORT ? prefix : Folders.of(prefix);
    private final @Nullable ConfigurationExport whole =
        format() == Format.EXPORT ? null : new ConfigurationExport(folder, CONFIGURATION_BYTES_MAX);
    private @Nullable Map<String, Object> pending; // the next line, which may be the last
    private long leftOut;
    private long written;
    private long revision;

    Run(HttpTransport server, TaskProgress progress, OutputStream out) {
      this.server = server;
      this.progress = progress;
      this.out = out;
    }

    Exported keys() {
      String target = "/watch?send_initial_value=true&prefix=" + HttpTransport.escaped(folder);
      try {
        new SseWatch(server, target, false, this::take, cli::hint).run();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CliException(CliException.REFUSED, "interrupted; nothing was exported");
      }
      if (whole != null) {
        switch (whole.finish(format())) {
          case ConfigurationWriter.Written(String text) ->
              print(text.getBytes(StandardCharsets.UTF_8));
          case ConfigurationWriter.Refused refused -> throw refusal(refused);
        }
      }
      printPending(written > 1 ? "last" : null);
      if (leftOut > 0) {
        cli.hint(
            "Note: the export leaves out "
                + Counts.keys(leftOut)
                + (withLeases
                    ? " of locks"
                    : " with a lease; --with-leases exports such keys too"));
      }
      return new Exported(written, revision);
    }

    private boolean take(String type, JsonNode data) {
      if (type.equals("progress")) {
        revision = data.path("revision").asLong();
        return false; // this event follows the last key
      }
      byte[] value = ChangeFeed.value(data);
      if (value == null) {
        return true;
      }
      if (data.hasNonNull("lease") && (!withLeases || RaftKvStore.state(data).isOfLock())) {
        leftOut++;
        return true;
      }
      if (whole == null) {
        write(data, value);
      } else {
        var refused =
            whole.add(
                data.path("key").asText(),
                !data.has("key_base64"),
                value,
                data.hasNonNull("lease") || data.hasNonNull("ttl"));
        if (refused != null) {
          throw refusal(refused);
        }
      }
      progress.setDone(++written);
      return true;
    }

    /**
     * Returns a lease's time to live; a minute if it has just ended, or is hidden from the user.
     */
    private long millisOf(String lease) {
      HttpReply reply = server.call("GET", "/leases/" + lease + "?keys=0", new byte[0]);
      return reply.status() == 403 || reply.status() == 404
          ? Duration.ofMinutes(1).toMillis()
          : GoDuration.parse(reply.orFail().json().path("ttl").asText())
              .orElseThrow(
                  () ->
                      new CliException(
                          CliException.REFUSED, "the server's response cannot be read"))
              .toMillis();
    }

    private void write(JsonNode data, byte[] value) {
      String keyField = data.has("key_base64") ? "key_base64" : "key";
      String key = data.path(keyField).asText();
      Long left =
          GoDuration.parse(data.path("ttl").asText())
              .map(found -> Math.max(1, found.toMillis()))
              .orElse(null);
      if (data.hasNonNull("lease")) {
        long ofLease = leases.computeIfAbsent(data.path("lease").asText(), this::millisOf);
        left = left == null ? ofLease : Math.min(left, ofLease);
      }
      printPending(written == 1 ? "first" : null);
      pending = KeyRecord.of(keyField, key, value, left).jsonFields();
    }

    private void printPending(@Nullable String mark) {
      if (pending != null) {
        if (mark != null) {
          pending.put("mark", mark);
        }
        print(PlainJson.of(pending));
        print(new byte[] {'\n'});
      }
    }

    private static CliException refusal(ConfigurationWriter.Refused why) {
      return new CliException(
          CliException.REFUSED,
          "the key "
              + TerminalText.printable(why.key())
              + " "
              + why.reason()
              + "; --format export holds all keys; nothing was exported");
    }

    private void print(byte[] bytes) {
      try {
        out.write(bytes);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
