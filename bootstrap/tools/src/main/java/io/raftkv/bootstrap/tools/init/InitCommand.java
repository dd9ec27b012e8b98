package io.raftkv.bootstrap.tools.init;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.text.Quoted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command that writes the files of a secure cluster, or of a further node. */
@Command(
    name = "init",
    header = "Writes the certificates, secrets and settings of a secure cluster.",
    description = {
      "The cluster has TLS for clients, mutual TLS between nodes, and access control. The command"
          + " only writes what is missing, so you can run it again. Only --add calls the members, for"
          + " the settings that they share.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 all files exist; 1 failed; 2 usage.",
      "",
      "Examples:",
      "  raftkv init prod db1.example db2.example db3.example",
      "  raftkv init prod --add n4=2001:db8::4",
      "  raftkv init trial n1=localhost n2=localhost:8082,9092,7002 n3=localhost:8083,9093,7003"
    })
public final class InitCommand implements Callable<Integer> {
  private final ToolContext tools;
  private final InstantSource clock;

  @Parameters(
      index = "0",
      paramLabel = "FOLDER",
      description = "the folder for the cluster's files")
  private Path folder = Path.of("");

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "NODE",
      description =
          "[NAME=]HOST[:HTTP,GRPC,RAFT]: a DNS name or IP address at which clients and other"
              + " nodes reach the node; default ports 8080,9090,7000")
  private List<String> nodes = new ArrayList<>();

  @Option(
      names = "--add",
      description = "add the nodes to the cluster in FOLDER; they join when they start")
  private boolean add;

  @Option(
      names = "--extra-host",
      paramLabel = "HOST",
      description =
          "a further name or address in new certificates, such as a proxy's; repeatable."
              + " Those of the first run are kept for --add")
  private List<String> extraHosts = new ArrayList<>();

  public InitCommand(ToolContext tools, InstantSource clock) {
    this.tools = tools;
    this.clock = clock;
  }

  @Override
  public Integer call() throws IOException {
    Instant now = clock.instant();
    List<NodeSpec> wanted = nodes.stream().map(NodeSpec::parse).toList();
    List<String> extras = extraHosts.stream().map(NodeSpec::parseHost).toList();
    refuseClashes(wanted);
    var _ = allNodes(wanted, now); // a refusal must not even create the folder or its lock
    Path client = folder.resolve("kvcli.conf");
    try (PrivateFolder files = new PrivateFolder(folder)) {
      List<NodeSpec> all = allNodes(wanted, now);
      if (isMissing(secretsFolder())) {
        files.addFolder(secretsFolder(), ClusterSecrets.newFiles(wanted, extras, now));
        print("Wrote " + secretsFolder());
      }
      ClusterSecrets secrets = new ClusterSecrets(secretsFolder(), now);
      LocalDate end = LocalDate.ofInstant(secrets.certificateEnd(now), ZoneOffset.UTC);
      InheritedSettings inherited =
          add
                  && wanted.stream()
                      .anyMatch(node -> Files.notExists(folder.resolve("nodes", node.name())))
              ? secrets.askForSettings(all.stream().filter(node -> !wanted.contains(node)).toList())
              : InheritedSettings.NONE;
      inherited.notes().forEach(this::print);
      for (NodeSpec node : wanted) {
        Path own = folder.resolve("nodes", node.name());
        if (isMissing(own)) {
          files.addFolder(own, secrets.nodeFiles(node, all, extras, inherited, now));
          print("Wrote " + own + " for https://" + node.http() + ", valid until " + end);
        }
      }
      if (isMissing(client)) {
        files.addFile(client, secrets.clientFile(all));
        print("Wrote " + client);
      }
    }
    printNextSteps(wanted.getFirst(), client);
    return 0;
  }

  private void printNextSteps(NodeSpec example, Path client) {
    """

      Next steps:
      1. Copy each node's folder to its machine, and start the node there. With the archive:
           kvstore --config %1$s/kvstore.yaml
         With a package, as root:
           install -o raftkv -g raftkv -m 600 %1$s/* /etc/raftkv/
           systemctl enable raftkv && systemctl restart raftkv
      2. Once all nodes run, connect:
           export KVCLI_CONFIG=%2$s
           kvcli cluster nodes
         The console's user is admin, with the password in %3$s/%4$s.
      3. Keep %3$s safe, and off the nodes. You need it to add nodes and to renew certificates.
      """
        .formatted(
            example.name(),
            shellWord(client.toAbsolutePath()),
            shellWord(secretsFolder()),
            ClusterSecrets.PASSWORD_FILE)
        .lines()
        .forEach(this::print);
  }

  /** Returns the nodes that the folder knows with the wanted ones, or refuses the latter. */
  private List<NodeSpec> allNodes(List<NodeSpec> wanted, Instant now) throws IOException {
    if (Files.notExists(secretsFolder())) {
      if (add) {
        throw refusal(
            secretsFolder() + " is missing; --add needs the folder that raftkv init wrote");
      }
      if (!PrivateFolder.isUnused(folder)) {
        throw refusal(folder + " holds other files; name a new or empty folder");
      }
      return wanted;
    }
    Set<NodeSpec> all = new LinkedHashSet<>(new ClusterSecrets(secretsFolder(), now).firstNodes());
    if (!add && !all.equals(Set.copyOf(wanted))) {
      throw refusal(
          folder
              + " is for the nodes "
              + all
              + "; give --add to add nodes, or a new folder for another cluster");
    }
    for (String name : DataDirectory.namesIn(folder.resolve("nodes"))) {
      Path node = folder.resolve("nodes").resolve(name);
      if (Files.isDirectory(node)) {
        all.add(NodeSpec.parse(Files.readString(node.resolve(ClusterSecrets.NODE_FILE)).strip()));
      }
    }
    all.addAll(wanted);
    refuseClashes(List.copyOf(all));
    return List.copyOf(all);
  }

  private static void refuseClashes(List<NodeSpec> nodes) {
    for (int i = 0; i < nodes.size(); i++) {
      nodes.subList(0, i).forEach(nodes.get(i)::checkBeside);
    }
  }

  private Path secretsFolder() {
    return folder.resolve("secrets");
  }

  /** Returns whether the path is free. Otherwise tells the user that it stays. */
  private boolean isMissing(Path path) {
    boolean exists = Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    if (exists) {
      print("Kept " + path + " as it is");
    }
    return !exists;
  }

  private void print(String line) {
    tools.print(List.of(Quoted.line(line)));
  }

  private static String shellWord(Path path) {
    String text = path.toString();
    return text.matches("[\\w./-]+") ? text : "'" + text.replace("'", "'\"'\"'") + "'";
  }

  private static ToolException refusal(String text) {
    return new ToolException(ToolException.USAGE, text);
  }
}
