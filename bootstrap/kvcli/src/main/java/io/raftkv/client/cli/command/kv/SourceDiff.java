package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.raftkv.client.cli.command.kv.StoredKeys.Stored;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Counts;
import io.raftkv.client.cli.io.JsonText;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.client.cli.migrate.raftkv.SeenKeys;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The differences between the keys of a file or directory and those of the store. For one import.
 */
public final class SourceDiff implements AutoCloseable {
  /** A key up to the index of its outermost list, as in {@code admins/0} and {@code admins[0]}. */
  private static final Pattern LIST =
      Pattern.compile("(.*?[/\\[])[0-9]+(?:[/\\]].*)?", Pattern.DOTALL);

  private static final int NAMED_MAX = 10;
  private static final int STATE_BYTES = 8;

  private final CliContext cli;
  private final UndoCalls server;
  private final Map<ByteString, KeyState> source = new LinkedHashMap<>();
  private final ByteString prefix;
  private final Set<String> spared = new TreeSet<>();
  private Predicate<String> isLeftOut = _ -> false;
  private final Map<ByteString, Long> different = new HashMap<>(); // with their revisions
  private final Set<ByteString> equal = new HashSet<>();
  private final List<String> leftInLists = new ArrayList<>();
  private @Nullable PlanPreview preview;
  private @Nullable KeyPlan plan;
  private String state = "";
  private long deleted;

  /** Creates a comparison. All keys begin with the prefix. */
  public SourceDiff(CliContext cli, List<KeyState> keys, String prefix) {
    this.cli = cli;
    this.server = new UndoCalls(cli, KeyEncoding.TEXT);
    this.prefix = ByteString.copyFromUtf8(prefix);
    keys.forEach(key -> source.put(key.key(), key));
  }

  /** Makes the comparison print the first differences with their values, or all of them. */
  public void show(boolean all, boolean values) {
    preview = new PlanPreview(cli, KeyEncoding.TEXT, PlanPreview.Words.IMPORT, all, values);
  }

  /** Returns the differences that {@code --json} lists; none without {@link #show}. */
  public List<JsonNode> shown() {
    return preview == null ? List.of() : preview.keys();
  }

  /** Names the keys below the prefix that the source cannot have. They are not deleted. */
  public void leaveOut(Predicate<String> names) {
    isLeftOut = names;
  }

  /** Compares the source's own keys, and warns of the elements that its lists no longer have. */
  public void compareOwnKeys() {
    NavigableSet<ByteString> names = new TreeSet<>(StoredKeys.ORDER);
    NavigableSet<ByteString> lists = new TreeSet<>(StoredKeys.ORDER);
    names.addAll(source.keySet());
    names.stream().map(this::listOf).filter(list -> !list.isEmpty()).forEach(lists::add);
    new StoredKeys(server)
        .forEach(
            names,
            lists,
            stored -> {
              if (!compare(stored)
                  && lists.contains(listOf(stored.key()))
                  && leftInLists.size() <= NAMED_MAX) {
                leftInLists.add(stored.state().name());
              }
            });
    showAbsent();
    if (!leftInLists.isEmpty()) {
      cli.out().flush();
      cli.hint(
          "Warning: the store's lists keep elements that the file does not have; --delete removes them: "
              + String.join(", ", leftInLists.stream().limit(NAMED_MAX).toList())
              + (leftInLists.size() > NAMED_MAX ? ", …" : ""));
    }
  }

  /** Returns the beginning of a key up to its first index; empty if it has none. */
  private ByteString listOf(ByteString key) {
    Matcher list =
        LIST.matcher(key.startsWith(prefix) ? key.substring(prefix.size()).toStringUtf8() : "");
    return list.matches()
        ? prefix.concat(ByteString.copyFromUtf8(list.group(1)))
        : ByteString.EMPTY;
  }

  /** Compares all keys with the prefix, and plans the writes that make them equal to the source. */
  public void comparePrefix() {
    KeyPlan writes = new KeyPlan(cli, server);
    List<KeyPlan.Write> deletions = new ArrayList<>();
    state =
        readPrefix(
            stored -> {
              if (!compare(stored)) {
                deletions.add(new KeyPlan.Write(KeyState.absent(stored.key()), stored.revision()));
                show(stored.key(), stored.state(), null);
              }
            });
    showAbsent();
    for (KeyState key : toWrite()) {
      writes.add(List.of(new KeyPlan.Write(key, different.getOrDefault(key.key(), 0L))));
    }
    // The deletions come last, so that a plan that stops has lost no key yet.
    deletions.forEach(deletion -> writes.add(List.of(deletion)));
    deleted = deletions.size();
    plan = writes;
    if (!spared.isEmpty()) {
      cli.out().flush();
      cli.hint("Note: keys of locks and hidden files stay, such as " + String.join(", ", spared));
    }
    writes.warnUnlessAtomic();
  }

  /** Returns a checksum of the keys' revisions. */
  private String readPrefix(Consumer<Stored> action) {
    MessageDigest hash = SeenKeys.sha256();
    new StoredKeys(server)
        .forEach(
            prefix,
            stored -> {
              if (isSpared(stored)) {
                if (spared.size() < NAMED_MAX) {
                  spared.add(stored.state().name());
                }
                return;
              }
              hash.update(
                  (stored.key().size() + " " + stored.revision() + " ")
                      .getBytes(StandardCharsets.UTF_8));
              hash.update(stored.key().toByteArray());
              action.accept(stored);
            });
    return HexFormat.of().formatHex(hash.digest(), 0, STATE_BYTES);
  }

  private boolean isSpared(Stored stored) {
    return !source.containsKey(stored.key())
        && (stored.isLock()
            || isLeftOut.test(stored.key().substring(prefix.size()).toStringUtf8()));
  }

  /** Returns false if the source does not have the key. */
  private boolean compare(Stored stored) {
    KeyState wanted = source.get(stored.key());
    if (wanted != null && isAlike(wanted, stored.state())) {
      equal.add(stored.key());
    } else if (wanted != null) {
      different.put(stored.key(), stored.revision());
      show(stored.key(), stored.state(), wanted);
    }
    return wanted != null;
  }

  private static boolean isAlike(KeyState one, KeyState other) {
    return Objects.equals(one.value(), other.value()) && one.isTemporary() == other.isTemporary();
  }

  private void showAbsent() {
    toWrite().stream()
        .filter(key -> !different.containsKey(key.key()))
        .forEach(key -> show(key.key(), null, key));
    if (preview != null) {
      preview.printOmitted();
    }
  }

  private void show(ByteString key, @Nullable KeyState now, @Nullable KeyState wanted) {
    if (preview != null) {
      ObjectNode change = JsonText.MAPPER.createObjectNode().put("key", key.toStringUtf8());
      if (!key.isValidUtf8()) {
        change.put("key_base64", KeyPlan.base64(key));
      }
      change.put("kind", now == null ? "deleted" : wanted == null ? "created" : "changed");
      change.set("new", KeyPlan.version(now, 0));
      preview.show(change.set("old", KeyPlan.version(wanted, 0)));
    }
  }

  /** Returns the source's keys that the store lacks, or has otherwise. */
  public List<KeyState> toWrite() {
    return source.values().stream().filter(key -> !equal.contains(key.key())).toList();
  }

  public boolean isEmpty() {
    return equal.size() == source.size() && deleted == 0;
  }

  /** Returns a checksum of the prefix as it was compared, followed by one of the source. */
  public String state() {
    MessageDigest hash = SeenKeys.sha256();
    for (KeyState key : source.values()) {
      hash.update(
          (key.key().size() + " " + key.bytes() + " " + key.ttlMillis() + " ")
              .getBytes(StandardCharsets.UTF_8));
      hash.update(key.key().toByteArray());
      hash.update(Objects.requireNonNull(key.value()).toByteArray());
    }
    return state + HexFormat.of().formatHex(hash.digest(), 0, STATE_BYTES);
  }

  /** Fails if somebody has written to the prefix since the comparison. */
  public void requireUnchanged() {
    requirePrefix(readPrefix(_ -> {}));
  }

  /** Fails unless the comparison has found this {@link #state}. */
  public void requireState(String expected) {
    requirePrefix(expected);
    if (!state().equals(expected)) {
      throw new CliException(
          CliException.REFUSED, "the file differs from that of the preview; nothing was written");
    }
  }

  private void requirePrefix(String expected) {
    if (!expected.startsWith(state)) {
      throw new CliException(
          CliException.REFUSED,
          "somebody has written to the prefix since the preview; kvcli changes shows who; nothing was written");
    }
  }

  /** Writes the plan of {@link #comparePrefix}, and fails if the prefix differs afterwards. */
  public void write(CommandChange change) {
    if (plan == null || isEmpty()) {
      return;
    }
    plan.write(change);
    Set<ByteString> wrong = new LinkedHashSet<>(source.keySet());
    source.values().stream().filter(KeyState::isTemporary).forEach(key -> wrong.remove(key.key()));
    var _ =
        readPrefix(
            stored -> {
              KeyState wanted = source.get(stored.key());
              if (wanted != null && isAlike(wanted, stored.state())) {
                wrong.remove(stored.key());
              } else {
                wrong.add(stored.key());
              }
            });
    if (!wrong.isEmpty()) {
      throw new CliException(
          CliException.REFUSED,
          "the plan was written, but somebody has changed %s meanwhile, such as %s; kvcli changes shows who"
              .formatted(
                  Counts.keys(wrong.size()), KeyState.absent(wrong.iterator().next()).name()));
    }
  }

  public Totals totals() {
    return new Totals(
        source.size() - equal.size() - different.size(), different.size(), deleted, equal.size());
  }

  /** The numbers of keys by what an import does with them. */
  public record Totals(long create, long change, long delete, long unchanged) {}

  @Override
  public void close() {
    server.close();
  }
}
