package io.raftkv.system.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import io.fabric8.kubernetes.api.model.rbac.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.yaml.snakeyaml.Yaml;

/** Checks the part of the Helm chart that installs the operator. */
@EnabledOnOs(value = OS.LINUX, architectures = "amd64") // Helm's library needs this
final class OperatorChartTest {
  private static final String NAME = "raftkv-operator";

  private static List<HasMetadata> render(boolean cluster, String operator) throws IOException {
    String values =
        "cluster: {enabled: %s}\noperator: {enabled: true, definitions: false, %s}"
            .formatted(cluster, operator);
    return Chart.objects(Chart.render("raftkv", values));
  }

  private static Container container(List<HasMetadata> objects) {
    var template = Chart.only(objects, Deployment.class, NAME).getSpec().getTemplate();
    return template.getSpec().getContainers().getFirst();
  }

  @Test
  void installsTheOperatorAloneForAllNamespaces() throws IOException {
    List<HasMetadata> objects = render(false, "");
    assertEquals(
        List.of(
            "ClusterRole",
            "ClusterRoleBinding",
            "Deployment",
            "Role",
            "RoleBinding",
            "ServiceAccount"),
        objects.stream().map(HasMetadata::getKind).sorted().toList());
    var binding = Chart.only(objects, ClusterRoleBinding.class, NAME + "-raftkv");
    assertEquals(NAME, binding.getSubjects().getFirst().getName());
    var rules = Chart.only(objects, ClusterRole.class, binding.getRoleRef().getName()).getRules();
    assertTrue(rules.stream().anyMatch(rule -> rule.getResources().contains("raftkvclusters")));
    assertFalse(rules.stream().anyMatch(rule -> rule.getResources().contains("leases")));
    var lease = Chart.only(objects, Role.class, NAME + "-lease").getRules().getFirst();
    assertEquals(List.of("leases"), lease.getResources());
  }

  /** The admission plugin OwnerReferencesPermissionEnforcement requires this right. */
  @Test
  void theOperatorMayDeleteTheObjectsWhoseOwnersItChanges() throws IOException {
    for (var rule : Chart.only(render(false, ""), ClusterRole.class, NAME + "-raftkv").getRules()) {
      boolean changes = rule.getVerbs().contains("update") || rule.getVerbs().contains("patch");
      if (changes && !rule.getResources().getFirst().endsWith("/status")) {
        assertTrue(rule.getVerbs().contains("delete"), rule.getResources().toString());
      }
    }
  }

  @Test
  void anOperatorForSomeNamespacesHasRightsOnlyThere() throws IOException {
    List<HasMetadata> objects = render(false, "namespaces: [a, b]");
    assertFalse(objects.stream().anyMatch(object -> object.getKind().startsWith("Cluster")));
    assertEquals(
        List.of("a", "b", "raftkv"),
        objects.stream()
            .filter(Role.class::isInstance)
            .map(role -> role.getMetadata().getNamespace())
            .sorted()
            .toList());
    assertTrue(container(objects).getArgs().containsAll(List.of("--namespace=a", "--namespace=b")));
  }

  @Test
  void theOperatorIsHardenedAndGetsNoRequestsForTheNodes() throws IOException {
    List<HasMetadata> objects = render(true, "");
    var template = Chart.only(objects, Deployment.class, NAME).getSpec().getTemplate();
    var selector = Chart.only(objects, Service.class, "raftkv").getSpec().getSelector();
    assertFalse(template.getMetadata().getLabels().entrySet().containsAll(selector.entrySet()));
    assertTrue(template.getSpec().getSecurityContext().getRunAsNonRoot());
    assertTrue(container(objects).getSecurityContext().getReadOnlyRootFilesystem());
    assertEquals("/health", container(objects).getLivenessProbe().getHttpGet().getPath());
  }

  @Test
  void theDefinitionsStayWhenTheReleaseIsUninstalled() throws IOException {
    List<String> annotations = new ArrayList<>();
    for (Object document : new Yaml().loadAll(Chart.render("db", "operator: {enabled: true}"))) {
      if (document instanceof Map<?, ?> fields
          && "CustomResourceDefinition".equals(fields.get("kind"))
          && fields.get("metadata") instanceof Map<?, ?> metadata) {
        annotations.add(String.valueOf(metadata.get("annotations")));
      }
    }
    String keep = "{helm.sh/resource-policy=keep}";
    assertEquals(List.of(keep, keep), annotations);
  }

  /** Removes values by null, as they are missing in an older release with --reuse-values. */
  @Test
  void rendersTheValuesOfAnOlderRelease() throws IOException {
    assertEquals(
        Chart.render("raftkv", ""),
        Chart.render("raftkv", "{cluster: null, operator: null, encryption: null}"));
    assertEquals(
        render(true, ""),
        render(true, "image: null, resources: null, replicas: null, namespaces: null"));
  }
}
