package io.raftkv.operator.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The definitions of the resources and the classes of this package must agree. */
final class DefinitionsTest {
  @Test
  void specsHaveTheFieldsOfTheDefinitions() {
    compare("spec", ClusterSpec.class, Specs.CLUSTER.path("spec"), true);
    compare("spec", UserSpec.class, Specs.USER.path("spec"), true);
  }

  @Test
  void statusesHaveTheFieldsOfTheDefinitions() {
    compare("status", ClusterStatus.class, Specs.CLUSTER.path("status"), false);
    compare("status", UserStatus.class, Specs.USER.path("status"), false);
  }

  /** One resource that the operator cannot read would stop its watch of all resources. */
  @Test
  void onlySettingsMayHaveAnyForm() {
    assertEquals(
        List.of(Specs.CLUSTER.at("/spec/properties/config/additionalProperties")),
        Specs.CLUSTER.findParents("x-kubernetes-preserve-unknown-fields"));
  }

  @Test
  void theManualNamesEachFieldOfTheSpec() throws IOException {
    String manual = Files.readString(Path.of("../../docs/operator.md"));
    for (Map.Entry<String, JsonNode> field : Specs.CLUSTER.at("/spec/properties").properties()) {
      assertTrue(manual.contains("`" + field.getKey()), field.getKey());
    }
  }

  private static void compare(String path, Type type, JsonNode schema, boolean fromUsers) {
    Class<?> raw =
        (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
    assertEquals(jsonType(raw), schema.path("type").asText(), path);
    if (raw == List.class) {
      compare(
          path + "[]",
          ((ParameterizedType) type).getActualTypeArguments()[0],
          schema.path("items"),
          fromUsers);
    }
    if (!raw.isRecord()) {
      return;
    }
    assertEquals(
        Arrays.stream(raw.getRecordComponents()).map(RecordComponent::getName).sorted().toList(),
        schema.path("properties").propertyStream().map(Map.Entry::getKey).sorted().toList(),
        path);
    for (RecordComponent component : raw.getRecordComponents()) {
      String name = path + "." + component.getName();
      JsonNode field = schema.path("properties").path(component.getName());
      assertTrue(field.has("description"), name + " has no description");
      boolean alwaysSet =
          field.has("default")
              || schema
                  .path("required")
                  .valueStream()
                  .anyMatch(required -> required.asText().equals(component.getName()));
      assertTrue(
          !fromUsers
              || alwaysSet != component.getAnnotatedType().isAnnotationPresent(Nullable.class),
          name + " must be nullable exactly if it can be missing");
      compare(name, component.getGenericType(), field, fromUsers);
    }
  }

  private static String jsonType(Class<?> type) {
    Map<Class<?>, String> types =
        Map.of(
            String.class,
            "string",
            boolean.class,
            "boolean",
            Boolean.class,
            "boolean",
            Long.class,
            "integer",
            int.class,
            "integer",
            Integer.class,
            "integer",
            long.class,
            "integer",
            List.class,
            "array");
    return types.getOrDefault(type, "object");
  }

  @ParameterizedTest
  @CsvSource({
    "0s, PT0S",
    "1d12h, PT36H",
    "1h30m, PT1H30M",
    "1s500ms, PT1.5S",
    "99999999999999999999999h, P36500D"
  })
  void readsDurations(String text, Duration expected) {
    assertEquals(expected, Durations.parse(text));
  }
}
