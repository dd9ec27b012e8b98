package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An error during a write must neither leave the caller waiting nor hold up later writes. */
@RunsConcurrently
final class ForwardErrorTest {
  @TempDir private Path folder;

  /** Returns a codec that fails on each response of the leader. */
  private static BatchCodec broken() {
    BatchCodec known = new StorageBatchCodec();
    return (BatchCodec)
        Proxy.newProxyInstance(
            ForwardErrorTest.class.getClassLoader(),
            new Class<?>[] {BatchCodec.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("decodeOutcomes")) {
                throw new IllegalStateException("this version has a fault");
              }
              return method.invoke(known, arguments);
            });
  }

  @Test
  void callerLearnsThatTheOutcomeIsUnknown() throws Exception {
    try (TestNodes nodes = new TestNodes(folder, 1_000_000).named("n1", "n2")) {
      nodes.runs("n1", broken());
      nodes.runs("n2", broken());
      nodes.start("n1", nodes.together());
      nodes.start("n2", nodes.together());
      String follower = nodes.other(nodes.leader());
      Command put =
          new Command.Put(
              Key.of("k"), Value.wrap(new byte[1]), Command.NO_DEADLINE, Precondition.NONE);
      AppendReply reply =
          nodes
              .get(follower)
              .node()
              .append(new CommandBatch(1, List.of(put)))
              .get(20, TimeUnit.SECONDS);
      String reason = assertInstanceOf(AppendReply.Unknown.class, reply).reason();
      assertTrue(reason.contains("this version has a fault"), reason);
    }
  }
}
