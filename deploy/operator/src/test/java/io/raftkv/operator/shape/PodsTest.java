package io.raftkv.operator.shape;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.raftkv.operator.api.ClusterSpec;
import io.raftkv.operator.api.Specs;
import io.raftkv.operator.plan.OperatorState;
import io.raftkv.operator.plan.PodFingerprint;
import io.raftkv.operator.plan.Transport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PodsTest {
  private static final ObjectNames NAMES = new ObjectNames("db", "store");
  private static final OperatorState.Timeline RESTORED =
      new OperatorState.Timeline(
          2, 2, "request", "/backups/$(HOME); x.rkv", OperatorState.Stage.NORMAL);

  private static Pods pods(String fields) {
    return new Pods(NAMES, Specs.cluster(fields));
  }

  private static PodFingerprint fingerprint(String fields) {
    return pods(fields).podFingerprint(Transport.of(Specs.cluster(fields)), "");
  }

  private static Pod initialMember(String fields) {
    return pods(fields).initialMember(RESTORED, 1, fingerprint(fields));
  }

  private static Map<String, String> variables(Container container) {
    return container.getEnv().stream()
        .filter(variable -> variable.getValue() != null)
        .collect(Collectors.toMap(EnvVar::getName, EnvVar::getValue));
  }

  private static Map<String, String> variables(Pod pod) {
    return variables(pod.getSpec().getContainers().getFirst());
  }

  @Test
  void onlyAnInitialMemberCanCreateACluster() {
    Pod member = pods("").member(RESTORED, 1, new PodFingerprint("a", "http"));
    assertEquals("store-t2-1", member.getMetadata().getName());
    assertEquals(
        "http://store-t2-0.store-peers.db.svc:8080",
        variables(member).get("RAFTKV_RAFT__JOIN_ADDR"));
    assertNull(variables(member).get("RAFTKV_RAFT__INITIAL_CLUSTER"));
    assertEquals(List.of(), member.getSpec().getInitContainers());
    assertEquals(
        "store-t2-0=store-t2-0.store-peers.db.svc:7000,store-t2-1=store-t2-1.store-peers.db.svc:7000",
        variables(initialMember("")).get("RAFTKV_RAFT__INITIAL_CLUSTER"));
  }

  private static Pod member(String fields) {
    return pods(fields).member(RESTORED, 1, fingerprint(fields));
  }

  @Test
  void aNodeThatAllowsBothJoinsNodesOfEitherKind() {
    Pod pod =
        member(
            "{tls: {enabled: true, allowPlain: true}, auth: {enabled: true, allowAnonymous: true}}");
    assertEquals("true", variables(pod).get("RAFTKV_TLS__ALLOW_PLAIN"));
    assertEquals("true", variables(pod).get("RAFTKV_AUTH__ALLOW_ANONYMOUS"));
    assertEquals(
        "https://store-t2-0.store-peers.db.svc:8080,http://store-t2-0.store-peers.db.svc:8080",
        variables(pod).get("RAFTKV_RAFT__JOIN_ADDR"));
    assertTrue(Pods.hasAuth(pod));
    assertEquals(List.of("store-tls"), Pods.tlsSecrets(List.of(pod, member(""))).toList());
  }

  @Test
  void clientsChangeTheirSchemeOnlyWhenAllPodsAcceptIt() {
    String on = "tls: {enabled: true}";
    Pod both = member("tls: {enabled: true, allowPlain: true}");
    assertFalse(pods(on).needTls(List.of(both, member(""))));
    assertTrue(pods(on).needTls(List.of(both)));
    assertTrue(pods("").needTls(List.of(both, member(on))));
    assertFalse(pods("").needTls(List.of(both)));
  }

  @Test
  void theOperatorLogsInWithThePodsPasswordUntilAccessControlIsOff() {
    List<Pod> running = List.of(member(""), member("auth: {enabled: true, existingSecret: mine}"));
    assertEquals(List.of("mine", "store-auth"), pods("").passwordSecrets(running).toList());
    assertEquals(
        List.of("new"),
        pods("auth: {enabled: true, existingSecret: new}").passwordSecrets(running).toList());
  }

  @Test
  void textsOfTheSpecStayTexts() {
    Pod pod =
        initialMember(
            "config: {shards.zone: $(HOME), storage.quota_bytes: 2.0e+9, server.cors_origins: [a, b], cache.enabled: false}");
    assertEquals("$$(HOME)", variables(pod).get("RAFTKV_SHARDS__ZONE"));
    assertEquals("2000000000", variables(pod).get("RAFTKV_STORAGE__QUOTA_BYTES"));
    assertEquals("a,b", variables(pod).get("RAFTKV_SERVER__CORS_ORIGINS"));
    assertEquals("false", variables(pod).get("RAFTKV_CACHE__ENABLED"));
    Container restore = pod.getSpec().getInitContainers().getFirst();
    assertEquals("--from=/backups/$$(HOME); x.rkv", restore.getArgs().getFirst());
    assertFalse(restore.getCommand().toString().contains("HOME"));
  }

  @Test
  void theServerAndTheToolsGetTheKeyOfEncryption() {
    String fields = "{encryption: {existingSecret: keys}, restore: {from: /backups}}";
    Pod pod = initialMember(fields);
    for (Container container :
        List.of(
            pod.getSpec().getContainers().getFirst(),
            pod.getSpec().getInitContainers().getFirst(),
            pods(fields).check("a").getSpec().getContainers().getFirst())) {
      assertEquals("true", variables(container).get("RAFTKV_ENCRYPTION__ENABLED"));
      assertEquals(
          "file:/etc/raftkv/encryption/keys", variables(container).get("RAFTKV_ENCRYPTION__KEY"));
      assertTrue(
          container.getVolumeMounts().stream()
              .anyMatch(mount -> mount.getMountPath().equals("/etc/raftkv/encryption")));
    }
    Map<String, String> off =
        variables(initialMember("encryption: {enabled: false, key: 'aws-kms:arn'}"));
    assertEquals("false", off.get("RAFTKV_ENCRYPTION__ENABLED"));
    assertEquals("aws-kms:arn", off.get("RAFTKV_ENCRYPTION__KEY"));
    assertEquals(
        "aws-kms:arn,file:/etc/raftkv/encryption/keys",
        variables(initialMember("encryption: {existingSecret: keys, key: 'aws-kms:arn'}"))
            .get("RAFTKV_ENCRYPTION__KEY"));
    assertNull(variables(initialMember("")).get("RAFTKV_ENCRYPTION__ENABLED"));
  }

  @Test
  void onlyVaultAgentGetsATokenOfTheServiceAccount() {
    String agent = "vault.hashicorp.com/agent-";
    String fields = "{restore: {from: /backups}, podAnnotations: {%sinject: '%s'}}";
    Pod node = initialMember(fields.formatted(agent, "true"));
    Pod check = pods(fields.formatted(agent, "true")).check("a");
    for (Pod pod : List.of(node, check)) {
      String name =
          pod.getMetadata().getAnnotations().get(agent + "service-account-token-volume-name");
      assertEquals(
          List.of("token"),
          pod.getSpec().getVolumes().stream()
              .filter(volume -> volume.getName().equals(name))
              .flatMap(volume -> volume.getProjected().getSources().stream())
              .map(source -> source.getServiceAccountToken().getPath())
              .toList());
      assertFalse(pod.getSpec().getContainers().toString().contains(name));
      assertFalse(pod.getSpec().getAutomountServiceAccountToken());
    }
    assertEquals("true", node.getMetadata().getAnnotations().get(agent + "init-first"));
    assertNull(node.getMetadata().getAnnotations().get(agent + "pre-populate-only"));
    assertEquals("true", check.getMetadata().getAnnotations().get(agent + "pre-populate-only"));
    assertEquals(
        initialMember("").getSpec(), initialMember(fields.formatted(agent, "false")).getSpec());
  }

  @Test
  void theServerNeverSeesTheSecretOfTheRestore() {
    PodSpec pod = initialMember("restore: {existingSecret: age}").getSpec();
    assertFalse(pod.getContainers().toString().contains("restore"));
    assertEquals(
        "age", pod.getInitContainers().getFirst().getEnvFrom().getFirst().getSecretRef().getName());
  }

  @Test
  void labelsOfUsersCannotMoveAPodToAnotherTimeline() {
    Map<String, String> labels =
        initialMember("podLabels: {raftkv.io/timeline: '1', team: a}").getMetadata().getLabels();
    assertEquals("2", labels.get(ObjectNames.TIMELINE));
    assertEquals("a", labels.get("team"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "replicas: 5",
        "storage: {size: 1Ti}",
        "backup: {trigger: a}",
        "restore: {from: /a, existingSecret: b}",
        "users: [{name: a}]",
        "tls: {validity: 1h}",
        "service: {type: NodePort}"
      })
  void someChangesRestartNoNode(String fields) {
    assertEquals(fingerprint(""), fingerprint(fields));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "version: v2",
        "config: {cache.enabled: false}",
        "podAnnotations: {a: b}",
        "backup: {to: 's3://a'}",
        "resources: {limits: {memory: 2Gi}}",
        "antiAffinity: preferred"
      })
  void otherChangesRestartTheNodes(String fields) {
    assertNotEquals(fingerprint("").revision(), fingerprint(fields).revision());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "config: {raft.bootstrap: true}|manages",
        "config: {raft: {a: 1}}|not the name of a setting",
        "extraEnv: [{name: RAFTKV_STORAGE__DATA_DIR}]|manages"
      })
  void refusesSettingsThatWouldBreakTheCluster(String fields, String cause) {
    assertTrue(String.valueOf(Environment.rejectionReason(Specs.cluster(fields))).contains(cause));
  }

  @Test
  void aReleaseOfTheChartWithTheSameNameSharesNoPods() {
    Map<String, String> chart =
        Map.of(ObjectNames.APPLICATION, "raftkv", ObjectNames.INSTANCE, "store");
    String fields = "{restore: {from: /a}, podLabels: {raftkv.io/timeline: '2'}}";
    Map<String, String> node = initialMember(fields).getMetadata().getLabels();
    Map<String, String> check = pods(fields).check("a").getMetadata().getLabels();
    assertFalse(selects(chart, node) || selects(chart, check));
    assertFalse(selects(NAMES.labels(2), check));

    Map<String, String> earlierNode = new TreeMap<>(node);
    earlierNode.putAll(chart);
    SupportingResources supportingResources = new SupportingResources(NAMES, Specs.cluster(""));
    for (Map<String, String> selector :
        List.of(
            supportingResources.clientService(2).getSpec().getSelector(),
            supportingResources.peerService().getSpec().getSelector(),
            supportingResources.budget(2, 2).getSpec().getSelector().getMatchLabels(),
            supportingResources.networkPolicy().getSpec().getPodSelector().getMatchLabels())) {
      assertFalse(selects(selector, chart));
      assertTrue(selects(selector, node) && selects(selector, earlierNode));
    }
  }

  private static boolean selects(Map<String, String> selector, Map<String, String> labels) {
    return labels.entrySet().containsAll(selector.entrySet());
  }

  @Test
  void theServiceAndTheBudgetSelectOneTimeline() {
    SupportingResources supportingResources = new SupportingResources(NAMES, Specs.cluster(""));
    Set<Map.Entry<String, String>> labels = initialMember("").getMetadata().getLabels().entrySet();
    assertTrue(
        labels.containsAll(
            supportingResources.clientService(2).getSpec().getSelector().entrySet()));
    assertFalse(
        labels.containsAll(
            supportingResources.clientService(1).getSpec().getSelector().entrySet()));
    assertEquals(4, supportingResources.budget(2, 5).getSpec().getMinAvailable().getIntVal());
  }

  @Test
  void continuousBackupIsSetOnlyIfWanted() {
    String name = "RAFTKV_BACKUP__CONTINUOUS";
    assertEquals("true", variables(member("backup: {to: 's3://a', continuous: true}")).get(name));
    assertNull(variables(member("backup: {to: 's3://a'}")).get(name));
    assertNotNull(Environment.rejectionReason(Specs.cluster("config: {backup.continuous: true}")));
  }

  @ParameterizedTest
  @CsvSource({"0s, false", "1ms, true", "24d, true", "24d1s, false"})
  void aScheduleThatTheServerRefusesReachesNoPod(String schedule, boolean isValid) {
    var spec = Specs.cluster("backup: {to: 's3://b', schedule: " + schedule + "}");
    assertEquals(isValid, Environment.rejectionReason(spec) == null);
  }

  @ParameterizedTest
  @CsvSource({
    "to: \"2026-12-17T14:04:59+01:00\", --to=2026-12-17T14:04:59+01:00",
    "toRevision: 5000000000, --to-revision=5000000000"
  })
  void theCheckAndTheNodesRestoreTheSameMoment(String moment, String option) {
    String fields = "restore: {from: 's3://a', store: 56e6efa7, " + moment + "}";
    List<String> source = List.of("--from=s3://a", "--store=56e6efa7", option);
    assertNull(
        pods(fields).check("a").getSpec().getVolumes().getFirst().getEmptyDir().getSizeLimit());
    assertEquals(source, pods(fields).check("a").getSpec().getContainers().getFirst().getArgs());
    assertEquals(
        source,
        initialMember(fields).getSpec().getInitContainers().getFirst().getArgs().subList(0, 3));
  }

  /** A request that differs from the stored one replaces all data. */
  @Test
  void onlyAMomentChangesTheRequestThatAnOlderOperatorHasStored() {
    ClusterSpec.Restore stored =
        Specs.YAML.unmarshal(
            "{\"from\":\"/a\",\"store\":\"\",\"trigger\":\"t\"}", ClusterSpec.Restore.class);
    assertEquals("/a\n\nt", stored.request());
    String fields = "restore: {from: /a, trigger: t, %s}";
    assertEquals(stored.request(), Specs.cluster(fields.formatted("")).restore().request());
    for (String moment : List.of("toRevision: 7", "to: '2026-12-17T14:04:59Z'")) {
      assertNotEquals(
          stored.request(), Specs.cluster(fields.formatted(moment)).restore().request());
    }
  }

  /** Another fingerprint would restart every cluster when the operator is upgraded. */
  @Test
  void aClusterOfTheLastReleaseKeepsItsFingerprint() {
    assertEquals(new PodFingerprint("07ff010cd656e9c0", "http"), fingerprint("version: 1.3.0"));
    assertEquals(
        new PodFingerprint("2b76ecd8f292b936", "https+auth"),
        fingerprint("{version: 1.3.0, auth: {enabled: true}, tls: {enabled: true}}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''|http|false|",
        "''|http+token+plain||true",
        "''|http+token||",
        "config: {tls.peer_enabled: false}|http|false|",
        "config: {tls.peer_enabled: false}|http+token+plain|auto|true",
        "config: {tls.peer_allow_plain: false}|http+token+plain||true"
      })
  void theModeDecidesAboutTheLinks(String fields, String mode, String enabled, String plain) {
    Pod pod = pods(fields).member(RESTORED, 1, new PodFingerprint("a", mode));
    assertEquals(enabled, variables(pod).get("RAFTKV_TLS__PEER_ENABLED"));
    assertEquals(plain, variables(pod).get("RAFTKV_TLS__PEER_ALLOW_PLAIN"));
  }

  @Test
  void securityIsSwitchedOffExplicitly() {
    assertEquals("false", variables(member("")).get("RAFTKV_AUTH__ENABLED"));
    assertEquals("false", variables(member("")).get("RAFTKV_TLS__ENABLED"));
  }
}
