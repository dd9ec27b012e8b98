package io.raftkv.operator.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.raftkv.operator.plan.Node;
import io.raftkv.operator.plan.NodeSet;
import io.raftkv.operator.plan.PlannerInput;
import io.raftkv.operator.plan.Problem;
import io.raftkv.operator.plan.Shard;
import io.raftkv.operator.shape.ObjectNames;
import io.raftkv.operator.shape.Pods;
import io.raftkv.operator.store.Reply;
import io.raftkv.operator.store.StoreClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Observes the pods, volume claims and servers of a cluster. Changes nothing. */
final class ClusterObserver {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(4);
  private static final Pattern SOUND = Pattern.compile("(.+) is sound: .*");

  /** The time after which a volume that has not grown under its pod gets a new pod. */
  private static final Duration ONLINE_GROWTH = Duration.ofMinutes(3);

  /** The alarms that repeat what the operator sees for itself. */
  private static final Set<String> KNOWN_ALARMS = Set.of("member_silent", "no_leader");

  private final ReconcileContext context;
  private final Inventory inventory;
  private final StoreClient client;
  private final Diagnosis diagnosis;

  /**
   * The leader's view of its cluster.
   *
   * @param error why the view is missing; null if it is there
   */
  private record View(
      @Nullable String leader,
      Map<String, JsonNode> members,
      List<Shard> shards,
      boolean loginRefused,
      @Nullable String error) {
    static View missing(String error, boolean loginRefused) {
      return new View(null, Map.of(), List.of(), loginRefused, error);
    }

    boolean hasAlarm(String code) {
      return members.values().stream()
          .flatMap(member -> member.path("alarms").valueStream())
          .anyMatch(alarm -> alarm.path("code").asText().equals(code));
    }
  }

  ClusterObserver(ReconcileContext context, Inventory inventory, StoreClient client) {
    this.context = context;
    this.inventory = inventory;
    this.client = client;
    diagnosis = new Diagnosis(context.kube()::warning, context.now());
  }

  /**
   * Observes one timeline.
   *
   * @param queriesServers whether the servers are queried, too; retired ones are not
   * @param formed whether the nodes have had data
   */
  Observation observe(int timeline, int size, boolean queriesServers, boolean formed) {
    List<String> names =
        IntStream.range(0, size)
            .mapToObj(ordinal -> context.names().node(timeline, ordinal))
            .toList();
    Map<String, StoreClient.Endpoint> endpoints = new TreeMap<>();
    for (String name : names) {
      Pod pod = inventory.pods().get(name);
      StoreClient.Endpoint endpoint =
          pod == null || !queriesServers ? null : StoreClients.endpoint(client, pod);
      if (endpoint != null) {
        endpoints.put(name, endpoint);
      }
    }
    Map<String, CompletableFuture<Reply>> requests = new TreeMap<>();
    endpoints.forEach((name, endpoint) -> requests.put(name, endpoint.ready()));
    Map<String, Reply> ready = new TreeMap<>();
    requests.forEach((name, response) -> ready.put(name, response.join()));
    View view = view(endpoints, ready);
    List<Node> nodes =
        IntStream.range(0, size)
            .mapToObj(
                ordinal ->
                    node(ordinal, names.get(ordinal), ready.get(names.get(ordinal)), view, formed))
            .toList();
    List<String> unknownMembers =
        view.members().keySet().stream().filter(name -> !names.contains(name)).toList();
    boolean serves =
        names.stream()
                .map(inventory.pods()::get)
                .anyMatch(pod -> pod != null && Diagnosis.isReady(pod))
            && (ready.values().stream().anyMatch(Reply::ok)
                || ready.values().stream().allMatch(reply -> reply.status() == 0));
    return new Observation(
        new NodeSet(
            nodes,
            view.leader(),
            unknownMembers,
            view.shards(),
            view.loginRefused(),
            view.hasAlarm("master_key_unusable")),
        view.leader() == null ? null : endpoints.get(view.leader()),
        serves,
        alarms(view));
  }

  private static View view(Map<String, StoreClient.Endpoint> endpoints, Map<String, Reply> ready) {
    List<String> leaders =
        ready.entrySet().stream()
            .filter(node -> node.getValue().ok() && node.getValue().text("state").equals("leader"))
            .map(Map.Entry::getKey)
            .toList();
    if (leaders.size() != 1) {
      return View.missing(
          leaders.isEmpty() ? "no leader answers the operator" : "the leader changes", false);
    }
    String leader = leaders.getFirst();
    StoreClient.Endpoint endpoint = Objects.requireNonNull(endpoints.get(leader));
    Reply members = endpoint.call("GET", "/cluster/nodes", null, REQUEST_TIMEOUT).join();
    Reply shards =
        members.ok()
            ? endpoint.call("GET", "/cluster/shards", null, REQUEST_TIMEOUT).join()
            : members;
    if (!shards.ok()) {
      return View.missing(
          "the leader does not list the members: " + shards.error(), shards.status() == 401);
    }
    Map<String, JsonNode> byName = new TreeMap<>();
    members.body().path("nodes").forEach(member -> byName.put(member.path("id").asText(), member));
    // Another cluster's pod may have taken over the address, or the node may have ceased to lead.
    if (!byName
        .getOrDefault(leader, MissingNode.getInstance())
        .path("state")
        .asText()
        .equals("leader")) {
      return View.missing("the leader changes", false);
    }
    return new View(
        leader,
        byName,
        shards
            .body()
            .path("shards")
            .valueStream()
            .filter(shard -> shard.path("id").asLong() != 0)
            // An ended shard keeps history, so it is drained like any other unless it has no
            // quorum.
            .filter(shard -> !shard.path("stage").asText().equals("ended") || shard(shard).serves())
            .map(ClusterObserver::shard)
            .toList(),
        false,
        null);
  }

  private static Shard shard(JsonNode shard) {
    return new Shard(
        shard.path("id").asLong(),
        Reply.texts(shard.path("nodes")),
        Reply.texts(shard.path("members")),
        shard.path("missing_replicas").asInt(),
        List.of("serving", "ended").contains(shard.path("stage").asText())
            && !shard.path("leader_id").asText().isEmpty());
  }

  private List<Problem> alarms(View view) {
    List<Problem> alarms = new ArrayList<>();
    view.members()
        .forEach(
            (name, member) -> {
              for (JsonNode alarm : member.path("alarms")) {
                String code = alarm.path("code").asText();
                if (!KNOWN_ALARMS.contains(code)
                    && !(code.equals("certificate_expiring") && context.spec().tls().usesOwnCa())) {
                  alarms.add(
                      Problem.Kind.ALARM.because(
                          name + ": " + alarm.path("message").asText() + " (" + code + ")"));
                }
              }
            });
    return alarms;
  }

  private Node node(int ordinal, String name, @Nullable Reply ready, View view, boolean formed) {
    Pod pod = inventory.pods().get(name);
    PersistentVolumeClaim claim = inventory.claims().get(ObjectNames.claim(name));
    JsonNode member = view.members().get(name);
    Problem problem =
        diagnosis.ofNode(pod, claim, member != null || (formed && view.leader() == null));
    boolean responds = ready != null && ready.status() != 0;
    if (pod != null
        && ready != null
        && (problem == null || (problem.kind() == Problem.Kind.CRASH && ready.ok()))) {
      problem = diagnosis.ofServer(pod, ready, member, view.error());
    } else if (problem == null) {
      problem = Problem.Kind.STARTING.because("its pod has no address yet");
    }
    Node.Pod seen =
        pod == null
            ? null
            : new Node.Pod(
                Pods.fingerprint(pod),
                diagnosis.phase(pod),
                responds,
                diagnosis.since(pod, problem == null),
                requestedAction(pod, claim));
    return new Node(ordinal, name, state(claim), seen, member != null, problem);
  }

  private static Node.Claim state(@Nullable PersistentVolumeClaim claim) {
    if (claim == null) {
      return Node.Claim.MISSING;
    }
    if (claim.getMetadata().getDeletionTimestamp() != null) {
      return Node.Claim.DELETING;
    }
    return switch (String.valueOf(claim.getStatus().getPhase())) {
      case "Bound" -> Node.Claim.BOUND;
      case "Lost" -> Node.Claim.LOST;
      default -> Node.Claim.PENDING;
    };
  }

  private Node.RequestedAction requestedAction(Pod pod, @Nullable PersistentVolumeClaim claim) {
    // An annotation from the spec would be on each new pod again, and the restarts would never end.
    Predicate<String> isRequested =
        key ->
            "true".equals(pod.getMetadata().getAnnotations().get(key))
                && !context.spec().podAnnotations().containsKey(key);
    if (isRequested.test(ObjectNames.REPLACE)) {
      return Node.RequestedAction.REPLACE;
    }
    String created = pod.getMetadata().getCreationTimestamp();
    boolean growsOffline =
        claim != null
            && claim.getStatus().getConditions().stream()
                .anyMatch(
                    condition ->
                        "FileSystemResizePending".equals(condition.getType())
                            && diagnosis.isOlder(condition.getLastTransitionTime(), ONLINE_GROWTH)
                            && created.compareTo(condition.getLastTransitionTime()) <= 0);
    return isRequested.test(ObjectNames.RESTART) || growsOffline
        ? Node.RequestedAction.RESTART
        : Node.RequestedAction.NONE;
  }

  /** Observes the pod that verifies a backup; returns null if there is none. */
  PlannerInput.@Nullable Check check(Supplier<String> revision) {
    Pod pod = inventory.pods().get(context.names().check());
    if (pod == null) {
      return null;
    }
    boolean current =
        revision.get().equals(pod.getMetadata().getLabels().get(ObjectNames.REVISION))
            && !"Failed".equals(pod.getStatus().getPhase());
    boolean stopping = pod.getMetadata().getDeletionTimestamp() != null;
    if (!"Succeeded".equals(pod.getStatus().getPhase())) {
      return new PlannerInput.Check(current, stopping, null, diagnosis.ofPod(pod));
    }
    if (context.spec().restore().hasMoment()) { // the tool has reached it, and no backup is pinned
      return new PlannerInput.Check(current, stopping, context.spec().restore().source(), null);
    }
    String report =
        pod.getStatus().getContainerStatuses().stream()
            .map(container -> container.getState().getTerminated())
            .filter(Objects::nonNull)
            .map(end -> String.valueOf(end.getMessage()).strip())
            .findFirst()
            .orElse("");
    Matcher sound = SOUND.matcher(report);
    return sound.matches()
        ? new PlannerInput.Check(current, stopping, sound.group(1), null)
        : new PlannerInput.Check(
            current,
            stopping,
            null,
            Problem.Kind.RESTORE.because("the check names no backup: " + report));
  }
}
