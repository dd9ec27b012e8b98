package io.raftkv.member;

import io.raftkv.client.ByteSequence;
import io.raftkv.client.Candidate;
import io.raftkv.client.HeldLock;
import io.raftkv.client.LeaderListener;
import io.raftkv.client.LocalCopy;
import io.raftkv.client.Operation;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.RangeQuery;
import io.raftkv.client.Registration;
import io.raftkv.client.Transaction;
import io.raftkv.client.TxnResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * A program with a member and all four recipes, which {@link Instances} runs. It prints what the
 * store has acknowledged, and answers commands on its input. Takes its name, its directory and its
 * list.
 */
public final class Service implements LeaderListener {
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(3);

  private final RaftKvMember member;
  private final RaftKvClient client;
  private final Candidate candidate;
  private final LocalCopy<String> copy;
  private final Registration registration;

  private Service(RaftKvMember member) {
    this.member = member;
    client = member.client();
    copy = client.copyOf("taken/", ByteSequence::utf8);
    registration = client.register("instances/", member.name(), "", TIME_TO_LIVE);
    candidate = client.election("leader").timeToLive(TIME_TO_LIVE).stand(member.name(), this);
  }

  public static void main(String[] arguments) {
    try (RaftKvMember member =
        RaftKvMember.builder(arguments[0], Path.of(arguments[1])).members(arguments[2]).start()) {
      Service service = new Service(member);
      Thread.ofPlatform().daemon().start(service::work);
      for (String command = IO.readln(); command != null; command = IO.readln()) {
        try {
          IO.println("answer " + service.answer(command));
        } catch (RaftKvException failure) {
          IO.println("answer failed: " + failure.getMessage());
        }
      }
    }
  }

  @Override
  public void elected(HeldLock leadership) {
    IO.println("elected " + leadership.token());
  }

  @Override
  public void deposed() {}

  private String answer(String command) {
    return switch (command) {
      case "health" -> member.health().isReady() ? "ready" : member.health().message();
      case "voters" ->
          client.cluster().members().stream()
              .map(one -> one.nodeId() + "=" + one.address() + (one.voter() ? "" : " learns"))
              .sorted()
              .collect(Collectors.joining(","));
      case "taken" ->
          client.stream(RangeQuery.prefix("taken/"))
              .map(key -> key.key().utf8().substring("taken/".length()))
              .collect(Collectors.joining(" "));
      case "copy" -> copy.isUpToDate() ? String.join(" ", copy.all().keySet()) : "";
      case "instances" ->
          registration.isRegistered()
              ? String.join("", registration.instances().all().keySet())
              : "";
      case "leads" -> Boolean.toString(candidate.isLeader());
      case "compact" ->
          Long.toString(
              client
                  .async()
                  .compact(client.put("compacted", "").revision())
                  .exceptionally(_ -> 0L)
                  .join());
      default -> throw new IllegalArgumentException(command);
    };
  }

  private void work() {
    for (; ; LockSupport.parkNanos(Duration.ofMillis(100).toNanos())) {
      Optional<HeldLock> leadership = candidate.leadership(); // a pause may come before its use
      try {
        long began = System.nanoTime();
        long number = client.counter("numbers").next();
        IO.println("number " + number + " " + began + " " + System.nanoTime());
        client.put("taken/" + number, "");
        IO.println("taken " + number);
        if (leadership.isPresent()) {
          TxnResult write =
              client.txn(
                  Transaction.when(leadership.get().stillHeld()).then(Operation.put("report", "")));
          IO.println(
              (write.succeeded() ? "fenced " : "refused ")
                  + write.revision()
                  + " "
                  + leadership.get().token());
        }
      } catch (RaftKvException unknown) {
        IO.println("failed " + unknown.code());
      }
    }
  }
}
