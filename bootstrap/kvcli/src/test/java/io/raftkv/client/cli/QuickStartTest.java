package io.raftkv.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.JsonText;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.HttpKeys;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A command loads only what it needs, and behaves as if it had loaded everything. */
final class QuickStartTest {
  private static final List<String> SLOW_TO_LOAD =
      List.of(
          "com.fasterxml.jackson.databind.ObjectMapper ",
          "sun.security.ssl.SSLContextImpl",
          "java.lang.runtime.SwitchBootstraps ",
          "$Proxy",
          "io.raftkv.client.cli.command.auth.UserCommands$",
          "io.grpc.netty.",
          "org.jline.reader.impl.");

  private static KvCli cli(ByteArrayOutputStream out, ByteArrayOutputStream err) {
    return new KvCli(
        new CliContext(
            InputStream.nullInputStream(),
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            _ -> null,
            Map.of(),
            () -> false));
  }

  @ParameterizedTest
  @ValueSource(strings = {"get k", "--json list"})
  void commandsOnKeysLoadNothingSlow(String line) throws Exception {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{\"keys\":[\"k\"]}")) {
      ProcessBuilder java =
          new ProcessBuilder(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-XX:TieredStopAtLevel=1",
              "-Xlog:class+load",
              "--class-path=" + System.getProperty("java.class.path"),
              KvCli.class.getName(),
              "--server",
              "127.0.0.1:" + server.port());
      java.command().addAll(List.of(line.split(" ")));
      Process process = java.redirectErrorStream(true).start();
      String log = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertEquals(0, process.waitFor());
      assertTrue(log.contains(HttpKeys.class.getName()), "the log names no classes");
      SLOW_TO_LOAD.forEach(name -> assertFalse(log.contains(name), name));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--help",
        "-h get",
        "--json --help get",
        "-hV",
        "--version",
        "--json",
        "get --help",
        "user add --help",
        "gte list",
        "--jsno get k",
        "--token list get k",
        "--token=list get",
        "--timeout",
        "-- get k",
        "user lsit",
        "get --bad",
        "put list",
        "--tls=true get"
      })
  void aLineEndsAsItWouldWithAllCommands(String line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    KvCli cli = cli(out, err);
    int code = cli.execute(cli.commands(), line.split(" "));
    assertEquals(
        new Ended(code, out.toString(UTF_8), err.toString(UTF_8)),
        Ended.of(Map.of(), line.split(" ")));
  }

  @Test
  void eachCommandIsBuiltAlone() {
    KvCli cli = cli(new ByteArrayOutputStream(), new ByteArrayOutputStream());
    for (String name : cli.commands().getSubcommands().keySet()) {
      CommandLine root = cli.root();
      Subcommands.addFor(cli, root, List.of("--server", "a", "--json", name, "x"));
      assertEquals(Set.of(name), root.getSubcommands().keySet());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "<html>",
        "{\"a\":",
        "[1,",
        "{\"a\":1} x",
        "null",
        "\"\\u00e9\"",
        "{\"a\":[1,5000000000,100000000000000000000,1.5,true,null,{}],\"b\":1,\"b\":\"\"}"
      })
  void plainJsonReadsAsTheMapperDoes(String text) {
    assertEquals(readByMapper(text), PlainJson.read(text.getBytes(UTF_8)));
  }

  private static JsonNode readByMapper(String text) {
    try {
      return JsonText.MAPPER.readTree(text);
    } catch (JsonProcessingException notJson) {
      return JsonText.MAPPER.missingNode();
    }
  }

  @Test
  void plainJsonWritesAsTheMapperDoes() throws JsonProcessingException {
    Map<String, Object> fields =
        PlainJson.fields(
            "text", "\"\u00e9\n\ud83d\ude00",
            "list", Arrays.asList(1, 5_000_000_000L, 1.5, true, null, Map.of("a", List.of())),
            "tree", PlainJson.read("{\"a\":[1]}".getBytes(UTF_8)));
    assertEquals(
        new String(JsonText.MAPPER.writeValueAsBytes(fields), UTF_8),
        new String(PlainJson.of(fields), UTF_8));
  }
}
