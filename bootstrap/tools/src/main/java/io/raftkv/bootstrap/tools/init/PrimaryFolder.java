package io.raftkv.bootstrap.tools.init;

import io.raftkv.bootstrap.tools.context.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The folder of a cluster that gets a standby. */
final class PrimaryFolder {
  private static final Pattern SECTION = Pattern.compile("(?m)^[\"']?standby\\b");

  private final Path folder;
  private final ClusterSecrets secrets;
  private final List<NodeSpec> nodes;
  private final List<NodeSpec> standbyNodes;

  /** Reads the folder, and refuses a standby that does not fit. Changes nothing. */
  PrimaryFolder(Path folder, List<NodeSpec> standbyNodes, Instant now) throws IOException {
    this.folder = folder;
    this.standbyNodes = standbyNodes;
    this.secrets = ClusterSecrets.in(folder, "--standby-of", now);
    this.nodes = secrets.knownNodes();
    nodes.forEach(node -> standbyNodes.forEach(other -> other.checkPortsBeside(node)));
    OtherSite known = OtherSite.read(secrets.folder());
    if (known != null && known.isStandby()) {
      throw new ToolException(
          ToolException.USAGE,
          folder + " is itself the folder of a standby; give --standby-of its primary's folder");
    }
    if (known != null && !known.equals(OtherSite.of(standbyNodes, known.token(), false))) {
      throw new ToolException(
          ToolException.USAGE,
          "%s has the other site %s; to replace it, move %s away, and take the section standby out of each kvstore.yaml"
              .formatted(folder, known, secrets.folder().resolve(OtherSite.FILE)));
    }
    for (Path file : settingsFiles()) {
      String text = Files.readString(file);
      if (SECTION.matcher(text).find() && (known == null || !text.contains(known.token()))) {
        throw new ToolException(
            ToolException.USAGE, file + " names another site; take its section standby out");
      }
    }
  }

  private List<Path> settingsFiles() throws IOException {
    return secrets.nodeFolders().stream().map(node -> node.resolve("kvstore.yaml")).toList();
  }

  /** Returns whether a standby's folder of secrets was made from this folder. */
  boolean isPrimaryOf(Path standbySecrets) throws IOException {
    OtherSite own = OtherSite.read(secrets.folder());
    OtherSite other = OtherSite.read(standbySecrets);
    return own != null && other != null && own.token().equals(other.token());
  }

  /** Lets the nodes' settings name the standby, and returns the files of the standby's secrets. */
  Map<String, String> link(List<String> extraHosts, Consumer<String> print) throws IOException {
    try (PrivateFolder files = new PrivateFolder(folder)) {
      OtherSite link = OtherSite.read(secrets.folder());
      if (link == null) {
        link = OtherSite.of(standbyNodes, ClusterSecrets.randomLine().strip(), false);
        files.addFile(secrets.folder().resolve(OtherSite.FILE), link.fileText());
      }
      for (Path file : settingsFiles()) {
        String text = Files.readString(file);
        if (!text.contains(link.token())) {
          files.replaceFile(file, text.stripTrailing() + "\n" + link.yaml());
          print.accept("Added the section standby to " + file);
        }
      }
      return secrets.standbyFiles(
          standbyNodes, extraHosts, OtherSite.of(nodes, link.token(), true));
    }
  }
}
