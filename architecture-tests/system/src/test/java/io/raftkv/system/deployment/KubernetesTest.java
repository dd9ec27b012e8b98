package io.raftkv.system.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.openshift.api.model.monitoring.v1.Endpoint;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.raftkv.bootstrap.config.BackupSettings;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.SecuritySettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TransitionSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks the Helm chart and the plain manifests as the Kubernetes API would read them. */
@EnabledOnOs(value = OS.LINUX, architectures = "amd64") // Helm's library needs this
final class KubernetesTest {
  private static final Path PLAIN = Path.of("../../deploy/kubernetes/raftkv.yaml");

  private static final String SECRET = "q7Zk2VxN9bT4mWc8RjL5yHd3GfA6sPuE1oXiK0nBvYe";

  private static final String EVERYTHING =
      """
      replicas: 5
      image: {pullSecrets: [{name: registry}]}
      storage: {storageClass: fast}
      config:
        performance.write_timeout: 5s
        storage.snapshot_every: 2000000
        backup.to: s3://backups/prod
        backup.s3_endpoint: https://minio.example:9000
      extraEnv: [{name: RAFTKV_PERFORMANCE__READ_TIMEOUT, value: 7s}]
      auth: {enabled: true, existingSecret: access}
      tls: {enabled: true, existingSecret: certificates, clientCertificates: true}
      service: {annotations: {zone: internal}}
      antiAffinity: preferred
      nodeSelector: {disk: ssd}
      tolerations: [{operator: Exists}]
      priorityClassName: important
      serviceAccountName: writer-of-backups
      podAnnotations: {team: storage}
      serviceMonitor: {enabled: true, labels: {release: prometheus}, existingSecret: reader}
      """;

  private static final String OPEN = "auth: {enabled: false}\n";
  private static final String ANONYMOUS =
      "auth: {enabled: true, existingSecret: a, allowAnonymous: true}\n";

  private static List<HasMetadata> usual;
  private static List<HasMetadata> full;

  @BeforeAll
  static void render() throws IOException {
    usual = Chart.objects(Chart.render("raftkv", ""));
    full = Chart.objects(Chart.render("db", EVERYTHING));
  }

  private static PodSpec pod(List<HasMetadata> objects, String name) {
    return Chart.only(objects, StatefulSet.class, name).getSpec().getTemplate().getSpec();
  }

  private static Container container(PodSpec pod) {
    assertEquals(1, pod.getContainers().size());
    return pod.getContainers().getFirst();
  }

  @Test
  void helmFindsNothingInTheChart() {
    assertEquals(List.of(), Chart.lint().stream().filter(line -> !line.contains("icon")).toList());
  }

  @Test
  void refusesUnknownAndIncompleteValues() {
    assertThrows(RuntimeException.class, () -> Chart.render("raftkv", "antiaffinity: preferred"));
    assertThrows(RuntimeException.class, () -> Chart.render("raftkv", "tls: {enabled: true}"));
  }

  @Test
  void namesNoMoreInitialMembersThanThereArePods() throws IOException {
    String one = Chart.render("raftkv", "replicas: 1");
    assertTrue(one.contains("raftkv-0=") && !one.contains("raftkv-1="));
    String five = Chart.render("raftkv", "replicas: 5");
    assertTrue(five.contains("raftkv-2=") && !five.contains("raftkv-3="));
  }

  @Test
  void leavesTheUserToOpenShift() throws IOException {
    assertTrue(Chart.render("raftkv", "operator: {enabled: true}").contains("10001"));
    assertFalse(
        Chart.render("raftkv", "{openshift: true, operator: {enabled: true}}").contains("10001"));
  }

  @Test
  void refusesFieldsThatTheApiDoesNotKnow() {
    String misspelt = "apiVersion: v1\nkind: Service\nspec: {selektor: {}}\n";
    assertThrows(RuntimeException.class, () -> Chart.objects(misspelt));
  }

  /** Returns the settings from the variables that the kubelet would give to this pod. */
  private static Configuration settings(PodSpec pod, String podName) {
    Map<String, String> variables = new TreeMap<>();
    for (EnvVar variable : container(pod).getEnv()) {
      String value = variable.getValue();
      if (value == null) {
        value = variable.getValueFrom().getFieldRef() == null ? SECRET : podName;
      }
      variables.put(variable.getName(), value.replace("$(POD_NAME)", podName));
    }
    assertFalse(pod.getEnableServiceLinks(), "a service raftkv would set RAFTKV_PORT");
    return DeployedSettings.of(variables);
  }

  @Test
  void theVariablesOfThePodsFormACluster() {
    PodSpec pod = pod(usual, "raftkv");
    Map<String, String> members = settings(pod, "raftkv-0").value(Settings.INITIAL_CLUSTER);
    assertEquals(3, members.size());
    for (String name : List.of("raftkv-0", "raftkv-1", "raftkv-2")) {
      Configuration node = settings(pod, name);
      assertEquals(name, node.value(Settings.NODE_ID));
      assertEquals(members.get(name), node.value(Settings.RAFT_ADDR).toString());
      assertEquals(name + ".raftkv-peers.raftkv.svc:7000", members.get(name));
      assertEquals(List.of("http://raftkv.raftkv.svc:8080"), node.value(Settings.JOIN_ADDR));
    }

    Configuration node = settings(pod(full, "db-raftkv"), "db-raftkv-4");
    assertEquals(
        3, node.value(Settings.INITIAL_CLUSTER).size(), "the cluster began with three nodes");
    assertTrue(SecuritySettings.hasAuth(node));
    assertTrue(node.value(Settings.TLS_ENABLED) && node.value(Settings.TLS_CLIENTS));
    assertFalse(node.value(Settings.CLUSTER_TOKEN).isEmpty());
    assertEquals(5, node.value(Settings.WRITE_TIMEOUT).toSeconds());
    assertEquals(7, node.value(Settings.READ_TIMEOUT).toSeconds());
    assertEquals("https://minio.example:9000", node.value(BackupSettings.S3_ENDPOINT));
    assertEquals(2_000_000, node.value(Settings.SNAPSHOT_EVERY).orElseThrow());
  }

  @Test
  void aReleaseThatSwitchesServesOldAndNewClients() throws IOException {
    String tls = "tls: {enabled: true, existingSecret: b, allowPlain: true";
    String values = ANONYMOUS + "networkPolicy: {clients: all}\n" + tls + "}";
    Configuration node =
        settings(pod(Chart.objects(Chart.render("raftkv", values)), "raftkv"), "raftkv-0");
    assertTrue(TransitionSettings.allowsAnonymous(node) && TransitionSettings.allowsPlain(node));
    assertEquals(
        List.of("https://raftkv.raftkv.svc:8080", "http://raftkv.raftkv.svc:8080"),
        node.value(Settings.JOIN_ADDR));
    assertThrows(
        RuntimeException.class, () -> Chart.render("raftkv", tls + ", clientCertificates: true}"));
  }

  /** ChartIT has the cases in which Helm sees the cluster. */
  @Test
  void guessesNothingWhereHelmCannotSeeTheCluster() {
    Map.of(
            "auth: {}",
            "Set auth.enabled=true and auth.existingSecret, or auth.enabled=false",
            "auth: {enabled: true}",
            "would generate other secrets each time",
            OPEN,
            "set networkPolicy.clients",
            ANONYMOUS,
            "set networkPolicy.clients",
            "auth: {}\nconfig: {auth.enabled: true}",
            "Add raft.cluster_token")
        .forEach(KubernetesTest::assertRefused);
  }

  private static void assertRefused(String values, String remedy) {
    var refusal = assertThrows(RuntimeException.class, () -> Chart.render("db", values));
    assertTrue(String.valueOf(refusal.getMessage()).contains(remedy), refusal.getMessage());
  }

  /**
   * Returns the variables that decide who may come, with their values. Each name must be unique.
   */
  private static String access(String values) throws IOException {
    String manifests = Chart.render("raftkv", values + "\nnetworkPolicy: {clients: all}");
    return container(pod(Chart.objects(manifests), "raftkv")).getEnv().stream()
        .filter(variable -> variable.getName().matches(".*(AUTH__ENABLED|PEER_.*|CLUSTER_TOKEN)"))
        .map(
            variable ->
                variable.getName().replaceFirst(".*__", "")
                    + (variable.getValue() == null ? "" : "=" + variable.getValue()))
        .collect(Collectors.joining(" "));
  }

  @Test
  void theTokenProtectsTheLinksWithAccessControl() throws IOException {
    String both = "ENABLED=true CLUSTER_TOKEN PEER_ALLOW_PLAIN=true";
    String plain = "ENABLED=true CLUSTER_TOKEN PEER_ENABLED=false";
    assertEquals("ENABLED=true CLUSTER_TOKEN PEER_ALLOW_PLAIN=false", access(""));
    assertEquals(both, access("tls: {allowPlain: true}"));
    assertEquals(both, access(ANONYMOUS));
    assertEquals(both, access("config: {tls.peer_allow_plain: true}"));
    assertEquals(plain, access("config: {tls.peer_enabled: false}"));
    assertEquals(plain, access("image: {tag: 1.3.0}"));
    assertEquals("ENABLED=true CLUSTER_TOKEN", access("tls: {enabled: true, existingSecret: a}"));
    assertEquals("ENABLED=false PEER_ENABLED=false", access(OPEN));
  }

  private static List<NetworkPolicyPeer> clients(String values) throws IOException {
    var policy =
        Chart.only(Chart.objects(Chart.render("raftkv", values)), NetworkPolicy.class, "raftkv");
    return policy.getSpec().getIngress().getFirst().getFrom();
  }

  @Test
  void theNetworkPolicyAdmitsTheClientsThatTheValuesName() throws IOException {
    String policy = OPEN + "networkPolicy: {clients: %s}";
    assertEquals(List.of(), clients(""));
    assertEquals(
        List.of(),
        clients(OPEN + "tls: {enabled: true, existingSecret: a, clientCertificates: true}"));
    assertEquals(List.of(), clients(policy.formatted("all")));
    assertEquals(
        List.of(new NetworkPolicyPeer(null, null, new LabelSelector())),
        clients(policy.formatted("namespace")));
    assertEquals(
        "10.0.0.0/8",
        clients(policy.formatted("[{ipBlock: {cidr: 10.0.0.0/8}}]"))
            .getFirst()
            .getIpBlock()
            .getCidr());
    assertRefused(policy.formatted("[]"), "clients");
  }

  @Test
  void podsRunOnDifferentMachinesAndStopOneAtATime() {
    StatefulSet set = Chart.only(usual, StatefulSet.class, "raftkv");
    Map<String, String> labels = set.getSpec().getTemplate().getMetadata().getLabels();
    assertEquals(labels, set.getSpec().getSelector().getMatchLabels());
    assertEquals("Parallel", set.getSpec().getPodManagementPolicy());
    assertEquals("RollingUpdate", set.getSpec().getUpdateStrategy().getType());
    var rolling = set.getSpec().getUpdateStrategy().getRollingUpdate();
    assertEquals(
        0,
        rolling.getPartition(),
        "without a partition, a deleted pod would return in its old version");
    assertTrue(set.getSpec().getMinReadySeconds() > 0);
    var claims = set.getSpec().getPersistentVolumeClaimRetentionPolicy();
    assertEquals("Retain", claims.getWhenScaled(), "scaling to 0 must not delete all data");
    assertEquals("Retain", claims.getWhenDeleted());

    PodDisruptionBudget budget = Chart.only(usual, PodDisruptionBudget.class, "raftkv");
    assertEquals(1, budget.getSpec().getMaxUnavailable().getIntVal());
    assertEquals(labels, budget.getSpec().getSelector().getMatchLabels());

    var apart = pod(usual, "raftkv").getAffinity().getPodAntiAffinity();
    var required = apart.getRequiredDuringSchedulingIgnoredDuringExecution();
    assertEquals("kubernetes.io/hostname", required.getFirst().getTopologyKey());
    assertEquals(labels, required.getFirst().getLabelSelector().getMatchLabels());
    var preferred = pod(full, "db-raftkv").getAffinity().getPodAntiAffinity();
    assertEquals(1, preferred.getPreferredDuringSchedulingIgnoredDuringExecution().size());
    assertEquals(1, pod(usual, "raftkv").getTopologySpreadConstraints().size());
  }

  @Test
  void onlyPeersReachPodsThatAreNotReady() {
    StatefulSet set = Chart.only(usual, StatefulSet.class, "raftkv");
    Service peers = Chart.only(usual, Service.class, "raftkv-peers");
    assertEquals(peers.getMetadata().getName(), set.getSpec().getServiceName());
    assertEquals("None", peers.getSpec().getClusterIP());
    assertTrue(peers.getSpec().getPublishNotReadyAddresses());
    Service clients = Chart.only(usual, Service.class, "raftkv");
    assertNull(clients.getSpec().getPublishNotReadyAddresses());
    Map<String, String> labels = set.getSpec().getTemplate().getMetadata().getLabels();
    assertEquals(labels, clients.getSpec().getSelector());
    assertEquals(labels, peers.getSpec().getSelector());
    Map<String, Integer> ports =
        container(pod(usual, "raftkv")).getPorts().stream()
            .collect(Collectors.toMap(port -> port.getName(), port -> port.getContainerPort()));
    assertEquals(Map.of("http", 8080, "grpc", 9090, "etcd", 2379, "raft", 7000), ports);
    for (Service service : List.of(clients, peers)) {
      for (var port : service.getSpec().getPorts()) {
        assertEquals(ports.get(port.getTargetPort().getStrVal()), port.getPort());
      }
    }
    var ingress = Chart.only(usual, NetworkPolicy.class, "raftkv").getSpec().getIngress();
    assertEquals(7000, ingress.getLast().getPorts().getFirst().getPort().getIntVal());
    assertEquals(labels, ingress.getLast().getFrom().getFirst().getPodSelector().getMatchLabels());
  }

  @Test
  void probesSuitTheServerAndPodsHaveTimeToStop() {
    PodSpec pod = pod(usual, "raftkv");
    Container node = container(pod);
    assertEquals("/health", node.getStartupProbe().getHttpGet().getPath());
    assertEquals("/health", node.getLivenessProbe().getHttpGet().getPath());
    assertEquals("/ready", node.getReadinessProbe().getHttpGet().getPath());
    assertEquals("HTTP", node.getReadinessProbe().getHttpGet().getScheme());
    Probe start = node.getStartupProbe();
    assertTrue(
        start.getPeriodSeconds() * start.getFailureThreshold() >= 600,
        "reading a large log takes time");
    int preStop =
        Integer.parseInt(node.getLifecycle().getPreStop().getExec().getCommand().getLast());
    assertTrue(
        pod.getTerminationGracePeriodSeconds() > preStop + 2 * DeployedSettings.STOP_SECONDS);

    Probe byCertificate = container(pod(full, "db-raftkv")).getReadinessProbe();
    assertNull(byCertificate.getHttpGet(), "kubelet has no certificate");
    assertTrue(byCertificate.getExec().getCommand().contains("https://localhost:8080/ready"));
  }

  @Test
  void aPodInMaintenanceHasItsDataButRunsNoServer() throws IOException {
    PodSpec pod = pod(Chart.objects(Chart.render("raftkv", "maintenance: true")), "raftkv");
    Container node = container(pod);
    assertEquals("sh", node.getCommand().getFirst());
    assertNull(node.getLivenessProbe(), "no server answers probes");
    assertNull(node.getReadinessProbe(), "a pod that is not ready would delay the next one");
    assertEquals(container(pod(usual, "raftkv")).getVolumeMounts(), node.getVolumeMounts());
  }

  @Test
  void podsHaveNoUnnecessaryRights() {
    PodSpec pod = pod(usual, "raftkv");
    assertTrue(pod.getSecurityContext().getRunAsNonRoot());
    assertEquals("RuntimeDefault", pod.getSecurityContext().getSeccompProfile().getType());
    assertFalse(pod.getAutomountServiceAccountToken());
    assertNull(pod.getServiceAccountName(), "the default account");
    assertEquals("writer-of-backups", pod(full, "db-raftkv").getServiceAccountName());
    SecurityContext context = container(pod).getSecurityContext();
    assertTrue(context.getReadOnlyRootFilesystem());
    assertFalse(context.getAllowPrivilegeEscalation());
    assertEquals(List.of("ALL"), context.getCapabilities().getDrop());
    var resources = container(pod).getResources();
    assertEquals(resources.getLimits().get("memory"), resources.getRequests().get("memory"));
  }

  @Test
  void tlsSettingsReachThePodsAndPrometheus() {
    PodSpec pod = pod(full, "db-raftkv");
    Configuration node = settings(pod, "db-raftkv-0");
    var mount =
        container(pod).getVolumeMounts().stream()
            .filter(one -> one.getName().equals("tls"))
            .findFirst()
            .orElseThrow();
    assertTrue(node.value(Settings.TLS_CERTIFICATE).startsWith(mount.getMountPath()));
    var volume = pod.getVolumes().stream().filter(one -> one.getName().equals("tls")).findFirst();
    assertEquals("certificates", volume.orElseThrow().getSecret().getSecretName());
    assertEquals(0440, volume.orElseThrow().getSecret().getDefaultMode());

    Endpoint scraped =
        Chart.only(full, ServiceMonitor.class, "db-raftkv").getSpec().getEndpoints().getFirst();
    assertEquals("https", scraped.getScheme().toString());
    assertEquals("db-raftkv.db.svc", scraped.getTlsConfig().getServerName());
    assertEquals("certificates", scraped.getTlsConfig().getCa().getSecret().getName());
    assertNotNull(scraped.getTlsConfig().getKeySecret());
    assertEquals("reader", scraped.getAuthorization().getCredentials().getName());
    var selector = Chart.only(full, ServiceMonitor.class, "db-raftkv").getSpec().getSelector();
    assertEquals(List.of("raftkv-operator"), selector.getMatchExpressions().getFirst().getValues());
    // The alerts expect this name: see deploy/monitoring/rules.
    assertEquals("raftkv-db", scraped.getRelabelings().getFirst().getReplacement());
  }

  @Test
  void podsKeepTheEncryptionKeysWhenEncryptionIsSwitchedOff() throws IOException {
    assertThrows(RuntimeException.class, () -> Chart.render("db", "encryption: {enabled: true}"));
    for (String enabled : List.of("true", "false")) {
      String values = "encryption: {existingSecret: keys, enabled: " + enabled + "}";
      PodSpec pod = pod(Chart.objects(Chart.render("raftkv", values)), "raftkv");
      var mount = container(pod).getVolumeMounts().getLast();
      assertEquals(mount.getName(), pod.getVolumes().getLast().getName());
      assertEquals("keys", pod.getVolumes().getLast().getSecret().getSecretName());
      List<EnvVar> variables = container(pod).getEnv();
      String key = "file:" + mount.getMountPath() + "/keys";
      assertTrue(variables.contains(new EnvVar("RAFTKV_ENCRYPTION__KEY", key, null)));
      assertTrue(variables.contains(new EnvVar("RAFTKV_ENCRYPTION__ENABLED", enabled, null)));
    }
  }

  @Test
  void onlyVaultAgentGetsATokenOfTheServiceAccount() throws IOException {
    String inject = "vault.hashicorp.com/agent-inject";
    String name = "vault.hashicorp.com/agent-service-account-token-volume-name";
    String manifests = Chart.render("raftkv", "podAnnotations: {" + inject + ": 'true'}");
    var pod =
        Chart.only(Chart.objects(manifests), StatefulSet.class, "raftkv").getSpec().getTemplate();
    var volume = pod.getSpec().getVolumes().getLast();
    assertEquals(
        Map.of(inject, "true", name, volume.getName()), pod.getMetadata().getAnnotations());
    assertEquals(
        "token", volume.getProjected().getSources().getFirst().getServiceAccountToken().getPath());
    assertEquals(container(pod(usual, "raftkv")), container(pod.getSpec()));
    for (String other : List.of("'false'", "'true', " + name + ": own")) {
      String values = "podAnnotations: {" + inject + ": " + other + "}";
      assertFalse(Chart.render("raftkv", values).contains(volume.getName()), values);
    }
  }

  @Test
  void aSecretWithKeysSwitchesEncryptionOn() throws IOException {
    String manifests = Chart.render("raftkv", "encryption: {existingSecret: keys}");
    List<EnvVar> variables = container(pod(Chart.objects(manifests), "raftkv")).getEnv();
    assertTrue(variables.contains(new EnvVar("RAFTKV_ENCRYPTION__ENABLED", "true", null)));
  }

  @Test
  void refusesValuesThatWouldProtectNothing() throws IOException {
    Map.of(
            "auth: {existingSecret: access}", "set auth.enabled",
            "tls: {existingSecret: certificates}", "set tls.enabled",
            "tls: {clientCertificates: true}", "set tls.enabled")
        .forEach(KubernetesTest::assertRefused);
    assertEquals(
        Chart.render("db", ""),
        Chart.render("db", "tls: {enabled: false, existingSecret: a, clientCertificates: true}"));
  }

  /**
   * Checks that the manifests for users without Helm are the chart with its defaults and a secret.
   */
  @Test
  void thePlainManifestsMatchTheChart() throws IOException {
    String wanted =
        """
        # Three nodes of RaftKV in the namespace raftkv, for those who have no Helm: generated from the chart beside this file.
        # Put your registry before the image's name, then: kubectl apply -f raftkv.yaml
        # The pods wait for the Secret raftkv-auth: docs/deployment.md has the command that creates it.
        # Before you apply this file to a running store, read docs/upgrades.md.
        apiVersion: v1
        kind: Namespace
        metadata:
          name: raftkv
        """
            + Chart.render("raftkv", "")
                .lines()
                .filter(line -> !line.startsWith("# Source:"))
                .filter(line -> !line.contains("helm.sh/chart:"))
                .filter(line -> !line.contains("app.kubernetes.io/managed-by:"))
                .map(String::stripTrailing)
                .collect(Collectors.joining("\n", "", "\n"));
    if (Boolean.getBoolean("raftkv.rewrite")) {
      Files.writeString(PLAIN, wanted);
    }
    assertEquals(
        wanted,
        Files.readString(PLAIN),
        "rewrite it by mvn test -pl architecture-tests/system -am -Draftkv.rewrite=true");
    List<HasMetadata> objects = Chart.objects(wanted);
    assertEquals("raftkv", Chart.only(objects, Namespace.class, "raftkv").getMetadata().getName());
    assertEquals(usual.size() + 1, objects.size());
  }
}
