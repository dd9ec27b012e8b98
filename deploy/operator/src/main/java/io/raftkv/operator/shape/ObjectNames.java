package io.raftkv.operator.shape;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.raftkv.operator.api.ClusterSpec;
import io.raftkv.operator.api.RaftKVCluster;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The names and labels of a cluster's Kubernetes objects. */
public record ObjectNames(String namespace, String cluster) {
  /** The label with the name of the cluster. */
  public static final String INSTANCE = "app.kubernetes.io/instance";

  /** The label that marks the operator's objects, with the value {@link #OPERATOR}. */
  public static final String MANAGED_BY = "app.kubernetes.io/managed-by";

  /** The operator's name in labels, events and managed fields. */
  public static final String OPERATOR = "raftkv-operator";

  /** The label with the number of a node's timeline. */
  public static final String TIMELINE = "raftkv.io/timeline";

  /** The label with a node's number within its timeline. */
  public static final String ORDINAL = "raftkv.io/ordinal";

  /** The label with the hash of a pod's template. */
  public static final String REVISION = "raftkv.io/revision";

  /** The annotation that says whether a pod has TLS and access control. */
  public static final String MODE = "raftkv.io/mode";

  /** The annotation with the tag of a pod's image. */
  public static final String VERSION = "raftkv.io/version";

  /** The annotation by which a user asks for a new volume for a pod. */
  public static final String REPLACE = "raftkv.io/replace";

  /** The annotation by which a user asks for a safe restart of a pod. */
  public static final String RESTART = "raftkv.io/restart";

  /** The port of the nodes' HTTP API. */
  public static final int HTTP_PORT = 8080;

  static final String APPLICATION = "app.kubernetes.io/name";

  /**
   * The value of {@link #APPLICATION} on the nodes' pods. A release of the chart selects all pods
   * that have the value raftkv and its own name as the instance. The chart cannot add a label
   * without cutting off its running pods. No selector of the operator has this label, so the
   * selectors also find pods with the earlier value.
   */
  static final String NODE_APPLICATION = "raftkv-node";

  static final int RAFT_PORT = 7000;

  public static ObjectNames of(RaftKVCluster cluster) {
    return new ObjectNames(cluster.getMetadata().getNamespace(), cluster.getMetadata().getName());
  }

  /** Returns the name of a node, which is also that of its pod. */
  public String node(int timeline, int ordinal) {
    return cluster + (timeline == 1 ? "" : "-t" + timeline) + "-" + ordinal;
  }

  public static String claim(String node) {
    return "data-" + node;
  }

  /** Returns the name of the pod that verifies a backup. */
  public String check() {
    return cluster + "-restore-check";
  }

  /** Returns the name of the ConfigMap with the operator's state. */
  public String stateConfigMap() {
    return cluster + "-state";
  }

  /** Returns the name of the Secret with the admin's password. */
  public String authSecret(ClusterSpec spec) {
    return spec.auth().existingSecret().isEmpty()
        ? cluster + "-auth"
        : spec.auth().existingSecret();
  }

  /** Returns the name of the Secret with the nodes' certificate. */
  public String tlsSecret(ClusterSpec spec) {
    return spec.tls().existingSecret().isEmpty() ? cluster + "-tls" : spec.tls().existingSecret();
  }

  /** Returns the name of the Secret with the keys of the operator's CAs. */
  public String caSecret() {
    return cluster + "-ca";
  }

  String peers() {
    return cluster + "-peers";
  }

  String host(String node) {
    return node + "." + peers() + "." + namespace + ".svc";
  }

  /** Returns the host name of the Service for clients. */
  public String serviceHost() {
    return cluster + "." + namespace + ".svc";
  }

  /** Returns the URL for clients. */
  public String url(boolean tls) {
    return url(tls, serviceHost());
  }

  static String url(boolean tls, String host) {
    return (tls ? "https://" : "http://") + host + ":" + HTTP_PORT;
  }

  /**
   * Returns the hosts for which the nodes' certificate is valid. A forwarded port is reached as
   * localhost.
   */
  public List<String> certificateHosts(ClusterSpec spec) {
    Stream<String> own =
        Stream.of(
            serviceHost(),
            serviceHost() + ".cluster.local",
            cluster + "." + namespace,
            cluster,
            host("*"),
            host("*") + ".cluster.local",
            "localhost",
            "127.0.0.1");
    return Stream.concat(own, spec.tls().extraHosts().stream()).distinct().toList();
  }

  /** Returns the labels that all objects of the cluster have. */
  public Map<String, String> owned() {
    return new TreeMap<>(Map.of(INSTANCE, cluster, MANAGED_BY, OPERATOR));
  }

  /** Returns the labels that select the nodes of one timeline. */
  public Map<String, String> labels(int timeline) {
    Map<String, String> labels = owned();
    labels.put(TIMELINE, Integer.toString(timeline));
    return labels;
  }

  /** Returns the metadata of an object of the cluster, without an owner. */
  public ObjectMeta metadata(String name) {
    return new ObjectMetaBuilder()
        .withNamespace(namespace)
        .withName(name)
        .withLabels(owned())
        .addToLabels(APPLICATION, "raftkv")
        .build();
  }

  ObjectMeta metadata(String name, int timeline, int ordinal) {
    ObjectMeta metadata = metadata(name);
    metadata.getLabels().put(TIMELINE, Integer.toString(timeline));
    metadata.getLabels().put(ORDINAL, Integer.toString(ordinal));
    return metadata;
  }
}
