package io.raftkv.operator.shape;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.raftkv.operator.api.ClusterSpec;
import io.raftkv.operator.api.Durations;
import io.raftkv.operator.plan.Transport;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The environment variables that configure the server and its tools in a cluster's pods. */
public final class Environment {
  static final String TLS_FOLDER = "/etc/raftkv/tls";
  static final String ENCRYPTION_FOLDER = "/etc/raftkv/encryption";

  /** The settings that the operator makes or relies on. */
  private static final Pattern RESERVED =
      Pattern.compile(
          "raft\\.(enabled|node_id|raft_addr|raft_dir|bootstrap|join_addr|initial_cluster|cluster_token)"
              + "|storage\\.data_dir|server\\.(http|grpc)_addr|tls\\.(enabled|allow_plain|enable_mtls|(cert|key|ca)_file)"
              + "|auth\\.(enabled|allow_anonymous|jwt_secret|admin_password|reset_admin)|backup\\.(to|every|continuous)|encryption\\.(enabled|key)");

  private static final String PREFIX = "RAFTKV_";

  /** The greatest value that the server accepts for {@code backup.every}. */
  private static final Duration SCHEDULE_MAX = Duration.ofDays(24);

  private Environment() {}

  /** Returns what is wrong with the settings of the spec; null if nothing is. */
  public static @Nullable String rejectionReason(ClusterSpec spec) {
    for (Map.Entry<String, Object> setting : new TreeMap<>(spec.config()).entrySet()) {
      String path = setting.getKey();
      if (!path.matches("[a-z0-9_]+\\.[a-z0-9_]+") || setting.getValue() instanceof Map) {
        return "spec.config has "
            + path
            + ", which is not the name of a setting; write names such as performance.write_timeout";
      }
      if (RESERVED.matcher(path).matches()) {
        return "spec.config has " + path + ", which the operator manages; remove it";
      }
    }
    for (EnvVar variable : spec.extraEnv()) {
      String name = variable.getName();
      if (name.startsWith(PREFIX)
          && RESERVED
              .matcher(name.substring(PREFIX.length()).replace("__", ".").toLowerCase(Locale.ROOT))
              .matches()) {
        return "spec.extraEnv has " + name + ", which the operator manages; remove it";
      }
    }
    Duration schedule = Durations.parse(spec.backup().schedule());
    return spec.backup().target().isEmpty()
            || (schedule.isPositive() && schedule.compareTo(SCHEDULE_MAX) <= 0)
        ? null
        : "spec.backup.schedule must be from 1ms to 24d, or the nodes cannot start";
  }

  /** Returns the variables that the server and the tools share. */
  static List<EnvVar> common(ClusterSpec spec) {
    Map<String, String> settings = new TreeMap<>(Map.of("etcd.addr", ":2379"));
    spec.config().forEach((path, value) -> settings.put(path, text(value)));
    ClusterSpec.Encryption encryption = spec.encryption();
    List<String> sources = new ArrayList<>();
    if (!encryption.key().isEmpty()) {
      sources.add(encryption.key());
    }
    if (!encryption.existingSecret().isEmpty()) { // behind a key service, the file only decrypts
      sources.add("file:" + ENCRYPTION_FOLDER + "/keys");
    }
    if (!sources.isEmpty()) {
      settings.put("encryption.enabled", Objects.toString(encryption.enabled(), "true"));
      settings.put("encryption.key", String.join(",", sources));
    }
    List<EnvVar> variables = new ArrayList<>();
    settings.forEach((path, value) -> variables.add(setting(path, value)));
    variables.addAll(spec.extraEnv());
    return variables;
  }

  /** Returns the variables that all servers of a cluster share. */
  static List<EnvVar> server(ObjectNames names, ClusterSpec spec) {
    List<EnvVar> variables = common(spec);
    String secret = names.authSecret(spec);
    variables.add(setting("raft.enabled", "true"));
    variables.add(secret("raft.cluster_token", secret, "cluster_token"));
    if (spec.auth().applies()) {
      variables.add(setting("auth.enabled", "true"));
      variables.add(secret("auth.jwt_secret", secret, "jwt_secret"));
      variables.add(secret("auth.admin_password", secret, "admin_password"));
      if (spec.auth().allowAnonymous()) {
        variables.add(setting("auth.allow_anonymous", "true"));
      }
    }
    if (spec.tls().applies()) {
      variables.add(setting("tls.enabled", "true"));
      variables.add(setting("tls.cert_file", TLS_FOLDER + "/tls.crt"));
      variables.add(setting("tls.key_file", TLS_FOLDER + "/tls.key"));
      variables.add(setting("tls.ca_file", TLS_FOLDER + "/ca.crt"));
      if (spec.tls().allowPlain()) {
        variables.add(setting("tls.allow_plain", "true"));
      }
    }
    if (!spec.backup().target().isEmpty()) {
      variables.add(setting("backup.to", spec.backup().target()));
      variables.add(setting("backup.every", spec.backup().schedule()));
      if (spec.backup().continuous()) { // older versions do not know the setting
        variables.add(setting("backup.continuous", "true"));
      }
    }
    return variables;
  }

  /**
   * Returns the variables of a server that are no part of the pods' template, where a newer
   * operator would restart all pods for them. The pod's mode tells when they change.
   */
  static List<EnvVar> ofMode(ObjectNames names, ClusterSpec spec, Transport transport) {
    List<EnvVar> variables = new ArrayList<>();
    if (!spec.auth().applies()) {
      variables.add(setting("auth.enabled", "false"));
    } else if (spec.setting("auth.admin_key").isEmpty()) {
      EnvVar key = secret("auth.admin_key", names.authSecret(spec), "admin_key");
      key.getValueFrom().getSecretKeyRef().setOptional(true);
      variables.add(key);
    }
    if (!spec.tls().applies()) {
      variables.add(setting("tls.enabled", "false"));
    }
    if (transport == Transport.PLAIN && spec.setting(Transport.PEER_ENABLED).isEmpty()) {
      variables.add(setting(Transport.PEER_ENABLED, "false"));
    }
    if (transport == Transport.TOKEN_OR_PLAIN) {
      variables.add(setting(Transport.PEER_ALLOW_PLAIN, "true"));
      spec.setting(Transport.PEER_ENABLED) // the user's value is for the stage after this one
          .ifPresent(_ -> variables.add(setting(Transport.PEER_ENABLED, "auto")));
    }
    return variables;
  }

  /**
   * Returns the name of the Secret from which these variables take the admin's password, if any.
   */
  static Stream<String> passwordSecret(List<EnvVar> variables) {
    return variables.stream()
        .filter(variable -> variable.getName().equals(ClusterSpec.variable("auth.admin_password")))
        .map(EnvVar::getValueFrom)
        .filter(source -> source != null && source.getSecretKeyRef() != null)
        .map(source -> source.getSecretKeyRef().getName());
  }

  private static String text(@Nullable Object value) {
    return switch (value) {
      case null -> "";
      case List<?> values ->
          values.stream().map(Environment::text).collect(Collectors.joining(","));
      case Double number -> BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
      default -> value.toString();
    };
  }

  static EnvVar setting(String path, String value) {
    return new EnvVar(ClusterSpec.variable(path), literal(value), null);
  }

  /** Returns the text so that Kubernetes expands no variables in it. */
  static String literal(String text) {
    return text.replace("$", "$$");
  }

  private static EnvVar secret(String path, String secret, String key) {
    return new EnvVarBuilder()
        .withName(ClusterSpec.variable(path))
        .withNewValueFrom()
        .withNewSecretKeyRef(key, secret, null)
        .endValueFrom()
        .build();
  }
}
