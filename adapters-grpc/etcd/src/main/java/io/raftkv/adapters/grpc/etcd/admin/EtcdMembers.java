package io.raftkv.adapters.grpc.etcd.admin;

import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Registration;
import io.raftkv.application.syntax.PeerSocket;
import io.raftkv.protocol.etcd.Member;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The members of a cluster as etcd lists them. One that has not started has no name.
 *
 * @param overTls whether the caller uses TLS, which decides the scheme of a node that advertises
 *     none
 */
record EtcdMembers(Cluster cluster, boolean overTls) {
  CompletableFuture<List<Member>> list() {
    return cluster.members().thenApply(this::shown);
  }

  private List<Member> shown(List<Cluster.Member> started) {
    String scheme = overTls ? "https://" : "http://";
    String peerScheme =
        started.stream()
            .flatMap(member -> advertised(member, EtcdClusterService.PEER_URLS).stream())
            .map(url -> url.matches("(https|unixs):.*") ? "https://" : "http://")
            .findAny()
            .orElse(scheme);
    Map<Long, Member.Builder> byId = new LinkedHashMap<>();
    for (Cluster.Member member : started) {
      Member.Builder shown = shown(member, scheme, peerScheme);
      byId.put(shown.getID(), shown);
    }
    for (Registration registration : cluster.registrations()) {
      byId.computeIfAbsent(
              registration.number(),
              id -> Member.newBuilder().setID(id).setIsLearner(registration.learner()))
          .clearPeerURLs()
          .addAllPeerURLs(registration.urls());
    }
    return byId.values().stream().map(Member.Builder::build).toList();
  }

  private Member.Builder shown(Cluster.Member member, String scheme, String peerScheme) {
    String name = member.addresses().getOrDefault(EtcdClusterService.NAME, "");
    Member.Builder shown =
        Member.newBuilder()
            .setID(cluster.numberOf(member.id()))
            .setName(name.isEmpty() ? member.id() : name)
            .setIsLearner(!member.voter())
            .addAllClientURLs(advertised(member, EtcdClusterService.CLIENT_URLS));
    String own = member.addresses().get(EtcdClusterService.API);
    if (own != null && shown.getClientURLsCount() == 0) {
      shown.addClientURLs(scheme + own);
    }
    if (member.address().isEmpty()) { // a node that runs alone has no other address
      return shown.addAllPeerURLs(shown.getClientURLsList());
    }
    List<String> peerUrls = advertised(member, EtcdClusterService.PEER_URLS);
    boolean areInUse =
        peerUrls.stream().map(Registration::addressOf).anyMatch(member.address()::equals);
    return shown.addAllPeerURLs(
        areInUse ? peerUrls : List.of(PeerSocket.decode(peerScheme + member.address())));
  }

  private static List<String> advertised(Cluster.Member member, String kind) {
    String urls = member.addresses().getOrDefault(kind, "");
    return urls.isEmpty() ? List.of() : List.of(urls.split(",", -1));
  }
}
