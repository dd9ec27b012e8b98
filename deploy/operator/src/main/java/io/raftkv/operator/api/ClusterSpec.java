package io.raftkv.operator.api;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Toleration;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The spec of a {@link RaftKVCluster}: the cluster's desired state. The file {@code
 * raftkvclusters.yaml} describes each field.
 */
public record ClusterSpec(
    String version,
    Image image,
    int replicas,
    Storage storage,
    Resources resources,
    Map<String, Object> config,
    List<EnvVar> extraEnv,
    Tls tls,
    Auth auth,
    List<User> users,
    Backup backup,
    Restore restore,
    Encryption encryption,
    Service service,
    NetworkPolicy networkPolicy,
    String antiAffinity,
    Map<String, String> nodeSelector,
    List<Toleration> tolerations,
    String priorityClassName,
    String serviceAccountName,
    Map<String, String> podAnnotations,
    Map<String, String> podLabels,
    int minReadySeconds,
    int preStopSeconds,
    String replaceAfter,
    boolean paused) {

  /** The folder at which the pods mount the claim for backups. */
  public static final String BACKUP_FOLDER = "/backups";

  /**
   * The default of {@code replaceAfter} in an earlier release, which the API server has stored in
   * its resources.
   */
  private static final String STORED_DEFAULT = "10m";

  private static final Pattern RELEASE = Pattern.compile("v?([0-9]{1,4})\\.[0-9].*");

  /** Returns whether {@code replaceAfter} has a value that nobody may have chosen. */
  public boolean hasStoredDefault() {
    return STORED_DEFAULT.equals(replaceAfter);
  }

  /**
   * Returns the time after which the user gives up the volume on an unresponsive machine; 0 if
   * never.
   */
  public Duration silenceLimit() {
    return hasStoredDefault() ? Duration.ZERO : Durations.parse(replaceAfter);
  }

  /** Returns the first number of the version; empty for a tag such as {@code stable}. */
  public OptionalInt majorVersion() {
    Matcher release = RELEASE.matcher(version);
    return release.matches()
        ? OptionalInt.of(Integer.parseInt(release.group(1)))
        : OptionalInt.empty();
  }

  /** Returns the name of the environment variable for a setting of the server. */
  public static String variable(String path) {
    return "RAFTKV_" + path.replace(".", "__").toUpperCase(Locale.ROOT);
  }

  /** Returns the value that {@code extraEnv} or {@code config} gives to a setting of the server. */
  public Optional<String> setting(String path) {
    return extraEnv.stream()
        .filter(entry -> entry.getName().equals(variable(path)))
        .map(entry -> Objects.toString(entry.getValue(), ""))
        .findAny()
        .or(() -> Optional.ofNullable(config.get(path)).map(Object::toString));
  }

  public ClusterSpec withTls(Tls other) {
    return with(other, auth);
  }

  /** Returns this spec with access control switched on or off. */
  public ClusterSpec withAuth(boolean enabled) {
    return with(tls, new Auth(enabled, auth.allowAnonymous(), auth.existingSecret()));
  }

  private ClusterSpec with(Tls otherTls, Auth otherAuth) {
    return new ClusterSpec(
        version,
        image,
        replicas,
        storage,
        resources,
        config,
        extraEnv,
        otherTls,
        otherAuth,
        users,
        backup,
        restore,
        encryption,
        service,
        networkPolicy,
        antiAffinity,
        nodeSelector,
        tolerations,
        priorityClassName,
        serviceAccountName,
        podAnnotations,
        podLabels,
        minReadySeconds,
        preStopSeconds,
        replaceAfter,
        paused);
  }

  /** The image of the server, without its tag. */
  public record Image(
      String repository, String pullPolicy, List<LocalObjectReference> pullSecrets) {}

  /** The volume of each node. */
  public record Storage(String size, String storageClass, String whenDeleted) {}

  /** The resources of each node. */
  public record Resources(
      @Nullable Map<String, Quantity> requests, @Nullable Map<String, Quantity> limits) {}

  /**
   * The settings of TLS, and of the operator's CA.
   *
   * @param enabled null if the spec leaves the field out
   */
  public record Tls(
      @Nullable Boolean enabled,
      boolean allowPlain,
      String existingSecret,
      String validity,
      @Nullable String renewBefore,
      String authorityValidity,
      List<String> extraHosts) {
    /** Returns whether the nodes use TLS. */
    public boolean applies() {
      return Boolean.TRUE.equals(enabled);
    }

    /** Returns whether the operator issues the certificate. */
    public boolean usesOwnCa() {
      return applies() && existingSecret.isEmpty();
    }

    /** Returns these settings for nodes that accept both TLS and plain connections. */
    public Tls allowingBoth() {
      return new Tls(
          true, true, existingSecret, validity, renewBefore, authorityValidity, extraHosts);
    }
  }

  /**
   * The settings of access control.
   *
   * @param enabled null if the spec leaves the field out
   */
  public record Auth(@Nullable Boolean enabled, boolean allowAnonymous, String existingSecret) {
    /** Returns whether the nodes have access control. */
    public boolean applies() {
      return Boolean.TRUE.equals(enabled);
    }
  }

  /** A user that becomes a {@link RaftKVUser}. */
  public record User(
      String name,
      String role,
      List<String> scopes,
      String secretName,
      String rotation,
      String rotationGrace) {}

  public record Backup(
      String to,
      String schedule,
      String existingSecret,
      String existingClaim,
      String trigger,
      boolean continuous) {
    /** Returns the folder or bucket; empty if the cluster takes no backups. */
    public String target() {
      return to.isEmpty() && !existingClaim.isEmpty() ? BACKUP_FOLDER : to;
    }
  }

  /**
   * The backup from which the data come.
   *
   * @param to the time to restore from a continuous backup, in RFC 3339; null for none
   * @param toRevision the revision to restore from a continuous backup; null for none
   */
  public record Restore(
      String from,
      String store,
      String trigger,
      String existingSecret,
      String keepOldClaims,
      @Nullable String to,
      @Nullable Long toRevision) {
    /** Returns the text under which a timeline records this restore; empty if none is wanted. */
    public String request() {
      return from.isEmpty() ? "" : String.join("\n", source(), store, trigger);
    }

    /**
     * Returns whether this asks for nothing but an earlier {@link #request}. Only a new value asks
     * for a restore: a user who removes a field cleans up, and does not want to lose the data.
     */
    public boolean isDoneBy(String earlier) {
      String[] fields = earlier.split("\n", 3);
      return from.isEmpty()
          || (fields.length == 3
              && (fields[0].equals(source())
                  || (!hasMoment() && fields[0].startsWith(from + " at ")))
              && (store.isEmpty() || store.equals(fields[1]))
              && (trigger.isEmpty() || trigger.equals(fields[2])));
    }

    /** Returns whether the restore ends at a time or revision, instead of at a backup. */
    public boolean hasMoment() {
      return to != null || toRevision != null;
    }

    /** Returns the place, followed by the moment if there is one. */
    public String source() {
      return from
          + (to != null ? " at " + to : "")
          + (toRevision != null ? " at revision " + toRevision : "");
    }
  }

  /**
   * The settings of encryption at rest.
   *
   * @param enabled whether the data are encrypted; null if they are whenever there is a key
   */
  public record Encryption(@Nullable Boolean enabled, String existingSecret, String key) {}

  /** The Service for clients. */
  public record Service(String type, Map<String, String> annotations) {}

  /** The NetworkPolicy of the nodes. */
  public record NetworkPolicy(boolean enabled) {}
}
