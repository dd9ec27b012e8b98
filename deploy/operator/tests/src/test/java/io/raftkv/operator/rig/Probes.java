package io.raftkv.operator.rig;

import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Locale;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** The probes that the rig's kubelet sends to pods over the network. */
final class Probes {
  private static final SSLSocketFactory TLS = trustEverybody();

  private Probes() {}

  /** Returns the number of a pod's port, which may be given by its name. */
  static int port(Pod pod, IntOrString port) throws IOException {
    if (port.getIntVal() != null) {
      return port.getIntVal();
    }
    return pod.getSpec().getContainers().stream()
        .flatMap(container -> container.getPorts().stream())
        .filter(named -> port.getStrVal().equals(named.getName()))
        .findFirst()
        .orElseThrow(() -> new IOException("the pod has no port " + port.getStrVal()))
        .getContainerPort();
  }

  /** Returns whether the pod answers the request with success. */
  static boolean get(Pod pod, HTTPGetAction action, Duration timeout) throws IOException {
    String scheme = action.getScheme().toLowerCase(Locale.ROOT);
    String server = pod.getStatus().getPodIP() + ":" + port(pod, action.getPort());
    URI uri = URI.create(scheme + "://" + server + action.getPath());
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(TLS);
      secure.setHostnameVerifier((_, _) -> true);
    }
    connection.setConnectTimeout((int) timeout.toMillis());
    connection.setReadTimeout((int) timeout.toMillis());
    boolean success = connection.getResponseCode() < HttpURLConnection.HTTP_BAD_REQUEST;
    // Reading the body keeps the connection, which saves a handshake for each probe.
    try (var body = success ? connection.getInputStream() : connection.getErrorStream()) {
      if (body != null) {
        body.readAllBytes();
      }
    }
    return success;
  }

  /** Opens a connection to the pod and closes it. Throws if nobody listens. */
  static void connect(Pod pod, IntOrString port, Duration timeout) throws IOException {
    try (Socket socket = new Socket()) {
      InetAddress address = InetAddress.ofLiteral(pod.getStatus().getPodIP());
      socket.connect(new InetSocketAddress(address, port(pod, port)), (int) timeout.toMillis());
    }
  }

  private static SSLSocketFactory trustEverybody() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new TrustAllManager()}, null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A trust manager that accepts any certificate, as the kubelet's probes do. */
  private static final class TrustAllManager implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
