package io.raftkv.operator.rig;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Resolves what a pod refers to: fields, secrets and config maps. Each method throws an {@link
 * IOException} with the kubelet's message if something is missing.
 */
record Variables(Cache cache, Pod pod) {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([^)]+)\\)");
  private static final Pattern ENTRY = Pattern.compile("metadata\\.(labels|annotations)\\['(.+)']");

  /** Returns the environment variables that the container's specification defines. */
  Map<String, String> of(Container container) throws IOException {
    Map<String, String> variables = new HashMap<>();
    for (EnvFromSource source : container.getEnvFrom()) {
      String prefix = Objects.requireNonNullElse(source.getPrefix(), "");
      var secret = source.getSecretRef();
      var configMap = source.getConfigMapRef();
      Map<String, byte[]> data =
          secret != null
              ? secret(secret.getName(), secret.getOptional())
              : configMap(configMap.getName(), configMap.getOptional());
      data.forEach((key, value) -> variables.put(prefix + key, new String(value, UTF_8)));
    }
    for (EnvVar variable : container.getEnv()) {
      String value =
          variable.getValueFrom() == null
              ? expand(Objects.requireNonNullElse(variable.getValue(), ""), variables)
              : value(variable.getValueFrom());
      if (value != null) {
        variables.put(variable.getName(), value);
      }
    }
    return variables;
  }

  /** Replaces each $(NAME) of a defined variable by its value, and $$ by $. */
  static String expand(String text, Map<String, String> variables) {
    return REFERENCE
        .matcher(text)
        .replaceAll(
            match ->
                Matcher.quoteReplacement(
                    match.group(1) == null
                        ? "$"
                        : variables.getOrDefault(match.group(1), match.group())));
  }

  private @Nullable String value(EnvVarSource source) throws IOException {
    if (source.getFieldRef() != null) {
      return field(source.getFieldRef().getFieldPath());
    }
    if (source.getSecretKeyRef() != null) {
      var key = source.getSecretKeyRef();
      return entry(secret(key.getName(), key.getOptional()), key.getKey(), key.getOptional());
    }
    if (source.getConfigMapKeyRef() != null) {
      var key = source.getConfigMapKeyRef();
      return entry(configMap(key.getName(), key.getOptional()), key.getKey(), key.getOptional());
    }
    throw new IOException("the rig does not support " + source);
  }

  private static @Nullable String entry(
      Map<String, byte[]> data, String key, @Nullable Boolean optional) throws IOException {
    byte[] value = data.get(key);
    if (value == null && !Boolean.TRUE.equals(optional)) {
      throw new IOException("couldn't find key " + key);
    }
    return value == null ? null : new String(value, UTF_8);
  }

  String field(String path) throws IOException {
    Matcher entry = ENTRY.matcher(path);
    if (entry.matches()) {
      var metadata = pod.getMetadata();
      return (entry.group(1).equals("labels") ? metadata.getLabels() : metadata.getAnnotations())
          .getOrDefault(entry.group(2), "");
    }
    return switch (path) {
      case "metadata.name" -> pod.getMetadata().getName();
      case "metadata.namespace" -> pod.getMetadata().getNamespace();
      case "metadata.uid" -> pod.getMetadata().getUid();
      case "spec.nodeName" -> pod.getSpec().getNodeName();
      case "spec.serviceAccountName" -> pod.getSpec().getServiceAccountName();
      case "status.podIP" -> pod.getStatus().getPodIP();
      default -> throw new IOException("the rig does not support the field " + path);
    };
  }

  Map<String, byte[]> secret(String name, @Nullable Boolean optional) throws IOException {
    Secret secret = cache.secrets().getByKey(Cache.key(pod, name));
    Map<String, byte[]> data = new TreeMap<>();
    if (secret != null) {
      secret.getData().forEach((key, value) -> data.put(key, Base64.getDecoder().decode(value)));
    } else if (!Boolean.TRUE.equals(optional)) {
      throw new IOException("secret \"" + name + "\" not found");
    }
    return data;
  }

  Map<String, byte[]> configMap(String name, @Nullable Boolean optional) throws IOException {
    ConfigMap map = cache.configMaps().getByKey(Cache.key(pod, name));
    Map<String, byte[]> data = new TreeMap<>();
    if (map != null) {
      map.getData().forEach((key, value) -> data.put(key, value.getBytes(UTF_8)));
    } else if (!Boolean.TRUE.equals(optional)) {
      throw new IOException("configmap \"" + name + "\" not found");
    }
    return data;
  }
}
