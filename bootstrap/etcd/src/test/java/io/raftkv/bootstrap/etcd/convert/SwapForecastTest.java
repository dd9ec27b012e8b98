package io.raftkv.bootstrap.etcd.convert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.raftkv.bootstrap.etcd.flags.EtcdCommandLine;
import io.raftkv.protocol.etcd.Member;
import io.raftkv.protocol.etcd.StatusResponse;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SwapForecastTest {
  private final SwapForecast forecast = new SwapForecast();

  private static Member member(long id, String name) {
    return Member.newBuilder().setID(id).setName(name).addPeerURLs("http://host:" + id).build();
  }

  private void assertSays(String... parts) {
    String text = String.join("\n", forecast.lines());
    Stream.of(parts).forEach(part -> assertTrue(text.contains(part), text));
  }

  @Test
  void eachObstacleIsNamed() {
    forecast.addCluster(
        StatusResponse.newBuilder().setVersion("3.3.27").build(),
        List.of(member(1, "a"), member(2, "a")));
    forecast.addFlags(EtcdCommandLine.read(List.of("--proxy=on"), Map.of(), "3.7.0"));
    assertFalse(forecast.works());
    assertSays(
        "only the files of etcd 3.4",
        "no leader",
        "two members have the name a",
        "proxy",
        "will not");
  }

  @Test
  void whatIsLeftBehindStopsNoSwap(@TempDir Path folder) throws IOException {
    forecast.addCluster(
        StatusResponse.newBuilder().setVersion("3.5.16").setLeader(1).build(),
        List.of(member(1, "a"), member(11, "")));
    try (var zip = FileSystems.newFileSystem(Path.of("src/test/resources/etcd/folders.zip"))) {
      forecast.addSnapshot(Files.copy(zip.getPath("snapshot.db"), folder.resolve("db")));
    }
    assertTrue(forecast.works());
    assertSays(
        "4 keys at revision 12",
        "member b has never started",
        "log in again",
        "-Xmx256m",
        "2049 MiB");
    assertFalse(forecast.lines().toString().contains("the oldest history"));
  }

  @Test
  void theMemoryThatIsNamedForTheHistoryKeepsAllOfIt(@TempDir Path folder) throws IOException {
    try (var zip = FileSystems.newFileSystem(Path.of("src/test/resources/etcd/folders.zip"));
        var database =
            EtcdStore.openSnapshot(Files.copy(zip.getPath("snapshot.db"), folder.resolve("db")))) {
      int revisions = new EtcdKeys(database, Long.MAX_VALUE).history(0).size();
      EtcdKeys cut = new EtcdKeys(database, 1);
      assertTrue(cut.history(0).size() < revisions);
      assertEquals(revisions, new EtcdKeys(database, cut.wholeHistoryBytes()).history(0).size());
    }
  }

  @Test
  void aV2ApiThatListsNoKeysMayStillHaveHiddenOnes() {
    forecast.addV2Api(false);
    assertSays("any hidden keys of the v2 API");
    assertTrue(forecast.works());
  }

  @Test
  void theHistoryIsJudgedByTheHeapThatIsNamed() {
    forecast.addHistory(100 << 20, 256);
    assertSays("the oldest history, unless the first start has a heap of 448 MiB");
  }

  @Test
  void aStalePeerUrlIsInTheWayAndWhatIsOutOfReachIsNamed() {
    forecast.addCluster(
        StatusResponse.newBuilder().setVersion("3.5.16").setLeader(1).build(),
        List.of(member(1, "a"), member(2, "b"), member(3, "c")));
    Map<String, PeerPort> ports = Map.of("host:1", PeerPort.OPEN, "host:2", PeerPort.CLOSED);
    forecast.addPeerPorts(address -> ports.getOrDefault(address, PeerPort.UNKNOWN));
    assertFalse(forecast.works());
    assertSays(
        "In the way: nothing listens at the peer URL of b",
        "Not checked: the peer URL of c",
        "Not checked: the members' flags");
  }

  @Test
  void peerCertificatesThatNobodyTrustsAreInTheWay(@TempDir Path folder) throws IOException {
    TestCa.named("private")
        .issue(CertificateSpec.node("a"))
        .write(folder.resolve("c"), folder.resolve("k"));
    List<String> flags =
        List.of(
            "--listen-peer-urls=https://127.0.0.1:2380",
            "--initial-advertise-peer-urls=https://127.0.0.1:2380",
            "--peer-cert-file=" + folder.resolve("c"),
            "--peer-key-file=" + folder.resolve("k"));
    forecast.addFlags(EtcdCommandLine.read(flags, Map.of(), "3.7.0"));
    assertFalse(forecast.works());
    assertSays("the other nodes would refuse the certificate");
  }

  @Test
  void aPermissionWithAnEmptyKeyMatchesNoKey() {
    for (String end : List.of("", "\0", "z")) {
      assertNull(EtcdUsers.range(ByteString.EMPTY, ByteString.copyFromUtf8(end)));
    }
  }
}
