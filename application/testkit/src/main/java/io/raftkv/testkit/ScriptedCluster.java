package io.raftkv.testkit;

import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.Registration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A cluster that gives the replies of the test, and records the requests. */
public final class ScriptedCluster implements Cluster {
  /** The requests, each as a word with its arguments. */
  public final Queue<String> requests = new ConcurrentLinkedQueue<>();

  public volatile Leadership leadership =
      new Leadership(
          "n1",
          Leadership.STANDALONE,
          "n1",
          "",
          "127.0.0.1:8080",
          "127.0.0.1:9090",
          0,
          0,
          0,
          0,
          0,
          0,
          0,
          0,
          0,
          0);

  public volatile List<Member> members = List.of();

  public volatile List<Registration> registrations = List.of();
  public volatile List<String> unsteady = List.of();
  public volatile List<Election> elections = List.of();

  /** The reply to each change. */
  public volatile CompletableFuture<ChangeReply> reply =
      CompletableFuture.completedFuture(new ChangeReply.Done("n2"));

  /** Creates a cluster of one node that accepts every change. */
  public ScriptedCluster() {}

  @Override
  public Leadership leadership() {
    return leadership;
  }

  @Override
  public List<Registration> registrations() {
    return registrations;
  }

  @Override
  public List<Election> elections() {
    return elections;
  }

  @Override
  public CompletableFuture<List<Member>> members() {
    return CompletableFuture.completedFuture(members);
  }

  @Override
  public List<Member> lastReported() {
    return members;
  }

  @Override
  public CompletableFuture<ChangeReply> join(JoinRequest request) {
    requests.add(
        "join "
            + request.nodeId()
            + " "
            + request.address()
            + (request.learner() ? " as learner" : ""));
    return reply;
  }

  @Override
  public CompletableFuture<ChangeReply> remove(String nodeId) {
    requests.add("remove " + nodeId);
    return reply;
  }

  @Override
  public CompletableFuture<ChangeReply> promote(String learner) {
    requests.add("promote " + learner);
    return reply;
  }

  @Override
  public CompletableFuture<ChangeReply> register(Registration registration) {
    requests.add("register " + registration.urls());
    return reply;
  }

  @Override
  public CompletableFuture<ChangeReply> unregister(Registration registration) {
    requests.add("unregister " + registration.number());
    return reply;
  }

  @Override
  public CompletableFuture<ChangeReply> stepDown() {
    requests.add("stepdown");
    return reply;
  }

  @Override
  public CompletableFuture<ChangeReply> transfer(String nodeId) {
    requests.add("transfer " + nodeId);
    return reply;
  }

  @Override
  public boolean isSteady(String nodeId) {
    return !unsteady.contains(nodeId);
  }
}
