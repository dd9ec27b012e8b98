package io.raftkv.adapters.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.adapters.backup.FaultyProxy.Fault;
import io.raftkv.adapters.backup.FaultyProxy.Request;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** Tests {@link S3BackupStore} with SeaweedFS, through a proxy that lets requests fail. */
@Timeout(60)
final class SeaweedFsTest {
  private static final Retries AT_ONCE = new Retries(Duration.ZERO);
  private static final AtomicInteger FOLDERS = new AtomicInteger();
  private static final byte[] SMALL = {1, 2, 3};
  private static final byte[] LARGE = new byte[PartBuffer.MEMORY_BYTES + 1];
  private static final int PORT = LoopbackPort.next();
  private static @Nullable Process weed;

  private final FaultyProxy proxy = new FaultyProxy(PORT);
  private final BackupStore store = open("backups", proxy.url());

  SeaweedFsTest() throws IOException {}

  private static S3Access access(String url) {
    return S3Access.of(url, "us-east-1", S3Key.of("id", "secret", ""));
  }

  private static BackupStore open(String bucket, String url) {
    var place = new BackupLocation.Bucket(bucket, "test" + FOLDERS.incrementAndGet());
    return new S3BackupStore(place, access(url), AT_ONCE, null);
  }

  private static S3Client direct() {
    return access("http://127.0.0.1:" + PORT).client(AT_ONCE);
  }

  @BeforeAll
  static void serve(@TempDir Path folder) throws IOException {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(":"))
            .anyMatch(bin -> Files.isExecutable(Path.of(bin, "weed"))),
        "weed is not on the PATH; .ci/needs installs SeaweedFS");
    Files.writeString(
        folder.resolve("s3.json"),
        """
        {"identities": [
          {"name": "test", "actions": ["Admin"], "credentials": [{"accessKey": "id", "secretKey": "secret"}]}]}
        """);
    StringBuilder command =
        new StringBuilder("weed server -s3 -s3.config=s3.json -dir=. -ip=127.0.0.1")
            .append(" -ip.bind=127.0.0.1 -master.volumeSizeLimitMB=256 -volume.max=100")
            .append(" -master.telemetry=false -s3.port.iceberg=0");
    for (String part : List.of("s3", "master", "volume", "filer")) {
      command.append(
          " -%s.port=%d".formatted(part, part.equals("s3") ? PORT : LoopbackPort.next()));
      command.append(" -%s.port.grpc=%d".formatted(part, LoopbackPort.next()));
    }
    weed =
        new ProcessBuilder(command.toString().split(" "))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    // The usual pauses outlast the start.
    try (S3Client s3 = access("http://127.0.0.1:" + PORT).client(Retries.DEFAULT)) {
      var _ = Retries.DEFAULT.run(() -> s3.createBucket(create -> create.bucket("backups")));
      var _ =
          Retries.DEFAULT.run(
              () ->
                  s3.putObject(
                      put -> put.bucket("backups").key("probe"), RequestBody.fromBytes(SMALL)));
    }
  }

  @AfterAll
  static void stop() throws InterruptedException {
    if (weed != null) {
      weed.destroyForcibly().waitFor();
    }
  }

  @AfterEach
  void closeProxy() {
    proxy.close();
  }

  static List<Arguments> faults() {
    List<Arguments> all = new ArrayList<>();
    for (Request request : EnumSet.range(Request.LIST, Request.DELETE)) {
      Fault last = request == Request.COMPLETE ? Fault.BLANKS : Fault.LOST_RESPONSE;
      EnumSet.range(Fault.SLOW_DOWN, last).forEach(fault -> all.add(Arguments.of(request, fault)));
    }
    return all;
  }

  /** Writes, lists, reads and removes an object, in parts if the request belongs to those. */
  private static void useAll(BackupStore store, Request request) throws IOException {
    byte[] content =
        EnumSet.range(Request.BEGIN, Request.COMPLETE).contains(request) ? LARGE : SMALL;
    store.write("a", out -> out.write(content));
    assertEquals(List.of(new BackupStore.Stored("a", content.length)), store.list());
    try (InputStream in = store.read("a")) {
      assertArrayEquals(content, in.readAllBytes());
    }
    store.remove("a");
    assertEquals(List.of(), store.list());
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aPassingFailureIsRetried(Request request, Fault fault) throws IOException {
    for (int times : new int[] {1, 6}) {
      proxy.fail(request, fault, times);
      useAll(store, request);
      assertTrue(proxy.isSpent());
    }
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aLastingFailureIsReportedUntilItEnds(Request request, Fault fault) throws IOException {
    proxy.fail(request, fault, Integer.MAX_VALUE);
    if (request != Request.COMPLETE || fault != Fault.LOST_RESPONSE) { // there, the object tells
      String message = assertThrows(IOException.class, () -> useAll(store, request)).toString();
      assertTrue(message.contains("s3://backups/"), message);
      proxy.fail(request, fault, 0);
    }
    useAll(store, request);
  }

  @ParameterizedTest
  @EnumSource(names = {"LIST", "PUT", "BEGIN", "GET", "DELETE"})
  void aWebPageIsNoSuccess(Request request) {
    proxy.fail(request, Fault.WEB_PAGE, Integer.MAX_VALUE);
    String message = assertThrows(IOException.class, () -> useAll(store, request)).toString();
    assertTrue(message.contains("does not answer as S3 does"), message);
  }

  @Test
  void aLockedBucketKeepsWhatIsRemoved() throws IOException {
    try (S3Client s3 = direct()) {
      var _ = s3.createBucket(create -> create.bucket("locked").objectLockEnabledForBucket(true));
      var _ =
          s3.putObjectLockConfiguration(
              put ->
                  put.bucket("locked")
                      .objectLockConfiguration(
                          lock ->
                              lock.objectLockEnabled("Enabled")
                                  .rule(
                                      rule ->
                                          rule.defaultRetention(
                                              keep -> keep.mode("COMPLIANCE").days(1)))));
      useAll(open("locked", "http://127.0.0.1:" + PORT), Request.PUT);
      useAll(open("locked", "http://127.0.0.1:" + PORT), Request.PART);
      assertEquals(2, s3.listObjectVersions(list -> list.bucket("locked")).versions().size());
    }
  }
}
