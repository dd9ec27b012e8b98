package io.raftkv.bootstrap.tools.init;

import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.text.Quoted;
import io.raftkv.trust.issue.CertifiedKeyPair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command that writes the files of a secure cluster, or of a further node. */
@Command(
    name = "init",
    header =
        "Writes the certificates, secrets and settings of a secure cluster, or of its standby.",
    description = {
      "The cluster has TLS for clients, mutual TLS between nodes, and access control. Without --renew, the command"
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
      "  raftkv init west --standby-of prod db1.west.example db2.west.example db3.west.example",
      "  raftkv init prod --renew",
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
      arity = "0..*",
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
      names = "--standby-of",
      paramLabel = "PRIMARY",
      description =
          "make the cluster the standby of the one in the folder PRIMARY, and add the link to the settings there")
  private @Nullable Path primaryFolder;

  @Option(
      names = "--renew",
      description = "replace the key and the certificate of each node in FOLDER")
  private boolean renew;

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
    if (renew ? add || primaryFolder != null || !wanted.isEmpty() : wanted.isEmpty()) {
      throw refusal(
          renew
              ? "--renew takes all nodes of FOLDER; give no NODE, --add or --standby-of"
              : "name the nodes, or give --renew");
    }
    if (renew) {
      renew(extras, now);
      return 0;
    }
    refuseClashes(wanted);
    var _ = allNodes(wanted, now); // a refusal must not even create the folder or its lock
    PrimaryFolder primary =
        primaryFolder == null ? null : checkedPrimary(primaryFolder, wanted, now);
    Path client = folder.resolve("kvcli.conf");
    try (PrivateFolder files = new PrivateFolder(folder)) {
      List<NodeSpec> all = allNodes(wanted, now);
      Map<String, String> ofStandby = primary == null ? null : primary.link(extras, this::print);
      if (isMissing(secretsFolder())) {
        files.addFolder(
            secretsFolder(),
            ofStandby == null ? ClusterSecrets.newFiles(wanted, extras, now) : ofStandby);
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
    if (primary != null) {
      print(
          "If the primary runs with its earlier settings, first copy the new ones to its machines, and restart its nodes in turn.");
      print(
          "The standby follows by itself. Its kvcli.conf works once its copy is complete; until then, see its log.");
    }
    printNextSteps(wanted.getFirst(), client);
    return 0;
  }

  private PrimaryFolder checkedPrimary(Path other, List<NodeSpec> wanted, Instant now)
      throws IOException {
    if (add) {
      throw refusal("--add needs no --standby-of: the folder of a standby knows its primary");
    }
    PrimaryFolder primary = new PrimaryFolder(other, wanted, now);
    if (Files.exists(secretsFolder()) && !primary.isPrimaryOf(secretsFolder())) {
      throw refusal(folder + " is a cluster of its own; name a new folder for the standby");
    }
    return primary;
  }

  /** A server keeps its old pair until both new files fit, so a kill in between does no harm. */
  private void renew(List<String> extras, Instant now) throws IOException {
    ClusterSecrets secrets = ClusterSecrets.in(folder, "--renew", now);
    try (PrivateFolder files = new PrivateFolder(folder)) {
      Map<Path, CertifiedKeyPair> pairs = new LinkedHashMap<>();
      for (Path node : secrets.nodeFolders()) {
        pairs.put(node, secrets.renewed(node, extras, now));
      }
      for (NodeSpec node : secrets.firstNodes()) {
        if (!pairs.containsKey(folder.resolve("nodes", node.name()))) {
          print(
              "Left out "
                  + node.name()
                  + ", whose folder is missing; if it is still a member, run raftkv init with --add "
                  + node);
        }
      }
      if (pairs.isEmpty()) {
        throw new ToolException(ToolException.FAILED, folder.resolve("nodes") + " has no node");
      }
      for (Map.Entry<Path, CertifiedKeyPair> pair : pairs.entrySet()) {
        files.replaceFile(pair.getKey().resolve("key.pem"), pair.getValue().keyText());
        files.replaceFile(pair.getKey().resolve("cert.pem"), pair.getValue().certificateText());
        print(
            "Renewed "
                + pair.getKey()
                + ", valid until "
                + LocalDate.ofInstant(pair.getValue().end(), ZoneOffset.UTC));
      }
    }
    print(
        "Copy each node's cert.pem and key.pem to its machine. The nodes use them without a restart.");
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
    if (!add && Files.notExists(secretsFolder())) {
      if (!PrivateFolder.isUnused(folder)) {
        throw refusal(folder + " holds other files; name a new or empty folder");
      }
      return wanted;
    }
    ClusterSecrets secrets = ClusterSecrets.in(folder, "--add", now);
    if (!add && !Set.copyOf(secrets.firstNodes()).equals(Set.copyOf(wanted))) {
      throw refusal(
          folder
              + " is for the nodes "
              + secrets.firstNodes()
              + "; give --add to add nodes, or a new folder for another cluster");
    }
    Set<NodeSpec> all = new LinkedHashSet<>(secrets.knownNodes());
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
