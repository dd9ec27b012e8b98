package io.raftkv.adapters.storage.directory;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The file that records a conversion from etcd. It is written before all other files, and again
 * after them.
 *
 * @param index the index of the snapshot that the conversion wrote; 0 until it is complete, and
 *     {@link #JOINS} for a member that takes the state of a running cluster instead
 * @param fingerprint the {@link EtcdFiles#fingerprint} of the same folder at the conversion
 * @param members the addresses of the initial members, by name; empty if the settings name them
 * @param origin tells etcd's cluster from others with the same data; empty in earlier versions
 * @param hasServed whether the node has served, and has marked the files of etcd beside its own
 * @param peers where etcd may still run; none once the node has served, and in earlier versions
 */
public record ConversionMark(
    long index,
    String fingerprint,
    Map<String, String> members,
    String origin,
    boolean hasServed,
    EtcdPeers peers) {
  public static final ConversionMark BEGUN =
      new ConversionMark(0, "", Map.of(), "", false, EtcdPeers.NONE);

  public static final long JOINS = -1;

  private static final String MEMBER = "member.";

  /** Returns the mark of a data folder, or null if it has none. */
  static @Nullable ConversionMark of(Path dataFolder) throws IOException {
    Path file = dataFolder.resolve(DataDirectory.CONVERSION);
    if (!DataDirectory.has(DataDirectory.namesIn(dataFolder), DataDirectory.CONVERSION)) {
      return null;
    }
    try {
      Properties lines = new Properties();
      lines.load(new StringReader(MarkerFile.read(file, "")));
      Map<String, String> members = new TreeMap<>();
      for (String name : lines.stringPropertyNames()) {
        if (name.startsWith(MEMBER)) {
          members.put(name.substring(MEMBER.length()), lines.getProperty(name, ""));
        }
      }
      return new ConversionMark(
          Long.parseLong(lines.getProperty("index", "")),
          lines.getProperty("fingerprint", ""),
          members,
          lines.getProperty("origin", ""),
          Boolean.parseBoolean(lines.getProperty("served")),
          EtcdPeers.parse(lines.getProperty("peers", EtcdPeers.NONE.text())));
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " is damaged", e);
    }
  }

  public ConversionMark withoutPeers(boolean served) {
    return new ConversionMark(index, fingerprint, members, origin, served, EtcdPeers.NONE);
  }

  public boolean joins() {
    return index == JOINS;
  }

  public boolean isComplete() {
    return index > 0;
  }

  /** Replaces the mark of the data folder, atomically and durably. */
  public void write(Path dataFolder) throws IOException {
    Properties lines = new Properties();
    lines.setProperty("index", Long.toString(index));
    lines.setProperty("fingerprint", fingerprint);
    lines.setProperty("origin", origin);
    lines.setProperty("served", Boolean.toString(hasServed));
    lines.setProperty("peers", peers.text());
    members.forEach((name, address) -> lines.setProperty(MEMBER + name, address));
    StringWriter text = new StringWriter();
    lines.store(text, "Written by raftkv convert");
    MarkerFile.write(dataFolder, DataDirectory.CONVERSION, "", text.toString());
  }
}
