package io.raftkv.client.cli.command.kv;

import io.raftkv.client.DeletedRange;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.CommandModel;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.FileErrors;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.io.TimeToLive;
import io.raftkv.client.cli.transport.KeyEncoding;
import io.raftkv.client.cli.transport.KvTransport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** The commands {@code put} and {@code delete}. */
public final class KeyCommands {
  private KeyCommands() {}

  public static final class Put implements Runnable {
    private final CliContext cli;

    private String key = "";
    private @Nullable String value;
    private @Nullable Path file;
    private @Nullable String ttl;
    private @Nullable String lease;
    private boolean base64;
    private String message = "";

    public Put(CliContext cli) {
      this.cli = cli;
    }

    public CommandSpec spec() {
      return new CommandModel(this, "put", "Writes the value of a key.")
          .parameter("KEY", true, given -> key = given, "key to write")
          .parameter(
              "VALUE",
              false,
              given -> value = given,
              "value to write; - to read it from standard input")
          .option(
              "--file",
              "PATH",
              Path.class,
              file,
              given -> file = given,
              "file to read the value from")
          .option(
              "--ttl",
              "<ttl>",
              String.class,
              ttl,
              given -> ttl = given,
              "time after which the key expires, such as 30s or 1h; default: never")
          .option(
              "--lease",
              "<lease>",
              String.class,
              lease,
              given -> lease = given,
              "lease whose end deletes the key, from kvcli lease grant")
          .message(given -> message = given)
          .flag(KeyEncoding.OPTION, base64, given -> base64 = given, KeyEncoding.HELP)
          .spec();
    }

    @Override
    public void run() {
      TimeToLive.check("--ttl", ttl, false);
      byte[] bytes = bytes();
      try (KvTransport server = cli.keys(KeyEncoding.of(base64))) {
        server.writing(cli.change(message)).put(key, bytes, ttl, lease);
      }
      if (cli.json()) {
        cli.print(PlainJson.fields("key", key, "size", bytes.length, "status", "success"));
      } else {
        cli.out().println("Put key '" + cli.shown(key) + "' (" + bytes.length + " bytes)");
      }
    }

    private byte[] bytes() {
      if ((value == null) == (file == null)) {
        throw new CliException(CliException.USAGE, "give one of VALUE and --file");
      }
      try {
        if (file != null) {
          return Files.readAllBytes(file);
        }
        return "-".equals(value)
            ? cli.in().readAllBytes()
            : String.valueOf(value).getBytes(StandardCharsets.UTF_8);
      } catch (IOException e) {
        String where = file == null ? "standard input" : file.toString();
        throw new CliException(
            CliException.USAGE,
            "the value could not be read from " + where + ": " + FileErrors.reason(e));
      }
    }
  }

  public static final class Delete implements Runnable {
    private final CliContext cli;

    private List<String> keys = List.of();
    private @Nullable String prefix;
    private boolean all;
    private boolean mustExist;
    private boolean base64;
    private String message = "";

    public Delete(CliContext cli) {
      this.cli = cli;
    }

    public CommandSpec spec() {
      return new CommandModel(
              this, "delete", "Deletes keys, if they exist, or all keys that begin with a text.")
          .parameters("KEY", false, given -> keys = given, "keys to delete")
          .option(
              "--prefix",
              "PREFIX",
              String.class,
              prefix,
              given -> prefix = given,
              "delete all keys that begin with this text")
          .flag(
              "--all", all, given -> all = given, "allow an empty PREFIX, which deletes every key")
          .flag(
              "--must-exist",
              mustExist,
              given -> mustExist = given,
              "exit with 1 if a KEY is missing, or if no key has the PREFIX")
          .message(given -> message = given)
          .flag(KeyEncoding.OPTION, base64, given -> base64 = given, KeyEncoding.HELP)
          .spec();
    }

    @Override
    public void run() {
      String begin = prefix;
      if ((begin == null) == keys.isEmpty()) {
        throw new CliException(
            CliException.USAGE, "give either KEY or --prefix; see kvcli delete --help");
      }
      if (begin == null) {
        deleteKeys();
      } else {
        deletePrefix(begin);
      }
    }

    private void deletePrefix(String begin) {
      if (begin.isEmpty() && !all) {
        throw new CliException(
            CliException.USAGE, "an empty --prefix deletes every key; add --all if you want that");
      }
      DeletedRange deleted;
      try (KvTransport server = cli.keys(KeyEncoding.of(base64))) {
        deleted = server.writing(cli.change(message)).deletePrefix(begin);
      }
      if (mustExist && deleted.keys() == 0) {
        throw new CliException(
            CliException.REFUSED, "no key begins with '" + TerminalText.printable(begin) + "'");
      }
      if (cli.json()) {
        cli.print(
            PlainJson.fields(
                "prefix", begin, "deleted", deleted.keys(), "revision", deleted.revision()));
      } else {
        cli.out().println("Deleted " + deleted.keys() + (deleted.keys() == 1 ? " key" : " keys"));
      }
    }

    private void deleteKeys() {
      if (all) {
        throw new CliException(CliException.USAGE, "--all needs --prefix");
      }
      List<String> missing = new ArrayList<>();
      try (KvTransport server = cli.keys(KeyEncoding.of(base64))) {
        server.writing(keys.size() > 1 ? cli.changeInSteps(message) : cli.change(message));
        for (String key : keys) {
          if (!mustExist) {
            server.delete(key);
          } else if (!server.deleteExisting(key)) {
            missing.add("'" + TerminalText.printable(key) + "'");
            continue;
          }
          if (cli.json()) {
            cli.print(PlainJson.fields("key", key, "status", "success"));
          } else {
            cli.out().println("Deleted key '" + cli.shown(key) + "'");
          }
        }
      }
      if (!missing.isEmpty()) {
        cli.out().flush();
        throw new CliException(
            CliException.REFUSED, "key not found: " + String.join(", ", missing));
      }
    }
  }
}
