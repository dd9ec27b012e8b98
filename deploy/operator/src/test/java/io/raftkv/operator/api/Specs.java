package io.raftkv.operator.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Specs for tests, with the defaults that the API server takes from the definitions. */
public final class Specs {
  /** The reader and writer of YAML and JSON. */
  public static final KubernetesSerialization YAML = new KubernetesSerialization();

  static final JsonNode CLUSTER = schema("raftkvclusters.yaml");
  static final JsonNode USER = schema("raftkvusers.yaml");

  private Specs() {}

  private static JsonNode schema(String file) {
    try {
      return YAML.unmarshal(
              Files.readString(Path.of("../kubernetes/raftkv/files", file)), JsonNode.class)
          .at("/spec/versions/0/schema/openAPIV3Schema/properties");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the spec with these fields. The version is v1 unless they name one. */
  public static ClusterSpec cluster(String fields) {
    ObjectNode spec =
        YAML.unmarshal("---\n" + (fields.isEmpty() ? "paused: false" : fields), ObjectNode.class);
    if (!spec.has("version")) {
      spec.put("version", "v1");
    }
    return YAML.convertValue(withDefaults(spec, CLUSTER.path("spec")), ClusterSpec.class);
  }

  /** Returns the user ann of the cluster store, with these fields. */
  public static RaftKVUser user(String fields) {
    RaftKVUser user = new RaftKVUser();
    user.setMetadata(
        new ObjectMetaBuilder().withNamespace("db").withName("ann").withUid("1").build());
    user.setSpec(
        YAML.convertValue(
            withDefaults(
                YAML.unmarshal("cluster: store\n" + fields, ObjectNode.class), USER.path("spec")),
            UserSpec.class));
    return user;
  }

  private static JsonNode withDefaults(JsonNode value, JsonNode schema) {
    if (value instanceof ObjectNode object) {
      for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
        if (!object.has(field.getKey()) && field.getValue().has("default")) {
          object.set(field.getKey(), field.getValue().get("default").deepCopy());
        }
        withDefaults(object.path(field.getKey()), field.getValue());
      }
    } else {
      value.forEach(item -> withDefaults(item, schema.path("items")));
    }
    return value;
  }
}
