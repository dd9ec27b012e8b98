package io.raftkv.adapters.backup;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * The authorities in the file of {@code AWS_CA_BUNDLE}, which the SDK for Java ignores. They are
 * trusted in addition to those of the JVM.
 */
public final class AwsCaBundle {
  static final String FILE = System.getenv().getOrDefault("AWS_CA_BUNDLE", "").strip();

  private AwsCaBundle() {}

  /** The source of the SDK's HTTP clients. It is public only because the SDK creates it by name. */
  @SuppressWarnings("exports") // only the SDK uses this class, and it knows its own types
  public static final class HttpService implements SdkHttpService {
    public HttpService() {}

    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
      return httpClient(FILE);
    }
  }

  /**
   * Applies the bundle to the clients of STS, which the SDK creates by itself for a role. That
   * affects the whole process.
   */
  public static void applyToRoles() {
    if (!FILE.isEmpty()) {
      System.setProperty("software.amazon.awssdk.http.service.impl", HttpService.class.getName());
    }
  }

  static UrlConnectionHttpClient.Builder httpClient(String file) {
    UrlConnectionHttpClient.Builder builder = UrlConnectionHttpClient.builder();
    return file.isEmpty() ? builder : builder.tlsTrustManagersProvider(() -> read(file));
  }

  private static TrustManager[] read(String file) {
    try (InputStream pem = new FileInputStream(file)) {
      List<Certificate> certificates =
          new ArrayList<>(CertificateFactory.getInstance("X.509").generateCertificates(pem));
      for (TrustManager usual : trustManagers(null)) {
        certificates.addAll(List.of(((X509TrustManager) usual).getAcceptedIssuers()));
      }
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate certificate : certificates) {
        store.setCertificateEntry("authority-" + store.size(), certificate);
      }
      return trustManagers(store);
    } catch (IOException | GeneralSecurityException e) {
      throw SdkClientException.create(
          "AWS_CA_BUNDLE must name a file with certificates in PEM: " + e.getMessage());
    }
  }

  private static TrustManager[] trustManagers(@Nullable KeyStore store)
      throws GeneralSecurityException {
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    return trust.getTrustManagers();
  }
}
