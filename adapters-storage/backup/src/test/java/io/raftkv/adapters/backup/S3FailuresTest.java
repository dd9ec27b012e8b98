package io.raftkv.adapters.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/** Tests the failures and the differences of object stores, with a server on loopback. */
final class S3FailuresTest {
  private static final byte[] OBJECT = "0123456789abcdef".getBytes(StandardCharsets.UTF_8);

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final S3Access access =
      S3Access.of(
          "http://127.0.0.1:" + server.getAddress().getPort(),
          "us-east-1",
          S3Key.of("id", "secret", ""));
  private final AtomicInteger requests = new AtomicInteger();

  S3FailuresTest() throws IOException {
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void refuse(HttpExchange exchange, int status, String code) throws IOException {
    try (exchange) {
      byte[] xml = ("<Error><Code>" + code + "</Code></Error>").getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(status, xml.length);
      exchange.getResponseBody().write(xml);
    }
  }

  private byte[] download() throws IOException {
    GetObjectRequest request = GetObjectRequest.builder().bucket("backups").key("a").build();
    try (S3Client s3 = access.client(new Retries(Duration.ZERO));
        InputStream in =
            new ResumingDownload(s3, request, new Retries(Duration.ZERO), IOException::new)) {
      return in.readAllBytes();
    }
  }

  /** Promises the rest of the object, and ends the connection after so many bytes. */
  private static void sendCut(HttpExchange exchange, int bytes) throws IOException {
    String range = exchange.getRequestHeaders().getFirst("Range");
    int from = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
    if (range != null && "tag".equals(exchange.getRequestHeaders().getFirst("If-Match"))) {
      exchange.getResponseHeaders().add("Content-Range", "bytes " + from + "-15/16");
    }
    exchange.getResponseHeaders().add("ETag", "tag");
    exchange.sendResponseHeaders(range == null ? 200 : 206, OBJECT.length - from);
    exchange.getResponseBody().write(OBJECT, from, bytes);
    exchange.getResponseBody().flush();
    throw new IOException("the server closes the connection");
  }

  @Test
  void aDownloadSurvivesAnyNumberOfFailuresWhileItAdvances() throws IOException {
    server.createContext(
        "/",
        exchange -> {
          if (requests.incrementAndGet() % 5 == 1) {
            refuse(exchange, 408, "Timeout");
          } else {
            sendCut(exchange, 1);
          }
        });
    assertArrayEquals(OBJECT, download());
  }

  @Test
  void aDownloadThatDoesNotAdvanceFails() {
    server.createContext(
        "/", exchange -> sendCut(exchange, requests.getAndIncrement() == 0 ? 3 : 0));
    String message = String.valueOf(assertThrows(IOException.class, this::download).getMessage());
    assertTrue(message.contains("fails at byte 3"), message);
  }

  @Test
  void aMissingObjectCountsAsRemovedButAMissingBucketDoesNot() throws IOException {
    server.createContext("/backups/a", exchange -> refuse(exchange, 404, "NoSuchKey"));
    server.createContext("/backups/b", exchange -> refuse(exchange, 404, "NoSuchBucket"));
    BackupStore store = BackupLocation.parse("s3://backups").open(access);
    store.remove("a");
    assertEquals(
        "s3://backups: NoSuchBucket (404)",
        assertThrows(IOException.class, () -> store.remove("b")).getMessage());
  }

  /** Returns the URL of a request, which fails before it is sent. */
  private static String url(String bucket, boolean isVirtualHosted) {
    ExecutionInterceptor stop =
        new ExecutionInterceptor() {
          @Override
          public void beforeTransmission(
              Context.BeforeTransmission context, ExecutionAttributes attributes) {
            throw new IllegalStateException(context.httpRequest().getUri().toString());
          }
        };
    S3Access named = S3Access.of("http://localhost:1", "us-east-1", S3Key.of("id", "secret", ""));
    try (S3Client s3 =
        named
            .virtualHosted(isVirtualHosted)
            .builder()
            .overrideConfiguration(all -> all.addExecutionInterceptor(stop))
            .build()) {
      return String.valueOf(
          assertThrows(
                  IllegalStateException.class,
                  () -> s3.headObject(head -> head.bucket(bucket).key("a")))
              .getMessage());
    }
  }

  @Test
  void theBucketIsInThePathUnlessItIsVirtualHosted() {
    assertEquals("http://localhost:1/backups/a", url("backups", false));
    assertEquals("http://localhost:1/tenant%3Amy_bucket/a", url("tenant:my_bucket", false));
    assertEquals("http://backups.localhost:1/a", url("backups", true));
  }

  @Test
  void anEndpointOfTheEnvironmentHasTheBucketInThePath() throws IOException {
    server.createContext(
        "/backups/a",
        exchange -> {
          requests.incrementAndGet();
          refuse(exchange, 404, "NoSuchKey");
        });
    System.setProperty("aws.endpointUrl", "http://localhost:" + server.getAddress().getPort());
    try {
      BackupLocation.parse("s3://backups").open(S3Access.of("", "", access.key())).remove("a");
    } finally {
      System.clearProperty("aws.endpointUrl");
    }
    assertEquals(1, requests.get());
  }

  @Test
  void theCaBundleIsTrusted(@TempDir Path folder) throws IOException {
    TestCa ca = TestCa.named("storage");
    String bundle = Files.writeString(folder.resolve("ca"), ca.text()).toString();
    HttpsServer secure =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    secure.setHttpsConfigurator(
        new HttpsConfigurator(ca.context(ca.issue(CertificateSpec.server()))));
    secure.createContext("/", exchange -> refuse(exchange, 404, "NoSuchKey"));
    secure.start();
    URI url = URI.create("https://127.0.0.1:" + secure.getAddress().getPort());
    try (S3Client s3 =
        access
            .builder()
            .endpointOverride(url)
            .httpClientBuilder(AwsCaBundle.HttpService.httpClient(bundle))
            .build()) {
      BackupStore distrusting =
          BackupLocation.parse("s3://backups")
              .open(S3Access.of(url.toString(), "us-east-1", access.key()));
      String refusal = assertThrows(IOException.class, () -> distrusting.remove("a")).toString();
      assertTrue(refusal.contains("set AWS_CA_BUNDLE"), refusal);
      assertThrows(
          NoSuchKeyException.class,
          () -> s3.deleteObject(delete -> delete.bucket("backups").key("a")));
    } finally {
      secure.stop(0);
    }
  }
}
