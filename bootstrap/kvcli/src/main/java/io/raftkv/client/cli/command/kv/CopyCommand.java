package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.CommandModel;
import io.raftkv.client.cli.io.Counts;
import io.raftkv.client.cli.io.Folders;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.client.cli.transport.HttpReply;
import io.raftkv.client.cli.transport.HttpTransport;
import io.raftkv.client.cli.transport.KeyEncoding;
import picocli.CommandLine.Model.CommandSpec;

/** The commands {@code copy} and {@code rename}. */
public final class CopyCommand implements Runnable {
  private final CliContext cli;
  private final String name;
  private final String done;

  private final PlanOptions planOptions = new PlanOptions();
  private String key = "";
  private String to = "";
  private boolean base64;
  private boolean isPrefix;
  private String message = "";

  private CopyCommand(CliContext cli, String name, String done) {
    this.cli = cli;
    this.name = name;
    this.done = done;
  }

  public static CommandSpec copy(CliContext cli) {
    return new CopyCommand(cli, "copy", "Copied").spec("Copies a key or a folder.");
  }

  public static CommandSpec rename(CliContext cli) {
    return new CopyCommand(cli, "rename", "Renamed").spec("Renames a key or a folder.");
  }

  private CommandSpec spec(String summary) {
    return new CommandModel(
            this,
            name,
            summary,
            "The new key gets the value, the deadline and the lease.",
            "Up to 1,000 writes and 1 MiB are atomic. If a larger folder stops halfway, repeat the command.")
        .parameter("KEY", true, given -> key = given, "key to " + name)
        .parameter("NEW", true, given -> to = given, "new key, which must not exist")
        .flag(
            "--prefix",
            isPrefix,
            given -> isPrefix = given,
            "KEY and NEW are folders; a key in NEW may exist only with the same value, deadline and lease")
        .flag(
            PlanOptions.WITH_LEASES,
            planOptions.withLeases,
            given -> planOptions.withLeases = given,
            "with --prefix, " + PlanOptions.WITH_LEASES_HELP)
        .flag(
            PlanOptions.IGNORE_QUOTA,
            planOptions.ignoresQuota,
            given -> planOptions.ignoresQuota = given,
            "with --prefix, " + PlanOptions.IGNORE_QUOTA_HELP)
        .message(given -> message = given)
        .flag(KeyEncoding.OPTION, base64, given -> base64 = given, KeyEncoding.HELP)
        .spec();
  }

  @Override
  public void run() {
    if (isPrefix) {
      copyFolder();
    } else {
      copyKey();
    }
  }

  private void copyFolder() {
    String from = base64 ? key : Folders.of(key);
    String into = base64 ? to : Folders.of(to);
    boolean moves = name.equals("rename");
    CommandChange change = cli.changeInSteps(message);
    long keys;
    try (WholePlan plan = new WholePlan(cli)) {
      plan.requireWriter();
      JsonNode last =
          plan.read(
              planOptions
                  .request(bytes(into))
                  .put("copy_of_base64", bytes(from))
                  .put("rename", moves));
      plan.printNotes(last, true);
      plan.write(change);
      keys = last.at("/totals/create").asLong() + last.at("/totals/unchanged").asLong();
    }
    if (cli.json()) {
      cli.print(PlainJson.fields("prefix", from, "to", into, "count", keys, "status", "success"));
    } else {
      cli.out()
          .println(
              done
                  + " "
                  + Counts.keys(keys)
                  + " from '"
                  + cli.shown(from)
                  + "' to '"
                  + cli.shown(into)
                  + "'");
    }
  }

  private byte[] bytes(String argument) {
    return KeyEncoding.of(base64).parse(argument).toByteArray();
  }

  private void copyKey() {
    byte[] body =
        PlainJson.of(PlainJson.fields("key_base64", inBase64(key), "to_base64", inBase64(to)));
    try (HttpTransport server = cli.connect()) {
      HttpReply reply = server.writing(cli.change(message)).call("POST", "/" + name, body);

      var _ = reply.orFail();
    }
    if (cli.json()) {
      cli.print(PlainJson.fields("key", key, "to", to, "status", "success"));
    } else {
      cli.out().println(done + " key '" + cli.shown(key) + "' to '" + cli.shown(to) + "'");
    }
  }

  private String inBase64(String argument) {
    return KeyEncoding.BASE64.format(KeyEncoding.of(base64).parse(argument));
  }
}
