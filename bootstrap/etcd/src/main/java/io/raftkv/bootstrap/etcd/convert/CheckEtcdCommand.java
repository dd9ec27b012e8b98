package io.raftkv.bootstrap.etcd.convert;

import io.raftkv.adapters.grpc.etcd.EtcdEndpoint;
import io.raftkv.adapters.grpc.etcd.RunningEtcd;
import io.raftkv.bootstrap.etcd.flags.EtcdCommandLine;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.trust.CaTrust;
import io.raftkv.trust.PemText;
import io.raftkv.trust.TlsContexts;
import io.raftkv.trust.TlsException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command that asks a running etcd whether it can be swapped for RaftKV. */
@Command(
    name = "check-etcd",
    header = "Says whether a running etcd can be swapped for bin/etcd, and what that needs.",
    description = {
      "Changes nothing in etcd. It fetches a snapshot into a temporary file, and converts it in memory. The options default to etcdctl's variables, such as ETCDCTL_USER.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 the swap will work; 1 it will not, or etcd could not be asked; 2 usage.",
      "",
      "Examples:",
      "  raftkv check-etcd --endpoints http://127.0.0.1:2379",
      "  raftkv check-etcd --endpoints https://127.0.0.1:2379 --cacert ca.crt -- --config-file FILE"
    })
public final class CheckEtcdCommand implements Callable<Integer> {

  private static final int PORT = 2379;
  private static final int V2_BYTES_MAX = 4 << 10;

  private final ToolContext tools;

  @Option(
      names = "--endpoints",
      paramLabel = "URL",
      defaultValue = "${env:ETCDCTL_ENDPOINTS:-127.0.0.1:2379}",
      description = "the client URL of a voter; of a list, the first. Default: 127.0.0.1:2379")
  private String endpoints = "";

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      defaultValue = "${env:ETCDCTL_CACERT}",
      description = "the authorities to trust")
  private @Nullable Path caCert;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      defaultValue = "${env:ETCDCTL_CERT}",
      description = "the client's certificate")
  private @Nullable Path cert;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      defaultValue = "${env:ETCDCTL_KEY}",
      description = "the private key of --cert")
  private @Nullable Path key;

  @Option(
      names = "--user",
      paramLabel = "NAME[:PASSWORD]",
      description = "a user with the role root")
  private @Nullable String user = System.getenv("ETCDCTL_USER");

  @Option(
      names = "--password",
      paramLabel = "PASSWORD",
      description = "the user's password. ETCDCTL_PASSWORD keeps it from the list of processes")
  private String password = System.getenv().getOrDefault("ETCDCTL_PASSWORD", "");

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      description = "the folder for the snapshot. Default: that of the system")
  private Path tempDir = Path.of(System.getProperty("java.io.tmpdir"));

  @Parameters(
      paramLabel = "FLAG",
      description = "after --, the flags of a member, to check them too")
  private List<String> flags = new ArrayList<>();

  public CheckEtcdCommand(ToolContext tools) {
    this.tools = tools;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    URI address = address();
    if ((cert == null) != (key == null)) {
      throw new ToolException(ToolException.USAGE, "--cert and --key need each other");
    }
    if (!flags.isEmpty() && !flags.getFirst().startsWith("-")) {
      throw new ToolException(
          ToolException.USAGE,
          "after --, give only the flags of a member, not " + flags.getFirst());
    }
    SwapForecast forecast = new SwapForecast();
    try {
      PemText cas = pem("--cacert", caCert);
      PemText chain = pem("--cert", cert);
      PemText secret = pem("--key", key);
      try (RunningEtcd etcd =
          new RunningEtcd(
              address,
              chain == null || secret == null ? null : chain.keyManager(secret),
              cas == null ? null : CaTrust.of(cas.certificates()))) {
        ask(etcd, forecast);
      }
      boolean isLocal = InetAddress.getByName(address.getHost()).isLoopbackAddress();
      forecast.addPeerPorts(peer -> PeerPort.at(peer, isLocal));
      askV2Api(address, TlsContexts.ofClient(cas, chain, secret), forecast);
    } catch (TlsException e) {
      throw new ToolException(ToolException.USAGE, String.valueOf(e.getMessage()));
    }
    if (!flags.isEmpty()) {
      forecast.addFlags(EtcdCommandLine.read(flags, System.getenv(), EtcdEndpoint.VERSION));
    }
    tools.print(forecast.lines());
    return forecast.works() ? 0 : ToolException.FAILED;
  }

  private URI address() {
    String first = endpoints.split(",", -1)[0];
    String url =
        first.contains("://")
            ? first
            : (caCert == null && cert == null ? "http://" : "https://") + first;
    try {
      URI given = new URI(url);
      if (given.getHost() != null && given.getScheme().matches("https?")) {
        int port = given.getPort() < 0 ? PORT : given.getPort();
        return new URI(given.getScheme(), null, given.getHost(), port, null, null, null);
      }
    } catch (URISyntaxException _) {
      // The message below shows a valid one.
    }
    throw new ToolException(
        ToolException.USAGE, "--endpoints must be like https://host:2379, not " + first);
  }

  private static @Nullable PemText pem(String option, @Nullable Path file) throws IOException {
    return file == null ? null : new PemText(option, file.toString(), Files.readAllBytes(file));
  }

  private void ask(RunningEtcd etcd, SwapForecast forecast) throws IOException {
    Path snapshot = Files.createTempFile(tempDir, "etcd-snapshot-", ".db"); // only for its owner
    snapshot.toFile().deleteOnExit();
    try (OutputStream out = Files.newOutputStream(snapshot)) {
      try {
        if (user != null) {
          String[] parts = user.split(":", 2);
          etcd.logIn(parts[0], parts.length == 2 ? parts[1] : password);
        }
        forecast.addCluster(etcd.status(), etcd.members());
        etcd.saveSnapshot(out);
      } catch (IOException e) {
        throw ToolException.failed(
            e.getMessage() + "; the check needs what etcdctl snapshot save needs");
      }
      forecast.addSnapshot(snapshot);
    } finally {
      Files.deleteIfExists(snapshot);
    }
  }

  /** An etcd that serves the v2 API, but refuses to list its keys, has at least users there. */
  private static void askV2Api(URI address, SSLContext tls, SwapForecast forecast)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(address.resolve("/v2/keys/"))
            .timeout(Duration.ofSeconds(10))
            .build();
    try (HttpClient http =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build()) {
      HttpResponse<InputStream> response =
          http.send(request, HttpResponse.BodyHandlers.ofInputStream());
      try (InputStream body = response.body()) {
        String list = new String(body.readNBytes(V2_BYTES_MAX), StandardCharsets.UTF_8);
        boolean isRefused = response.statusCode() == HttpURLConnection.HTTP_UNAUTHORIZED;
        if (isRefused || list.contains("\"node\"")) {
          forecast.addV2Api(isRefused || list.contains("\"nodes\""));
        }
      }
    } catch (IOException _) {
      // --listen-client-http-urls has moved HTTP away; the swap itself warns then
    }
  }
}
