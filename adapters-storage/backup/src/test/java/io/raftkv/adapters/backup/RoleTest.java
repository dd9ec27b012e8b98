package io.raftkv.adapters.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests access to S3 by the role of an EKS pod. The SDK exchanges the pod's token for credentials.
 */
final class RoleTest {
  private static final String CREDENTIALS =
      """
      <AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
        <AssumeRoleWithWebIdentityResult><Credentials>
          <AccessKeyId>KEYOFTHEROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
          <SessionToken>t</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
        </Credentials></AssumeRoleWithWebIdentityResult>
      </AssumeRoleWithWebIdentityResponse>
      """;
  private static final String EMPTY_BUCKET =
      """
      <ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
        <Name>backups</Name><KeyCount>0</KeyCount><IsTruncated>false</IsTruncated>
      </ListBucketResult>
      """;

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private Map<String, String> settings = Map.of();

  @TempDir Path folder;

  @AfterEach
  void clearSettings() {
    settings.keySet().forEach(System::clearProperty);
  }

  /** Responds as two services: a POST asks for the role's credentials, a GET lists the bucket. */
  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      boolean role = exchange.getRequestMethod().equals("POST");
      requests.add(
          role
              ? new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)
              : exchange.getRequestHeaders().getFirst("Authorization"));
      byte[] body = (role ? CREDENTIALS : EMPTY_BUCKET).getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().add("Content-Type", "text/xml");
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Test
  void readsTheBucketByTheRoleOfThePod() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    settings =
        Map.of(
            "aws.roleArn",
            "arn:aws:iam::123456789012:role/backups",
            "aws.webIdentityTokenFile",
            Files.writeString(folder.resolve("token"), "token-of-the-pod").toString(),
            "aws.region",
            "eu-central-1",
            "aws.endpointUrlSts",
            url);
    settings.forEach(System::setProperty);
    try {
      S3Access access = S3Access.of(url, "", Optional.empty());
      assertEquals(List.of(), BackupLocation.parse("s3://backups/prod").open(access).list());
    } finally {
      server.stop(0);
    }
    assertEquals(2, requests.size(), requests::toString);
    assertTrue(
        requests.getFirst().contains("WebIdentityToken=token-of-the-pod"), requests::toString);
    assertTrue(requests.getLast().contains("Credential=KEYOFTHEROLE/"), requests::toString);
  }
}
