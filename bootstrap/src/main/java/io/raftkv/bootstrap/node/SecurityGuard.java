package io.raftkv.bootstrap.node;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.MarkerFile;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.config.SecuritySettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.problem.IoReason;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.standby.StandbyState;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The check that a missing setting does not open the store. A file in the data folder names the
 * security settings of the last run. A new or restored folder has had no run, so its users show
 * whether the store has access control, and {@link MemberSecurity} asks the other members.
 * Thread-safe.
 */
@Singleton
public final class SecurityGuard {
  private static final Logger LOG = LogManager.getLogger(SecurityGuard.class);

  /** The line of a folder that has neither had {@code auth.enabled}, nor held an open store. */
  private static final String UNDECIDED = "auth-undecided";

  private static final List<String> NEW_FOLDER = List.of(UNDECIDED, MemberSecurity.PENDING);

  private final Configuration configuration;
  private final ClusterState state;
  private final MemberSecurity members;
  private final Path folder;
  private volatile List<String> stored;
  private volatile List<String> storedOfMembers = List.of();
  private final boolean isNew;
  private volatile boolean isMarked; // by this start
  private volatile boolean hadFile; // before that mark

  private volatile boolean isUndecided;
  private volatile boolean isClosed;
  private volatile boolean isLocalOnly;
  private volatile boolean lacksAuth;

  @Inject
  SecurityGuard(
      Configuration configuration,
      DataDirectory found,
      ClusterState state,
      MemberSecurity members) {
    this.members = members;
    this.configuration = configuration;
    this.state = state;
    this.folder = found.path();
    this.stored = found.securityLines();
    this.isNew = found.isNew();
  }

  /** Returns why the node must not start, or null. Call this method first. It changes no file. */
  @Nullable String rejectionReason() {
    isUndecided =
        SecuritySettings.leavesAuthOut(configuration) && (stored.contains(UNDECIDED) || isNew);
    boolean isMember = configuration.value(Settings.RAFT_ENABLED);
    if (isMember) {
      members.resume(isNew && stored.isEmpty() ? NEW_FOLDER : stored);
    }
    List<String> missing = SecuritySettings.missing(configuration, stored);
    if (missing.isEmpty()) {
      return null;
    }
    boolean lacksCertificates =
        stored.contains(Settings.TLS_CLIENTS.name())
            && missing.stream().anyMatch(advice -> advice.startsWith("tls."));
    if (isMember || lacksCertificates) {
      return "this node lacks security settings of its last run; set them again, or switch them off: "
          + String.join(", ", missing);
    }
    // People try the flags one after the other in one folder, so the server still starts.
    lacksAuth =
        stored.contains(Settings.AUTH_ENABLED.name())
            && SecuritySettings.leavesAuthOut(configuration);
    isLocalOnly = true;
    LOG.warn(
        "this server listens only on loopback, because it lacks security settings of an earlier run;"
            + " set them again, or switch them off: {}",
        String.join(", ", missing));
    return null;
  }

  /** Returns the address for clients, or its port on loopback if the server lacks a setting. */
  public HostPort narrow(HostPort address) {
    return isLocalOnly && !address.host().equals("::1")
        ? new HostPort("127.0.0.1", address.port())
        : address;
  }

  /** Returns whether callers need credentials, although {@code auth.enabled} is not set. */
  public boolean requiresCredentials() {
    if (!isClosed && hasUsersToProtect()) {
      isClosed = true;
      LOG.warn(
          "auth.enabled is not set, but this store has had access control, so this node requires credentials;"
              + " set auth.enabled and auth.jwt_secret, or auth.enabled=false");
    }
    return isClosed;
  }

  private boolean hasUsersToProtect() {
    return lacksAuth
        ? hasConfiguredAdmin(state.auth()) && !hasDefaultPassword(state.auth())
        : isUndecided && !isStandby() && hasConfiguredAdmin(state.auth());
  }

  /** Returns whether everybody on this machine could log in as an admin in the last run. */
  private static boolean hasDefaultPassword(AuthState auth) {
    return auth.users().stream()
        .anyMatch(user -> user.loopbackOnly() && user.role() == Role.ADMIN && !user.disabled());
  }

  private boolean isStandby() {
    StandbyState role = state.role().state();
    return role != null && role.isStandby();
  }

  /** The admins of etcd's API have a named role instead, and a switch in the state. */
  private static boolean hasConfiguredAdmin(AuthState auth) {
    return auth.hasAdmin()
        && !auth.isAuthEnabled()
        && auth.users().stream().anyMatch(user -> user.role() == Role.ADMIN);
  }

  /**
   * Stores what the node has learnt. Call this method regularly, once the node has caught up.
   *
   * @param isPrimaryClosed whether the primary of a standby may require credentials
   */
  void tick(BooleanSupplier isPrimaryClosed) {
    members.compare();
    boolean serves = !members.isPending() && members.problem() == null;
    if (isUndecided && serves && isOpen(isPrimaryClosed)) {
      isUndecided = false;
      save();
    } else if (!members.lines().equals(storedOfMembers)) {
      save();
    }
  }

  /**
   * Returns whether the store is in use without an admin. This node then stays open while the
   * others switch access control on.
   */
  private boolean isOpen(BooleanSupplier isPrimaryClosed) {
    boolean isUsed = state.view().revision() > 0 || !state.map().live().isEmpty();
    return isStandby()
        ? hasConfiguredAdmin(state.auth()) && !isPrimaryClosed.getAsBoolean()
        : isUsed && !requiresCredentials();
  }

  /**
   * Marks a new folder before it gets a log. After a crash it would otherwise count as an open one.
   */
  void prepare() throws IOException {
    if (isNew && stored.isEmpty()) {
      hadFile = Files.exists(folder.resolve(DataDirectory.SECURITY));
      write(NEW_FOLDER);
      isMarked = true;
    }
  }

  /** Undoes {@link #prepare} after a refused start, if the folder is still new. */
  void refused() throws IOException {
    if (!isMarked || !DataDirectory.read(folder).isNew()) {
      return;
    }
    if (hadFile) {
      write(List.of());
    } else {
      Files.delete(folder.resolve(DataDirectory.SECURITY));
    }
  }

  /** Stores the settings of this run. Call this method once the start can no longer be refused. */
  synchronized void save() {
    Set<String> names = new LinkedHashSet<>(SecuritySettings.inForce(configuration));
    if (isLocalOnly) {
      names.addAll(stored); // so that the next start misses them too
    }
    if (isUndecided) {
      names.add(UNDECIDED);
    }
    storedOfMembers = members.lines();
    names.addAll(storedOfMembers);
    List<String> lines = List.copyOf(names);
    if (lines.equals(stored)) {
      return;
    }
    try {
      write(lines);
    } catch (IOException e) { // a node with a full disk must still start
      LOG.warn("the next start cannot notice missing security settings: {}", IoReason.of(e));
    }
  }

  private void write(List<String> lines) throws IOException {
    MarkerFile.write(folder, DataDirectory.SECURITY, "", String.join("\n", lines));
    stored = lines;
  }
}
