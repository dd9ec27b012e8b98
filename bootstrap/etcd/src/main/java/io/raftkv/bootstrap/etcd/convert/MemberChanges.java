package io.raftkv.bootstrap.etcd.convert;

import io.raftkv.bolt.DamagedFileException;
import io.raftkv.protocol.etcd.WalEntry;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The changes of members in etcd's log after a snapshot, and the rules by which etcd applies them.
 */
final class MemberChanges implements EtcdLog.Entries {
  // These are types of entries.
  private static final int REQUEST = 0;
  private static final int CONF_CHANGE = 1;

  // These are numbers of fields: in a change, in a request of the v2 API, and in a later request.
  private static final int TYPE = 2;
  private static final int NODE_ID = 3;
  private static final int CONTEXT = 4;
  private static final int METHOD = 2;
  private static final int PATH = 3;
  private static final int VALUE = 4;
  private static final int SET_ATTRIBUTES = 1301;
  private static final int MEMBER_ID = 1;
  private static final int ATTRIBUTES = 2;
  private static final int NAME = 1;

  private static final Pattern ATTRIBUTES_PATH =
      Pattern.compile("/0/members/([0-9a-f]{1,16})/attributes");

  private final EtcdSnapFile snapshot;
  private final List<EtcdMember> inDatabase;
  private final NavigableMap<Long, Change> changes = new TreeMap<>();

  private enum Kind {
    ADD,
    PROMOTE,
    REMOVE,
    MOVE,
    RENAME
  }

  private record Change(Kind kind, EtcdMember member) {}

  /** The members by id, and the ids of the removed ones. */
  record State(Map<Long, EtcdMember> members, Set<Long> removed) {}

  MemberChanges(EtcdSnapFile snapshot, List<EtcdMember> inDatabase) {
    this.snapshot = snapshot;
    this.inDatabase = inDatabase;
  }

  @Override
  public void add(WalEntry entry) throws IOException {
    changes.tailMap(entry.getIndex()).clear();
    if (entry.getIndex() <= snapshot.index()) {
      return;
    }
    ProtoFields data = ProtoFields.of(entry.getData());
    switch (entry.getType()) {
      case REQUEST -> addName(entry.getIndex(), data);
      case CONF_CHANGE -> changes.put(entry.getIndex(), change(data));
      default -> throw new DamagedFileException("its log has an unknown type of entry");
    }
  }

  /** A member announces its name at each start: before 3.6, by a request of the v2 API. */
  private void addName(long index, ProtoFields request) throws IOException {
    if (request.fields().hasField(SET_ATTRIBUTES)) {
      ProtoFields set = request.message(SET_ATTRIBUTES);
      String name = set.message(ATTRIBUTES).bytes(NAME).toStringUtf8();
      changes.put(
          index,
          new Change(Kind.RENAME, EtcdMember.of(set.number(MEMBER_ID), Map.of()).named(name)));
    } else if (request.bytes(METHOD).toStringUtf8().equals("PUT")) {
      Matcher path = ATTRIBUTES_PATH.matcher(request.bytes(PATH).toStringUtf8());
      if (path.matches()) {
        long id = Long.parseUnsignedLong(path.group(1), 16);
        changes.put(
            index,
            new Change(Kind.RENAME, EtcdMember.of(id, EtcdMember.fieldsOf(request.bytes(VALUE)))));
      }
    }
  }

  private static Change change(ProtoFields data) throws IOException {
    Map<String, String> context = EtcdMember.fieldsOf(data.bytes(CONTEXT));
    Kind kind =
        switch ((int) data.number(TYPE)) {
          case 0, 3 -> Boolean.parseBoolean(context.get("/isPromote")) ? Kind.PROMOTE : Kind.ADD;
          case 1 -> Kind.REMOVE;
          case 2 -> Kind.MOVE;
          default -> throw new DamagedFileException("its log has an unknown change of members");
        };
    return new Change(kind, EtcdMember.of(data.number(NODE_ID), context));
  }

  /** Returns each member as any source describes it, even in a change that had no effect. */
  Stream<EtcdMember> mentioned() {
    return Stream.concat(
        Stream.concat(snapshot.members().stream(), inDatabase.stream()),
        changes.values().stream().map(Change::member));
  }

  /** Returns the state after the entry with this index. */
  State at(long index) {
    State state = new State(new TreeMap<>(), new HashSet<>(snapshot.removed()));
    snapshot.members().forEach(one -> state.members().put(one.id(), one));
    changes.headMap(index, true).values().forEach(change -> apply(change, state));
    return state;
  }

  /** etcd checks a change only after its commit, so the log also has changes without effect. */
  private void apply(Change change, State state) {
    Map<Long, EtcdMember> members = state.members();
    EtcdMember given = change.member();
    long id = given.id();
    if (state.removed().contains(id)
        || members.values().stream()
            .anyMatch(one -> one.id() != id && !Collections.disjoint(one.urls(), given.urls()))) {
      return;
    }
    EtcdMember old = members.get(id);
    if (old == null) {
      if (change.kind() == Kind.ADD && !exceededLearnerLimit(given, state)) {
        members.put(id, given);
      }
      return;
    }
    switch (change.kind()) {
      case ADD -> {}
      case PROMOTE -> members.put(id, new EtcdMember(id, old.name(), old.urls(), false));
      case MOVE -> members.put(id, new EtcdMember(id, old.name(), given.urls(), old.isLearner()));
      case RENAME -> members.put(id, new EtcdMember(id, given.name(), old.urls(), old.isLearner()));
      case REMOVE -> {
        members.remove(id);
        state.removed().add(id);
      }
    }
  }

  /**
   * No file has etcd's --max-learners. But a learner that etcd has accepted is in the database, or
   * is the subject of another change.
   */
  private boolean exceededLearnerLimit(EtcdMember added, State state) {
    return added.isLearner()
        && state.members().values().stream().anyMatch(EtcdMember::isLearner)
        && inDatabase.stream().noneMatch(one -> one.id() == added.id())
        && changes.values().stream()
            .noneMatch(one -> one.kind() != Kind.ADD && one.member().id() == added.id());
  }
}
