package io.raftkv.system.deployment;

import com.marcnuri.helm.Helm;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;

/** The Helm chart, rendered by Helm and read into the types of the Kubernetes API. */
final class Chart {
  private static final Path FOLDER = Path.of("../../deploy/kubernetes/raftkv").toAbsolutePath();

  private static final Path OFFLINE = copyWithoutLookups();

  private static final Map<String, Class<? extends HasMetadata>> KINDS =
      Map.ofEntries(
          Map.entry("v1/Namespace", Namespace.class),
          Map.entry("v1/Service", Service.class),
          Map.entry("v1/ServiceAccount", ServiceAccount.class),
          Map.entry("apps/v1/StatefulSet", StatefulSet.class),
          Map.entry("apps/v1/Deployment", Deployment.class),
          Map.entry("policy/v1/PodDisruptionBudget", PodDisruptionBudget.class),
          Map.entry("networking.k8s.io/v1/NetworkPolicy", NetworkPolicy.class),
          Map.entry("monitoring.coreos.com/v1/ServiceMonitor", ServiceMonitor.class),
          Map.entry("rbac.authorization.k8s.io/v1/Role", Role.class),
          Map.entry("rbac.authorization.k8s.io/v1/RoleBinding", RoleBinding.class),
          Map.entry("rbac.authorization.k8s.io/v1/ClusterRole", ClusterRole.class),
          Map.entry("rbac.authorization.k8s.io/v1/ClusterRoleBinding", ClusterRoleBinding.class));

  /** A mapper that refuses unknown fields, which the types would accept. */
  private static final JsonMapper STRICT =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .annotationIntrospector(
              new JacksonAnnotationIntrospector() {
                private static final long serialVersionUID = 1;

                @Override
                public Boolean hasAnySetter(MapperConfig<?> config, Annotated annotated) {
                  return false;
                }
              })
          .build();

  private Chart() {}

  /**
   * Copies the chart, and lets the copy see no cluster. Unlike {@code helm template}, Helm's
   * library would send the chart's lookups to whatever cluster the user's kubeconfig names.
   */
  private static Path copyWithoutLookups() {
    try (Stream<Path> files = Files.walk(FOLDER)) {
      Path copy = Files.createTempDirectory(Path.of("target"), "chart").resolve("raftkv");
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(FOLDER.relativize(file)));
        if (Files.isRegularFile(file)
            && !file.endsWith("_lookup.tpl")
            && Files.readString(file).contains("lookup ")) {
          throw new AssertionError(file + " calls lookup");
        }
      }
      Files.writeString(
          copy.resolve("templates/_lookup.tpl"),
          "{{ define \"raftkv.lookUp\" }}{visible: false, nodes: [], generated: {}}{{ end }}");
      return copy.toAbsolutePath();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the findings of {@code helm lint}. */
  static List<String> lint() {
    return new Helm(OFFLINE).lint().strict().call().getMessages();
  }

  /**
   * Renders the chart for a release with this name, in a namespace with the same name. Helm sees no
   * cluster, so values without the section auth get the secret raftkv-auth.
   *
   * @param values the user's values, as YAML
   */
  static String render(String release, String values) throws IOException {
    Path file = Files.createTempFile("values", ".yaml");
    try {
      Files.writeString(file, values);
      var template = new Helm(OFFLINE).template().withName(release).withNamespace(release);
      if (!values.contains("auth:")) {
        template.set("auth.enabled", true).set("auth.existingSecret", "raftkv-auth");
      }
      return template.withKubeVersion("1.33.0").withValuesFile(file).call();
    } finally {
      Files.delete(file);
    }
  }

  /**
   * Returns all Kubernetes objects of the manifests.
   *
   * @throws tools.jackson.core.JacksonException if an object has a field that the API does not know
   */
  static List<HasMetadata> objects(String manifests) {
    List<HasMetadata> objects = new ArrayList<>();
    for (Object document : new Yaml().loadAll(manifests)) {
      if (document instanceof Map<?, ?> fields) {
        String kind = fields.get("apiVersion") + "/" + fields.get("kind");
        Class<? extends HasMetadata> type = KINDS.get(kind);
        if (type == null) {
          throw new AssertionError("no type for " + kind);
        }
        objects.add(STRICT.convertValue(document, type));
      }
    }
    return objects;
  }

  /** Returns the only object with this type and name. */
  static <T extends HasMetadata> T only(List<HasMetadata> objects, Class<T> type, String name) {
    List<T> found =
        objects.stream()
            .filter(type::isInstance)
            .map(type::cast)
            .filter(object -> object.getMetadata().getName().equals(name))
            .toList();
    if (found.size() != 1) {
      throw new AssertionError(found.size() + " of " + type.getSimpleName() + " " + name);
    }
    return found.getFirst();
  }
}
