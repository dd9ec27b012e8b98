package io.raftkv.operator.rig;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A real API server with RBAC and a real controller manager. A standalone RaftKV keeps their state.
 * All three run in a network namespace or at a loopback address of their own, so their ports are
 * free.
 */
public final class ControlPlane implements AutoCloseable {
  static final int PORT = 6443;
  private static final String API_SERVER = "kube-apiserver";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** The addresses of the programs, and the function that makes a command run there. */
  private record Site(
      String apiServer, String store, String serviceRange, UnaryOperator<List<String>> inside) {}

  private final Site site;
  private final List<String> apiServerFlags;
  private final Path folder;
  private final Path logs;
  private final String token = UUID.randomUUID().toString();
  private final Map<String, Process> processes = new ConcurrentHashMap<>();

  ControlPlane(Network network, Path folder, Path logs) {
    this(
        new Site(
            network.controlPlane().address(),
            "127.0.0.1",
            network.serviceRange(),
            network.controlPlane()::inside),
        List.of(),
        folder,
        logs);
  }

  private ControlPlane(Site site, List<String> apiServerFlags, Path folder, Path logs) {
    this.site = site;
    this.apiServerFlags = apiServerFlags;
    this.folder = folder;
    this.logs = logs;
  }

  /**
   * Prepares a control plane for a test without pods, which needs no root. Skips the test if a
   * program is missing.
   */
  public static ControlPlane onLoopback(String test, String... apiServerFlags) throws IOException {
    Programs.require(List.of(API_SERVER, "kube-controller-manager", "kubectl", "etcdctl"));
    Path folder = Path.of("target/rig", test).toAbsolutePath();
    Folders.delete(folder);
    long pid = ProcessHandle.current().pid();
    String address = "127.64." + pid / 256 % 256 + "." + pid % 256;
    return new ControlPlane(
        new Site(address, address, "10.96.0.0/16", command -> command),
        List.of(apiServerFlags),
        folder.resolve("control-plane"),
        Files.createDirectories(folder.resolve("logs")));
  }

  /**
   * Runs a script with kubectl, kvcli and etcdctl against a control plane on loopback, and returns
   * its output.
   */
  public String shell(String script) throws IOException {
    ProcessBuilder bash = Programs.builder(List.of("bash", "-euo", "pipefail", "-c", script));
    Map<String, String> variables = bash.environment();
    variables.put("PATH", Images.SERVER.resolve("bin") + ":" + variables.get("PATH"));
    variables.put("JAVA_HOME", Images.JAVA.toString());
    variables.put("HOME", folder.toString());
    variables.put("XDG_STATE_HOME", folder.toString());
    variables.put("KUBECONFIG", kubeconfig().toString());
    variables.put("RAFTKV_SERVER", site.store() + ":18080");
    variables.put("ETCDCTL_ENDPOINTS", site.store() + ":12379");
    return Programs.run(bash, "");
  }

  /** Starts the three programs, and returns once the API server is ready. */
  public void start() throws IOException {
    writeCredentials();
    start(
        "store",
        List.of(
            Images.SERVER.resolve("bin/kvstore").toString(),
            "--storage.data-dir=" + folder.resolve("store"),
            "--server.http-addr=" + site.store() + ":18080",
            "--server.grpc-addr=" + site.store() + ":19090",
            "--etcd.addr=" + site.store() + ":12379"));
    startApiServer();
    start(
        "kube-controller-manager",
        List.of(
            "kube-controller-manager",
            "--kubeconfig=" + kubeconfig(),
            "--root-ca-file=" + certificate(),
            "--leader-elect=false",
            "--secure-port=0",
            "--controllers=statefulset,deployment,replicaset,job,cronjob,garbagecollector,"
                + "namespace,serviceaccount,pvc-protection,root-ca-cert-publisher"));
  }

  private void writeCredentials() throws IOException {
    Files.createDirectories(folder);
    Folders.permit(folder, 0, 0700);
    Files.writeString(folder.resolve("tokens.csv"), token + ",admin,admin,system:masters\n");
    try {
      byte[] key = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded();
      Files.writeString(
          folder.resolve("accounts.key"),
          "-----BEGIN PRIVATE KEY-----\n"
              + Base64.getMimeEncoder().encodeToString(key)
              + "\n-----END PRIVATE KEY-----\n");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
    Files.writeString(
        kubeconfig(),
        """
        apiVersion: v1
        kind: Config
        clusters: [{name: rig, cluster: {server: "%s", certificate-authority: "%s"}}]
        users: [{name: admin, user: {token: "%s"}}]
        contexts: [{name: rig, context: {cluster: rig, user: admin}}]
        current-context: rig
        """
            .formatted(url(), certificate(), token));
  }

  /** Starts the API server, and returns once it is ready. */
  void startApiServer() throws IOException {
    String address = site.apiServer();
    Stream<String> command =
        Stream.of(
            API_SERVER,
            "--etcd-servers=http://" + site.store() + ":12379",
            "--bind-address=" + address,
            "--advertise-address=" + address,
            "--secure-port=" + PORT,
            "--cert-dir=" + folder,
            "--token-auth-file=" + folder.resolve("tokens.csv"),
            "--authorization-mode=RBAC",
            // These plugins are off by default, but common in hardened clusters.
            "--enable-admission-plugins=OwnerReferencesPermissionEnforcement,"
                + "DenyServiceExternalIPs,LimitPodHardAntiAffinityTopology,NodeRestriction",
            "--service-account-issuer=https://kubernetes.default.svc",
            "--service-account-key-file=" + folder.resolve("accounts.key"),
            "--service-account-signing-key-file=" + folder.resolve("accounts.key"),
            "--service-cluster-ip-range=" + site.serviceRange(),
            "--endpoint-reconciler-type=none",
            "--enable-priority-and-fairness=false");
    start(API_SERVER, Stream.concat(command, apiServerFlags.stream()).toList());
    // The API server creates its key after its certificate.
    Await.until(TIMEOUT, "a certificate", () -> Files.exists(folder.resolve("apiserver.key")));
    try (KubernetesClient client = connect()) {
      Await.until(TIMEOUT, "a ready API server", () -> "ok".equals(client.raw("/readyz")));
    }
  }

  void killApiServer() {
    Process process = processes.remove(API_SERVER);
    if (process != null) {
      Programs.kill(process);
    }
  }

  private void start(String name, List<String> command) throws IOException {
    ProcessBuilder builder = Programs.builder(site.inside().apply(command));
    builder.environment().put("JAVA_HOME", Images.JAVA.toString());
    builder.environment().put("KVSTORE_OPTS", Images.SMALL_JVM);
    // Go then collects its garbage less often, which leaves processor time to the pods.
    builder.environment().put("GOGC", "400");
    builder.redirectOutput(Redirect.appendTo(logs.resolve(name + ".log").toFile()));
    processes.put(name, builder.start());
  }

  /** Returns a new client with all rights. The client does not repeat failed requests. */
  public KubernetesClient connect() {
    Config config =
        new ConfigBuilder(Config.empty())
            .withMasterUrl(url())
            .withCaCertFile(certificate().toString())
            .withOauthToken(token)
            .withRequestRetryBackoffLimit(0)
            .withWatchReconnectInterval(50)
            .build();
    return new KubernetesClientBuilder().withConfig(config).build();
  }

  Path kubeconfig() {
    return folder.resolve("kubeconfig");
  }

  private Path certificate() {
    return folder.resolve("apiserver.crt");
  }

  private String url() {
    return "https://" + site.apiServer() + ":" + PORT;
  }

  @Override
  public void close() {
    processes.values().forEach(Programs::kill);
  }
}
