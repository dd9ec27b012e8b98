package io.raftkv.system.etcd;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.system.harness.Shell;
import io.raftkv.testkit.LoopbackPort;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The machines on which an installer runs etcd, or RaftKV in its place. For one thread. */
final class InstallerHosts implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String REFERENCE = System.getenv().getOrDefault("REFERENCE_ETCD", "");

  enum Program {
    ETCD,
    RAFTKV
  }

  /** A line of etcdctl's list of members. */
  record Member(String id, String name, String peerUrl, String clientUrl, boolean isLearner) {}

  private final Path programs;
  private final Path folder;
  private final HttpClient http;
  private final List<ServerProcess> processes = new ArrayList<>();

  /** Writes the certificates into the folder. */
  InstallerHosts(Program program, Path folder) throws IOException {
    this.folder = folder;
    programs =
        program == Program.ETCD
            ? Path.of(REFERENCE).resolveSibling(".")
            : Distribution.FOLDER.resolve("bin");
    TestCa ca = createCa("ca");
    CertificateSpec member = CertificateSpec.node("member").forHosts("127.0.0.1", "127.0.0.2");
    write("member", ca.issue(member.withKey("RSA")));
    write("peer", createCa("peer-ca").issue(member));
    TestIdentity client = ca.issue(CertificateSpec.client("installer"));
    write("client", client);
    http = NodeClient.connections(ca.context(client));
  }

  private TestCa createCa(String name) throws IOException {
    TestCa ca = TestCa.named(name);
    Files.writeString(folder.resolve(name + ".crt"), ca.text());
    return ca;
  }

  private void write(String name, TestIdentity identity) throws IOException {
    Files.writeString(folder.resolve(name + ".crt"), identity.chainText());
    Files.writeString(folder.resolve(name + ".key"), identity.oldKeyText());
  }

  Host add(String name, String scheme) throws IOException {
    return new Host(name, scheme);
  }

  String logs() {
    return String.join("\n", processes.stream().map(ServerProcess::err).toList());
  }

  @Override
  public void close() throws IOException {
    http.shutdownNow();
    for (ServerProcess process : processes) {
      process.close();
    }
  }

  /** A machine with an empty data directory. */
  final class Host {
    final String name;
    final Path data;
    final String client;
    final String peer;
    private final String metrics = "http://127.0.0.1:" + LoopbackPort.next();

    private Host(String name, String scheme) throws IOException {
      this.name = name;
      data = Files.createTempDirectory(folder, name);
      client = scheme + "://127.0.0.2:" + LoopbackPort.next();
      peer = scheme + "://127.0.0.2:" + LoopbackPort.next();
    }

    /** Replaces the names in braces. No certificate is valid for the address of {local-peer}. */
    String fill(String template) {
      return template
          .replace("{name}", name)
          .replace("{data}", data.toString())
          .replace("{folder}", folder.toString())
          .replace("{client}", client)
          .replace("{peer}", peer)
          .replace("{metrics}", metrics)
          .replace("{local-client}", client.replace(".2:", ".1:"))
          .replace("{local-peer}", peer.replace(".2:", ".3:"));
    }

    private List<String> words(String template) {
      return Pattern.compile("\\s+").splitAsStream(template).map(this::fill).toList();
    }

    /** Starts the program. The words that are no flags are variables. */
    ServerProcess start(String template) throws IOException {
      assumeTrue(!REFERENCE.isEmpty(), "REFERENCE_ETCD does not name a program of etcd 3.7");
      List<String> command = new ArrayList<>(List.of("env", "etcd"));
      Map<String, String> variables = new HashMap<>();
      variables.put("PATH", programs + ":" + System.getenv("PATH"));
      variables.put("JAVA_HOME", ServerProcess.javaHome().toString());
      variables.put("KVSTORE_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1 -XX:-AOTReplayTraining");
      for (String word : words(template)) {
        if (word.startsWith("-")) {
          command.add(word);
        } else {
          String[] parts = word.split("=", 2);
          variables.put(parts[0], parts[1]);
        }
      }
      processes.add(ServerProcess.run(command, variables));
      return processes.getLast();
    }

    int probe(String url) throws IOException {
      String[] parts = url.split("(?=/)", 2);
      return new NodeClient(http, URI.create(fill(parts[0]))).get(parts[1]).status();
    }

    void awaitProbe(String url) {
      Await.until(TIMEOUT, name + " passes " + url, () -> probe(url) == 200);
    }

    Shell.Result tryCtl(String arguments) throws IOException {
      List<String> command = new ArrayList<>(List.of(REFERENCE + "ctl", "--endpoints=" + client));
      if (client.startsWith("https")) {
        command.addAll(
            words("--cacert={folder}/ca.crt --cert={folder}/client.crt --key={folder}/client.key"));
      }
      command.addAll(words("--dial-timeout=10s --command-timeout=20s " + arguments));
      return Shell.run(command, "");
    }

    /** Runs etcdctl at this member, and returns its output. Throws if it fails. */
    String ctl(String arguments) throws IOException {
      Shell.Result result = tryCtl(arguments);
      if (result.exitCode() != 0) {
        throw new IOException(arguments + " at " + name + ": " + result.output());
      }
      return result.output();
    }

    /** Runs etcdctl until it succeeds, for the calls that installers repeat. */
    String retry(String arguments) {
      return Await.value(TIMEOUT, arguments, () -> ctl(arguments));
    }

    /** Returns a field of a command's response. Ids are hexadecimal, as in the list of members. */
    String field(String arguments, String field) throws IOException {
      String output = ctl(arguments + " -w fields");
      String value =
          Pattern.compile("\"" + field + "\" : (.*)")
              .matcher(output)
              .results()
              .findFirst()
              .orElseThrow(() -> new AssertionError("no " + field + " in " + output))
              .group(1);
      return field.matches(".*ID|Leader") ? Long.toHexString(Long.parseUnsignedLong(value)) : value;
    }

    String status(String field) throws IOException {
      return field("endpoint status", field);
    }

    List<Member> members() {
      return retry("member list")
          .lines()
          .filter(line -> line.contains("started, "))
          .map(line -> line.split(", ", -1))
          .map(cell -> new Member(cell[0], cell[2], cell[3], cell[4], cell[5].equals("true")))
          .toList();
    }

    /** Finds a host in this member's list by its peer URL, as installers do. */
    Member find(Host other) {
      List<Member> members = members();
      return members.stream()
          .filter(member -> member.peerUrl().equals(other.peer))
          .findFirst()
          .orElseThrow(() -> new AssertionError("no " + other.peer + " in " + members));
    }

    /** Leaves an empty data directory. */
    void wipe() throws IOException {
      Shell.expect("find", data.toString(), "-mindepth", "1", "-delete");
    }
  }
}
