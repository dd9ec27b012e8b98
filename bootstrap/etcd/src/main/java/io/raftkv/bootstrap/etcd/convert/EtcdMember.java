package io.raftkv.bootstrap.etcd.convert;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.raftkv.adapters.raft.swap.FormerMember;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.syntax.PeerAddress;
import io.raftkv.application.syntax.PeerSocket;
import io.raftkv.bolt.EtcdDatabase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A member of etcd's cluster.
 *
 * @param name the node id; empty if the member has never started
 * @param urls its peer URLs
 */
record EtcdMember(long id, String name, List<String> urls, boolean isLearner) {
  /** Returns the members that a database lists. {@link EtcdMembership} has the true ones. */
  static List<EtcdMember> allOf(EtcdDatabase database) throws IOException {
    List<EtcdMember> members = new ArrayList<>();
    for (ByteString value : database.values("members")) {
      Map<String, String> fields = fieldsOf(value);
      members.add(of(Long.parseUnsignedLong(fields.getOrDefault("/id", "0")), fields));
    }
    return members;
  }

  /** Returns the ids of all members as one text. etcd derives them from its cluster's token. */
  static String idsOf(EtcdDatabase database) throws IOException {
    return allOf(database).stream()
        .map(one -> Long.toHexString(one.id()))
        .sorted()
        .collect(Collectors.joining(","));
  }

  /** Returns the member that these {@link #fieldsOf fields} describe. */
  static EtcdMember of(long id, Map<String, String> fields) {
    List<String> urls = new ArrayList<>();
    for (String url = fields.get("/peerURLs/0");
        url != null;
        url = fields.get("/peerURLs/" + urls.size())) {
      urls.add(url);
    }
    return new EtcdMember(id, "", urls, Boolean.parseBoolean(fields.get("/isLearner")))
        .named(fields.getOrDefault("/name", ""));
  }

  /** Returns the scalar values of a JSON text, by their JSON pointers. */
  static Map<String, String> fieldsOf(ByteString text) throws IOException {
    return fieldsOf(text, "");
  }

  /** Returns only the values whose pointers have a prefix, and leaves the prefix out. */
  static Map<String, String> fieldsOf(ByteString text, String prefix) throws IOException {
    Map<String, String> fields = new HashMap<>();
    try (JsonParser json = new JsonFactory().createParser(text.newInput())) {
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        String pointer = json.getParsingContext().pathAsPointer().toString();
        if (token.isScalarValue() && pointer.startsWith(prefix)) {
          fields.put(pointer.substring(prefix.length()), json.getText());
        }
      }
    }
    return fields;
  }

  EtcdMember named(String inEtcd) {
    return new EtcdMember(id, inEtcd.isEmpty() ? "" : Cluster.nodeIdOf(inEtcd), urls, isLearner);
  }

  /** Returns the member for a swap. Its id stands for the name of one that has never started. */
  FormerMember former() {
    return new FormerMember(id, name.isEmpty() ? Long.toHexString(id) : name, address());
  }

  /** Returns the host and port of each peer URL. */
  List<String> addresses() {
    return urls.stream()
        .map(url -> PeerAddress.callable(PeerSocket.encode(url).replaceFirst("^\\w+://", "")))
        .toList();
  }

  /** Returns the first address; empty if the member has none. */
  String address() {
    return urls.isEmpty() ? "" : addresses().getFirst();
  }
}
