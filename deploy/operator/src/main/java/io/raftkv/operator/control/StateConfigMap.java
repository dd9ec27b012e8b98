package io.raftkv.operator.control;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.raftkv.operator.api.ClusterStatus;
import io.raftkv.operator.plan.OperatorState;
import io.raftkv.operator.plan.Problem;
import io.raftkv.operator.shape.ObjectNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ConfigMap that stores a cluster's {@link OperatorState}. A write fails if somebody else has
 * written since the read.
 */
final class StateConfigMap {
  private static final String STATE_KEY = "ledger.json";
  private static final String CLUSTER = "cluster-uid";
  private static final String CLUSTERS = "all-cluster-uids";
  private static final Pattern UID = Pattern.compile("\\S{8,}");

  private final ReconcileContext context;
  private @Nullable ConfigMap stored;

  StateConfigMap(ReconcileContext context) {
    this.context = context;
    stored =
        context
            .kube()
            .client()
            .configMaps()
            .inNamespace(context.kube().namespace())
            .withName(context.names().stateConfigMap())
            .get();
    context.requireOwn(stored);
  }

  /**
   * Returns the stored state. A state that is lost, or left by an earlier cluster of this name, is
   * rebuilt from the claims. The decision about access control is stored before any pod has it.
   */
  OperatorState read(Inventory inventory) {
    ConfigMap map = stored;
    boolean own =
        map != null && context.cluster().getMetadata().getUid().equals(map.getData().get(CLUSTER));
    boolean usable =
        map != null
            && map.getData().containsKey(STATE_KEY)
            && (own || !inventory.claims().isEmpty());
    OperatorState found =
        map != null && usable
            ? context
                .kube()
                .client()
                .getKubernetesSerialization()
                .unmarshal(map.getData().get(STATE_KEY), OperatorState.class)
            : adopt(inventory);
    OperatorState state = found.decidingAuth(inventory.fingerprints());
    if (map == null
        || !state.equals(found)
        || !own
        || !usable
        || !map.getMetadata().getOwnerReferences().equals(context.ownersOfData())) {
      write(state);
    }
    return state;
  }

  private OperatorState adopt(Inventory inventory) {
    TreeMap<Integer, Integer> sizes = inventory.sizes();
    if (inventory.claims().isEmpty() || sizes.isEmpty()) {
      return OperatorState.EMPTY;
    }
    ClusterStatus status = context.cluster().getStatus();
    Integer number =
        sizes.size() == 1 ? sizes.firstKey() : status == null ? null : status.timeline();
    Integer size = number == null ? null : sizes.get(number);
    if (number == null || size == null || sizes.lastKey() > number) {
      throw new BlockedException(
          Problem.Kind.STATE.because(
              "the ConfigMap "
                  + context.names().stateConfigMap()
                  + " is lost, and there are claims of the timelines "
                  + sizes.keySet()
                  + "; decide whose data count, take snapshots of the other volumes, and only then delete their pods and claims, by the label "
                  + ObjectNames.TIMELINE));
    }
    List<OperatorState.Retired> retired =
        sizes.headMap(number).keySet().stream()
            .map(old -> new OperatorState.Retired(old, context.now().toEpochMilli()))
            .toList();
    // The spec's restore counts as done: a lost ConfigMap must not replace the data.
    OperatorState.Timeline serving =
        new OperatorState.Timeline(
            number, size, context.spec().restore().request(), "", OperatorState.Stage.NORMAL);
    return new OperatorState(
        serving, null, retired, null, null, context.spec().backup().trigger(), null);
  }

  /** Returns the uids of this resource, and of the deleted ones whose data it continues with. */
  Set<String> clusterUids() {
    Map<String, String> data = stored == null ? Map.of() : stored.getData();
    return Stream.of(
            data.get(CLUSTERS), data.get(CLUSTER), context.cluster().getMetadata().getUid())
        .filter(Objects::nonNull)
        .flatMap(uids -> UID.matcher(uids).results().map(MatchResult::group))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  void write(OperatorState state) {
    KubernetesClient client = context.kube().client();
    ObjectMeta metadata =
        context.metadata(context.names().stateConfigMap(), context.ownersOfData());
    metadata.setResourceVersion(stored == null ? null : stored.getMetadata().getResourceVersion());
    ConfigMap map =
        new ConfigMapBuilder()
            .withMetadata(metadata)
            .addToData(CLUSTER, context.cluster().getMetadata().getUid())
            .addToData(CLUSTERS, String.join(" ", clusterUids()))
            .addToData(STATE_KEY, client.getKubernetesSerialization().asJson(state))
            .build();
    stored = stored == null ? client.resource(map).create() : client.resource(map).update();
  }
}
