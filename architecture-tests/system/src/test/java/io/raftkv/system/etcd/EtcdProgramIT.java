package io.raftkv.system.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.system.harness.Shell;
import io.raftkv.system.harness.ToolRun;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the life of a member that is started with etcd's flags. */
final class EtcdProgramIT {
  @TempDir private Path folder;

  private record Member(String name, String clientUrl, String peerUrl) {
    Member(String name) {
      this(
          name,
          "http://127.0.0.1:" + LoopbackPort.next(),
          "https://127.0.0.1:" + LoopbackPort.next());
    }

    NodeClient client() {
      return new NodeClient(NodeClient.connections(), URI.create(clientUrl));
    }

    Fields call(String method, String message) throws IOException {
      NodeResponse response = client().post("/v3/" + method, message);
      assertEquals(200, response.status(), response::toString);
      return response.json();
    }
  }

  private ServerProcess launch(Member member, String state, String... flags) throws IOException {
    List<String> command = Distribution.server();
    command.addAll(
        List.of(
            "etcd",
            "--name=" + member.name(),
            "--data-dir=" + folder.resolve(member.name()),
            "--listen-client-urls=" + member.clientUrl(),
            "--listen-peer-urls=" + member.peerUrl(),
            "--initial-advertise-peer-urls=" + member.peerUrl(),
            "--peer-auto-tls",
            "--log-outputs=stderr," + log(member)));
    command.addAll(List.of(flags));
    return ServerProcess.run(command, Map.of("ETCD_INITIAL_CLUSTER_STATE", state));
  }

  private Path log(Member member) {
    return folder.resolve(member.name() + ".log");
  }

  private void awaitReady(Member member) {
    Await.until(
        ClusterProcesses.AGREEMENT,
        member + " is ready",
        () ->
            Files.exists(log(member))
                && Files.readString(log(member))
                    .contains("\"msg\":\"ready to serve client requests"));
  }

  @Test
  void aLearnerIsAddedPromotedAndRemoved() throws Exception {
    Member first = new Member("first");
    Member second = new Member("no node id");
    try (ServerProcess _ = launch(first, "new");
        ServerProcess joining = launch(second, "existing")) {
      awaitReady(first);
      String added = "{\"peerURLs\":[\"%s\"],\"isLearner\":true}".formatted(second.peerUrl());
      String id = first.call("cluster/member/add", added).object("member").text("ID");
      awaitReady(second);

      var _ = first.call("kv/put", "{\"key\":\"aw==\"}");
      Fields read = second.call("kv/range", "{\"key\":\"aw==\"}");
      assertEquals("1", read.text("count"));
      assertEquals(id, read.object("header").text("member_id"));
      assertEquals(503, second.client().get("/readyz/non_learner").status());

      String byId = "{\"ID\":\"" + id + "\"}";
      Await.until(
          ClusterProcesses.AGREEMENT,
          "promoted",
          () -> second.client().post("/v3/cluster/member/promote", byId).status() == 200);
      Await.until(
          ClusterProcesses.AGREEMENT,
          "a voter",
          () -> second.client().get("/readyz").status() == 200);

      Await.until(
          ClusterProcesses.AGREEMENT,
          "removed, once it counts as steady",
          () -> first.client().post("/v3/cluster/member/remove", byId).status() == 200);
      assertEquals(1, first.call("cluster/member/list", "{}").objects("members").size());
      assertEquals(0, joining.exitCode());
    }
    assertTheToolRecovers(first);
  }

  private void assertTheToolRecovers(Member member) throws Exception {
    ToolRun.of("recover", "--force-new-cluster", folder.resolve(member.name()).toString())
        .assertSucceeded();
    Files.delete(log(member));
    try (ServerProcess _ =
        launch(member, "new", "--initial-cluster=" + member.name() + "=" + member.peerUrl())) {
      awaitReady(member);
      assertEquals("1", member.call("kv/range", "{\"key\":\"aw==\"}").text("count"));
    }
  }

  /** The kept folder was converted with authentication, and has had no login since. */
  @Test
  void aKeptFolderWithItsDataInMemberOpens() throws Exception {
    Member kept = new Member("kept");
    Shell.expect(
        ServerProcess.javaHome().resolve("bin/jar").toString(),
        "-xf",
        "src/test/resources/etcd/1.1.0-converted.zip",
        "-C",
        folder.resolve(kept.name()).toString());
    try (ServerProcess _ = launch(kept, "new")) {
      awaitReady(kept);
      String range = "{\"key\":\"aw==\"}";
      assertEquals(400, kept.client().post("/v3/kv/range", range).status());
      String token =
          kept.call("auth/authenticate", "{\"name\":\"root\",\"password\":\"secret\"}")
              .text("token");
      assertEquals(
          "1",
          kept.client()
              .with("Authorization", token)
              .post("/v3/kv/range", range)
              .json()
              .text("count"));
    }
  }
}
