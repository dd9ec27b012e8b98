package io.raftkv.bootstrap.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests the output and the exit code of raftkv doctor. */
final class DoctorCommandTest {
  /** The data folder. It is not in /tmp, because the doctor rejects folders in memory. */
  private final Path folder;

  DoctorCommandTest() throws IOException {
    folder = Files.createTempDirectory(Path.of("target"), "doctor");
  }

  private Ended doctor(int port, String... more) {
    String[] arguments = new String[more.length + 4];
    arguments[0] = "doctor";
    arguments[1] = "--server.http-addr=127.0.0.1:" + port;
    arguments[2] = "--server.enable-grpc=false";
    arguments[3] = "--storage.data-dir=" + folder;
    System.arraycopy(more, 0, arguments, 4, more.length);
    return Ended.of(new byte[0], arguments);
  }

  @Test
  void aFailureIsPrintedWithARemedyAndEndsWithExitCodeOne() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Ended ended = doctor(taken.getLocalPort());
      assertEquals(1, ended.code(), ended.out());
      String address = "127.0.0.1:" + taken.getLocalPort();
      assertTrue(ended.out().contains("\nfail  server.http_addr: "), ended.out());
      assertTrue(ended.out().contains(address), ended.out());
      assertTrue(ended.out().contains("\n      -> "), ended.out());
      assertTrue(ended.out().endsWith(", 1 failure\n"), ended.out());
      assertEquals(0, doctor(0).code());
    }
  }

  @Test
  void aFolderThatTheServerWouldRefuseIsAFailure() throws IOException {
    Files.writeString(folder.resolve("member.properties"), "node_id=n1");
    Ended ended = doctor(0);
    assertEquals(1, ended.code(), ended.out());
    assertTrue(
        ended.out().matches("(?s).*\nfail  storage.data_dir: [^\n]* belongs to a node.*"),
        ended.out());
    ended =
        doctor(
            0,
            "--raft.enabled",
            "--raft.bootstrap",
            "--raft.node-id=n1",
            "--raft.raft-addr=127.0.0.1:" + LoopbackPort.next());
    assertTrue(ended.out().contains("member.properties is damaged"), ended.out());
  }

  @Test
  void anInvalidConfigurationEndsWithExitCodeTwo() {
    Ended ended = doctor(0, "--raft.bootstrap");
    assertEquals(2, ended.code(), ended.out());
    assertTrue(ended.err().startsWith("raftkv doctor: flag --raft.bootstrap: "), ended.err());
    assertEquals(2, doctor(0, "--storage.sync").code());
  }

  @Test
  void jsonOutputIsOneObject() {
    Ended ended = doctor(0, "--json", "--storage.sync-on-write=false");
    assertEquals(0, ended.code(), ended.out());
    assertEquals(1, ended.out().lines().count(), ended.out());
    assertTrue(ended.out().startsWith("{\"ok\":"), ended.out());
    assertTrue(
        ended.out().contains("{\"level\":\"warn\",\"subject\":\"storage.sync_on_write\",\"text\":"),
        ended.out());
  }
}
