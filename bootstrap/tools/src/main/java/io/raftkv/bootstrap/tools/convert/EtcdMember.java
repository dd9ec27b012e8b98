package io.raftkv.bootstrap.tools.convert;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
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
 * A member of etcd's cluster, as the database lists it.
 *
 * @param name the node id; empty if the member has never started
 * @param address the host and port of its first peer URL
 */
record EtcdMember(long id, String name, String address, boolean isLearner) {
  static List<EtcdMember> allOf(EtcdDatabase database) throws IOException {
    List<EtcdMember> members = new ArrayList<>();
    for (ByteString value : database.values("members")) {
      try (JsonParser json = new JsonFactory().createParser(value.toByteArray())) {
        members.add(parse(json));
      }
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

  private static EtcdMember parse(JsonParser json) throws IOException {
    Map<String, String> fields = new HashMap<>();
    for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
      if (token.isScalarValue()) {
        fields.put(json.getParsingContext().pathAsPointer().toString(), json.getText());
      }
    }
    String name = fields.getOrDefault("/name", "");
    return new EtcdMember(
        Long.parseUnsignedLong(fields.getOrDefault("/id", "0")),
        name.isEmpty() ? name : Cluster.nodeIdOf(name),
        PeerAddress.callable(
            PeerSocket.encode(fields.getOrDefault("/peerURLs/0", "")).replaceFirst("^\\w+://", "")),
        Boolean.parseBoolean(fields.get("/isLearner")));
  }
}
