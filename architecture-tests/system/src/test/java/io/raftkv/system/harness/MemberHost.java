package io.raftkv.system.harness;

import io.raftkv.client.ByteSequence;
import io.raftkv.client.Consistency;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.ReadOptions;
import io.raftkv.member.MemberBuilder;
import io.raftkv.member.RaftKvMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;

/**
 * A program with a member inside, which takes the flags of a server. It also reads within the
 * process, on a thread that it keeps interrupting.
 */
public final class MemberHost {
  private MemberHost() {}

  /** Returns the command of the program without its arguments. */
  static List<String> command() {
    return new ArrayList<>(
        List.of(
            ServerProcess.javaHome().resolve("bin/java").toString(),
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Dlog4j2.level=INFO",
            "-cp",
            System.getProperty("java.class.path"),
            MemberHost.class.getName()));
  }

  public static void main(String[] flags) {
    Map<String, String> settings = new HashMap<>();
    for (String flag : flags) {
      String[] parts = flag.substring("--".length()).split("=", 2);
      settings.put(parts[0], parts[1]);
    }
    MemberBuilder builder =
        RaftKvMember.builder(
                Objects.requireNonNull(settings.get("raft.node-id")),
                Path.of(Objects.requireNonNull(settings.get("storage.data-dir"))))
            .members(Objects.requireNonNull(settings.get("raft.initial-cluster")))
            .memory(64 << 20);
    settings.forEach(builder::setting);
    RaftKvMember member = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> end(member, 0)));
    var _ = member.failure().thenRun(() -> end(member, 1));

    RaftKvClient client = member.client();
    Thread reader = Thread.ofPlatform().start(() -> readForEver(client));
    while (true) {
      LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
      reader.interrupt();
    }
  }

  private static void end(RaftKvMember member, int code) {
    member.close();
    Runtime.getRuntime().halt(code);
  }

  private static void readForEver(RaftKvClient client) {
    while (true) {
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos()); // until the next interrupt
      for (Consistency consistency : List.of(Consistency.STALE, Consistency.LINEARIZABLE)) {
        try {
          var _ = client.get(ByteSequence.utf8("k"), ReadOptions.DEFAULT.consistency(consistency));
        } catch (RaftKvException interrupted) {
          break;
        }
      }
      var _ = Thread.interrupted();
    }
  }
}
