package io.raftkv.operator.shape;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.raftkv.operator.api.ClusterSpec;
import io.raftkv.operator.api.RaftKVUser;
import io.raftkv.operator.api.UserSpec;
import io.raftkv.operator.plan.Transport;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Builds a cluster's Kubernetes objects other than its pods: Services, policies, volume claims and
 * users.
 */
public record SupportingResources(ObjectNames names, ClusterSpec spec) {
  private static final Map<String, Integer> CLIENT_PORTS =
      Map.of("http", ObjectNames.HTTP_PORT, "grpc", 9090, "etcd", 2379);

  /** Returns the Service for clients. The timeline 0 selects no pod. */
  public Service clientService(int timeline) {
    ObjectMeta metadata = names.metadata(names.cluster());
    metadata.setAnnotations(spec.service().annotations());
    return new ServiceBuilder()
        .withMetadata(metadata)
        .withNewSpec()
        .withType(spec.service().type())
        .withSelector(names.labels(timeline))
        .withPorts(clientPorts())
        .endSpec()
        .build();
  }

  /** Returns the Service that gives each node a host name, even before the node is ready. */
  public Service peerService() {
    ObjectMeta metadata = names.metadata(names.peers());
    metadata.getLabels().put("app.kubernetes.io/component", "peers");
    return new ServiceBuilder()
        .withMetadata(metadata)
        .withNewSpec()
        .withClusterIP("None")
        .withPublishNotReadyAddresses(true)
        .withSelector(names.owned())
        .withPorts(clientPorts())
        .addToPorts(port("raft", ObjectNames.RAFT_PORT))
        .endSpec()
        .build();
  }

  private List<ServicePort> clientPorts() {
    return Stream.of("http", "grpc", "etcd")
        .map(name -> port(name, Objects.requireNonNull(CLIENT_PORTS.get(name))))
        .toList();
  }

  private ServicePort port(String name, int number) {
    return new ServicePortBuilder()
        .withName(name)
        .withPort(number)
        .withProtocol("TCP")
        .withTargetPort(new IntOrString(name))
        .withAppProtocol(
            name.equals("grpc") && Transport.of(spec) != Transport.TLS ? "kubernetes.io/h2c" : null)
        .build();
  }

  /**
   * Returns the budget that lets Kubernetes evict one serving node, and only while all others are
   * ready.
   */
  public PodDisruptionBudget budget(int timeline, int size) {
    return new PodDisruptionBudgetBuilder()
        .withMetadata(names.metadata(names.cluster()))
        .withNewSpec()
        .withMinAvailable(new IntOrString(Math.max(0, size - 1)))
        .withNewSelector()
        .withMatchLabels(names.labels(timeline))
        .endSelector()
        .endSpec()
        .build();
  }

  /** Returns the policy that lets only the nodes connect to the Raft ports. */
  public NetworkPolicy networkPolicy() {
    LabelSelector nodes =
        new LabelSelectorBuilder()
            .withMatchLabels(names.owned())
            .addNewMatchExpression()
            .withKey(ObjectNames.TIMELINE)
            .withOperator("Exists")
            .endMatchExpression()
            .build();
    return new NetworkPolicyBuilder()
        .withMetadata(names.metadata(names.cluster()))
        .withNewSpec()
        .withPodSelector(nodes)
        .withPolicyTypes("Ingress")
        .addNewIngress()
        .withPorts(clientPorts().stream().map(port -> policyPort(port.getPort())).toList())
        .endIngress()
        .addNewIngress()
        .withPorts(policyPort(ObjectNames.RAFT_PORT))
        .addNewFrom()
        .withPodSelector(nodes)
        .endFrom()
        .endIngress()
        .endSpec()
        .build();
  }

  private static NetworkPolicyPort policyPort(int number) {
    return new NetworkPolicyPort(null, new IntOrString(number), "TCP");
  }

  public PersistentVolumeClaim claim(int timeline, int ordinal) {
    String storageClass = spec.storage().storageClass();
    return new PersistentVolumeClaimBuilder()
        .withMetadata(
            names.metadata(ObjectNames.claim(names.node(timeline, ordinal)), timeline, ordinal))
        .withNewSpec()
        .withAccessModes("ReadWriteOnce")
        .withStorageClassName(storageClass.isEmpty() ? null : storageClass)
        .withNewResources()
        .addToRequests("storage", new Quantity(spec.storage().size()))
        .endResources()
        .endSpec()
        .build();
  }

  public RaftKVUser user(ClusterSpec.User listed) {
    RaftKVUser user = new RaftKVUser();
    user.setMetadata(names.metadata(names.cluster() + "-" + listed.name()));
    user.setSpec(
        new UserSpec(
            names.cluster(),
            listed.name(),
            listed.role(),
            listed.scopes(),
            listed.secretName(),
            listed.rotation(),
            listed.rotationGrace()));
    return user;
  }
}
