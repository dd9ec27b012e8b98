package io.raftkv.adapters.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Tests the headers of uploads with a server on loopback that refuses an upload without a checksum,
 * as a bucket with Object Lock does.
 */
final class UploadHeadersTest {
  private static final int PART_BYTES = 8 << 20;
  private static final Map<String, String> CREDENTIALS =
      Map.of("aws.accessKeyId", "id", "aws.secretAccessKey", "secret");

  private final List<String> checksums = new CopyOnWriteArrayList<>();
  private final List<String> authorizations = new CopyOnWriteArrayList<>();
  private final List<String> tokens = new CopyOnWriteArrayList<>();
  private Optional<S3Key> key = Optional.empty();
  private HttpServer server;
  private final AtomicBoolean stalls = new AtomicBoolean();

  @BeforeEach
  void serve() throws IOException {
    CREDENTIALS.forEach(System::setProperty);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
    CREDENTIALS.keySet().forEach(System::clearProperty);
    System.clearProperty("aws.region");
  }

  private void answer(HttpExchange exchange) throws IOException {
    if (stalls.getAndSet(false)) {
      return; // the connection stays open, and nobody reads it
    }
    try (exchange) {
      authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
      tokens.add(String.valueOf(exchange.getRequestHeaders().getFirst("X-Amz-Security-Token")));
      exchange.getRequestBody().readAllBytes();
      int status = 200;
      String body = "<UploadId>u</UploadId><ETag>tag</ETag>";
      if (exchange.getRequestMethod().equals("PUT")) {
        String checksum = exchange.getRequestHeaders().getFirst("Content-MD5");
        checksums.add(String.valueOf(checksum));
        status = checksum == null ? 400 : 200;
        exchange.getResponseHeaders().add("ETag", "\"tag\"");
      }
      byte[] xml = ("<Result>" + body + "</Result>").getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().add("Content-Type", "text/xml");
      exchange.sendResponseHeaders(status, xml.length);
      exchange.getResponseBody().write(xml);
    }
  }

  private void write(Optional<String> region, byte[] content) throws IOException {
    URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    BackupLocation.parse("s3://locked/prod")
        .open(new S3Access(Optional.of(url), region, key, false))
        .write("a", out -> out.write(content));
  }

  private static String md5(byte[] content, int from, int to) throws GeneralSecurityException {
    byte[] part = Arrays.copyOfRange(content, from, to);
    return Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(part));
  }

  @Test
  void everyUploadAndEachPartHasAChecksum() throws Exception {
    byte[] content = new byte[2 * PART_BYTES + 5];
    Arrays.fill(content, PART_BYTES, content.length, (byte) 7);
    write(Optional.empty(), new byte[3]);
    write(Optional.empty(), content);
    assertEquals(
        List.of(
            md5(content, 0, 3),
            md5(content, 0, PART_BYTES),
            md5(content, PART_BYTES, 2 * PART_BYTES),
            md5(content, 2 * PART_BYTES, content.length)),
        checksums);
  }

  @Test
  void theRegionIsTheGivenOneOrThatOfTheEnvironment() throws IOException {
    System.setProperty("aws.region", "eu-central-1"); // the SDK reads AWS_REGION in the same way
    write(Optional.empty(), new byte[1]);
    write(Optional.of("eu-west-3"), new byte[1]);
    List<String> regions = new ArrayList<>(List.of("eu-central-1", "eu-west-3"));
    for (String authorization : authorizations) {
      assertTrue(authorization.contains("/" + regions.removeFirst() + "/s3/"), authorization);
    }
    assertEquals(List.of(), regions);
  }

  @Test
  void aKeyOfItsOwnComesBeforeTheCredentialsOfTheEnvironment() throws IOException {
    write(Optional.empty(), new byte[1]);
    key = S3Key.of("own", "own-secret", "");
    write(Optional.empty(), new byte[1]);
    key = S3Key.of("temporary\n", "own-secret\n", "session\n");
    write(Optional.empty(), new byte[1]);
    assertEquals(
        List.of("id", "own", "temporary"),
        authorizations.stream()
            .map(header -> header.replaceFirst(".*Credential=([^/]*)/.*", "$1"))
            .toList());
    assertEquals(List.of("null", "null", "session"), tokens);
  }

  @Test
  void aStalledUploadIsSentAgain() throws Exception {
    stalls.set(true);
    byte[] content = new byte[PART_BYTES];
    try (S3Client s3 =
            S3Access.of("http://127.0.0.1:" + server.getAddress().getPort(), "", key)
                .client(Retries.DEFAULT);
        MultipartUpload upload =
            new MultipartUpload(s3, "locked", "a", 0, Duration.ofSeconds(2), Retries.DEFAULT)) {
      upload.write(content);
      upload.complete();
    }
    assertEquals(md5(content, 0, PART_BYTES), checksums.getLast());
  }

  @Test
  void aHugeObjectHasLargerParts() throws Exception {
    int part = PART_BYTES + 1_000;
    byte[] content = new byte[2 * part - 1];
    new Random(1).nextBytes(content);
    BackupLocation.parse("s3://locked")
        .open(S3Access.of("http://127.0.0.1:" + server.getAddress().getPort(), "", key))
        .write("a", 9_800L * part, out -> out.write(content));
    assertEquals(List.of(md5(content, 0, part), md5(content, part, content.length)), checksums);
  }
}
