package io.raftkv.operator;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.extended.leaderelection.LeaderCallbacks;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.OperatorException;
import io.javaoperatorsdk.operator.api.config.ControllerConfigurationOverrider;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfiguration;
import io.javaoperatorsdk.operator.api.config.LeaderElectionConfigurationBuilder;
import io.javaoperatorsdk.operator.processing.retry.GenericRetry;
import io.raftkv.operator.control.ClusterReconciler;
import io.raftkv.operator.control.StoreClients;
import io.raftkv.operator.control.UserReconciler;
import io.raftkv.operator.shape.ObjectNames;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.logging.log4j.LogManager;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The entry point of {@code raftkv-operator}, the Kubernetes operator for RaftKV clusters. */
@Command(
    name = "raftkv-operator",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    versionProvider = OperatorMain.Version.class,
    header = "Runs RaftKV clusters under Kubernetes.",
    description = {
      "Makes pods, volumes, Services and Secrets for the resources RaftKVCluster and RaftKVUser. The operator must be able to reach the addresses of pods.",
      ""
    },
    footer = {"", "Exit codes: 1 cannot start, or has lost the Lease; 2 usage."})
public final class OperatorMain implements Callable<Integer> {
  private static final String LEASE = "raftkv-operator";

  @CommandLine.Spec private CommandLine.Model.@Nullable CommandSpec command;

  @Option(
      names = "--namespace",
      paramLabel = "NAME",
      split = ",",
      description = "a namespace to watch; may be repeated. Default: all")
  private List<String> namespaces = new ArrayList<>();

  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description =
          "the access to Kubernetes. Default: KUBECONFIG, ~/.kube/config, or the pod's service account")
  private @Nullable Path kubeconfig;

  @Option(
      names = "--health-addr",
      paramLabel = "HOST:PORT",
      description = "the address for /health and /ready. Default: ${DEFAULT-VALUE}")
  private String healthAddress = ":8081";

  @Option(
      names = "--lease-namespace",
      paramLabel = "NAME",
      description =
          "the namespace of the Lease by which one of several operators leads. Default: the pod's own, or that of the kubeconfig")
  private @Nullable String leaseNamespace;

  @Option(
      names = "--identity",
      paramLabel = "NAME",
      defaultValue = "${env:HOSTNAME}",
      description =
          "this operator's name in the Lease; no two may share it. Default: HOSTNAME, or a random name")
  private @Nullable String identity;

  @Option(
      names = "--no-leader-election",
      description = "work without the Lease; then run only one operator")
  private boolean alone;

  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      description = "json or text. Default: json")
  private Logs.Format format = Logs.Format.JSON;

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      description = "debug, info, warn or error. Default: info")
  private Logs.Threshold threshold = Logs.Threshold.INFO;

  private volatile boolean stopping;

  static final class Version implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {
        "raftkv-operator " + OperatorMain.class.getPackage().getImplementationVersion()
      };
    }
  }

  private OperatorMain() {}

  /** Runs the operator until the process is stopped. */
  public static void main(String[] arguments) {
    System.exit(commandLine().execute(arguments));
  }

  static CommandLine commandLine() {
    return new CommandLine(new OperatorMain())
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setParameterExceptionHandler(
            (error, _) -> {
              error
                  .getCommandLine()
                  .getErr()
                  .println("raftkv-operator: " + error.getMessage() + "; see --help");
              return CommandLine.ExitCode.USAGE;
            });
  }

  @Override
  public Integer call() throws InterruptedException {
    CommandLine line = Objects.requireNonNull(command).commandLine();
    InetSocketAddress address = address(line);
    if (kubeconfig != null && !Files.isRegularFile(kubeconfig)) {
      throw new CommandLine.ParameterException(
          line, "--kubeconfig names " + kubeconfig + ", which is no file");
    }
    Logs.apply(threshold, format);
    String unavailableReason;
    try {
      unavailableReason = start(address);
    } catch (IOException error) {
      unavailableReason =
          "--health-addr " + healthAddress + " cannot be used: " + error.getMessage();
    } catch (KubernetesClientException | OperatorException | IllegalArgumentException error) {
      unavailableReason =
          error.getMessage()
              + (error.getCause() == null ? "" : ": " + error.getCause().getMessage());
    }
    if (unavailableReason != null) {
      line.getErr().println("raftkv-operator: cannot start: " + unavailableReason);
      return 1;
    }
    new CountDownLatch(1).await();
    return 0;
  }

  private InetSocketAddress address(CommandLine line) {
    Matcher parts = Pattern.compile("(.*):([0-9]{1,5})").matcher(healthAddress);
    if (!parts.matches() || Integer.parseInt(parts.group(2)) > 65_535) {
      throw new CommandLine.ParameterException(
          line, "--health-addr must be host:port or :port, not " + healthAddress);
    }
    int port = Integer.parseInt(parts.group(2));
    return parts.group(1).isEmpty()
        ? new InetSocketAddress(port)
        : new InetSocketAddress(parts.group(1), port);
  }

  /** Starts the controllers. Returns why they cannot work, or null. */
  private @Nullable String start(InetSocketAddress address) throws IOException {
    Config config =
        kubeconfig == null
            ? Config.autoConfigure(null)
            : Config.fromKubeconfig(kubeconfig.toFile());
    // A request that is repeated much later would act on an old observation. The reconcilers repeat
    // their work themselves.
    config.setRequestRetryBackoffLimit(2);
    KubernetesClient client = new KubernetesClientBuilder().withConfig(config).build();
    Access access = Access.check(client, namespaces);
    if (access.unavailableReason() != null) {
      return access.unavailableReason();
    }
    for (String namespace : access.refused()) {
      LogManager.getLogger(OperatorMain.class)
          .warn(
              "Kubernetes refuses the operator in the namespace {}, which may be deleted; it is served once the operator has its rights there",
              namespace);
    }
    Operator operator =
        new Operator(
            settings -> {
              settings
                  .withKubernetesClient(client)
                  .checkingCRDAndValidateLocalModel(false)
                  .withConcurrentReconciliationThreads(16)
                  // A watch that fails is tried again, while the other namespaces are served.
                  .withStopOnInformerErrorDuringStartup(false)
                  .withCacheSyncTimeout(Duration.ofSeconds(access.refused().isEmpty() ? 30 : 1));
              if (!alone) {
                settings.withLeaderElectionConfiguration(election(config));
              }
            });
    StoreClients clients = new StoreClients();
    operator.register(new ClusterReconciler(clients), this::configure);
    operator.register(new UserReconciler(clients), this::configure);
    var _ = Probes.serve(address, () -> operator.getRuntimeInfo().isStarted());
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  stopping = true;
                  operator.stop();
                }));
    operator.start();
    LogManager.getLogger(OperatorMain.class)
        .info(
            "watching {} at {}",
            namespaces.isEmpty() ? "all namespaces" : String.join(", ", namespaces),
            client.getMasterUrl());
    return null;
  }

  private LeaderElectionConfiguration election(Config config) {
    return LeaderElectionConfigurationBuilder.aLeaderElectionConfiguration(LEASE)
        .withLeaseNamespace(
            leaseNamespace != null
                ? leaseNamespace
                : Objects.requireNonNullElse(config.getNamespace(), "default"))
        .withIdentity(identity != null ? identity : UUID.randomUUID().toString())
        .withLeaderCallbacks(
            new LeaderCallbacks(
                () -> {},
                this::lostLease,
                leader ->
                    LogManager.getLogger(OperatorMain.class).info("{} holds the Lease", leader)))
        .build();
  }

  /**
   * Ends the process at once. Another operator may lead now, and the SDK would let this one work
   * on.
   */
  private void lostLease() {
    if (!stopping) {
      LogManager.getLogger(OperatorMain.class)
          .error(
              "the Lease could not be renewed, so the operator ends; Kubernetes starts it again");
      Runtime.getRuntime().halt(1);
    }
  }

  private <T extends HasMetadata> void configure(ControllerConfigurationOverrider<T> controller) {
    controller
        .withFinalizer("raftkv.io/user")
        .withFieldManager(ObjectNames.OPERATOR + "-finalizer")
        .withRetry(
            new GenericRetry()
                .setInitialInterval(Duration.ofSeconds(1))
                .setMaxInterval(30_000)
                .withoutMaxAttempts());
    if (!namespaces.isEmpty()) {
      controller.settingNamespaces(Set.copyOf(namespaces));
    }
  }
}
