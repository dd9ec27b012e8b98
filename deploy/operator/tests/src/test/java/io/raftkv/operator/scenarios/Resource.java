package io.raftkv.operator.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.Rig;
import java.io.IOException;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** A custom resource, which a test edits as YAML and reads as JSON, as a user of kubectl does. */
record Resource(Rig rig, String kind, String namespace, String name) {
  private static final YAMLMapper YAML = new YAMLMapper();

  private String plural() {
    return kind.toLowerCase(Locale.ROOT) + "s";
  }

  private String collection() {
    return "/apis/raftkv.io/v1alpha1/namespaces/" + namespace + "/" + plural();
  }

  void create(String spec) throws IOException {
    String json =
        """
        {"apiVersion":"raftkv.io/v1alpha1","kind":"%s","metadata":{"name":"%s"},"spec":%s}
        """
            .formatted(kind, name, YAML.readTree(spec));
    rig.client().raw(collection() + "?fieldValidation=Strict", "POST", json);
  }

  /** Merges these fields into the spec. */
  void edit(String spec) throws IOException {
    var definition =
        new ResourceDefinitionContext.Builder()
            .withGroup("raftkv.io")
            .withVersion("v1alpha1")
            .withKind(kind)
            .withPlural(plural())
            .withNamespaced(true)
            .build();
    PatchContext merge = PatchContext.of(PatchType.JSON_MERGE);
    merge.setFieldValidation("Strict");
    rig.client()
        .genericKubernetesResources(definition)
        .inNamespace(namespace)
        .withName(name)
        .patch(merge, "{\"spec\":" + YAML.readTree(spec) + "}");
  }

  void delete() {
    rig.client().raw(collection() + "/" + name, "DELETE", "{}");
  }

  /** Returns the whole resource, or a missing node if it does not exist. */
  JsonNode get() throws IOException {
    String json = rig.client().raw(collection() + "/" + name);
    return json == null ? MissingNode.getInstance() : StoreClient.JSON.readTree(json);
  }

  /** Waits for a status that describes the current spec and passes the check, and returns it. */
  JsonNode await(String what, Predicate<JsonNode> check) {
    return Await.value(
        Rig.TIMEOUT,
        what,
        () -> {
          JsonNode resource = get();
          JsonNode status = resource.path("status");
          long generation = resource.at("/metadata/generation").asLong(-1);
          if (status.path("observedGeneration").asLong() != generation || !check.test(status)) {
            throw new IOException("the generation is " + generation + ", the status " + status);
          }
          return status;
        });
  }

  /** Waits until a condition has this value, and its reason or message matches the cause. */
  JsonNode awaitCause(String type, boolean value, String cause) {
    Pattern pattern = Pattern.compile(cause, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    return await(
        type + "=" + value + " because of " + cause,
        status -> {
          JsonNode condition = condition(status, type);
          String text =
              condition.path("reason").asText() + ": " + condition.path("message").asText();
          return is(status, type, value) && pattern.matcher(text).find();
        });
  }

  /** Returns whether the status has a condition of this type with this value. */
  static boolean is(JsonNode status, String type, boolean value) {
    return condition(status, type).path("status").asText().equals(value ? "True" : "False");
  }

  private static JsonNode condition(JsonNode status, String type) {
    return status
        .path("conditions")
        .valueStream()
        .filter(condition -> condition.path("type").asText().equals(type))
        .findAny()
        .orElse(MissingNode.getInstance());
  }
}
