package io.raftkv.adapters.backup;

import io.raftkv.trust.CaTrust;
import io.raftkv.trust.PemText;
import io.raftkv.trust.TlsException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.TrustManager;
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

    static UrlConnectionHttpClient.Builder httpClient(String file) {
      UrlConnectionHttpClient.Builder builder = UrlConnectionHttpClient.builder();
      return file.isEmpty() ? builder : builder.tlsTrustManagersProvider(() -> read(file));
    }

    private static TrustManager[] read(String file) {
      try (InputStream pem = new FileInputStream(file)) {
        PemText text = new PemText("the file", file, pem.readAllBytes());
        return new TrustManager[] {
          CaTrust.withDefaults(text.text().isEmpty() ? List.of() : text.certificates())
        };
      } catch (IOException | TlsException | GeneralSecurityException e) {
        throw SdkClientException.create(
            "AWS_CA_BUNDLE must name a file with certificates in PEM: " + e.getMessage());
      }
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
}
