package io.raftkv.benchmarks.cluster;

import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.RatioTable;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.util.List;

/** Compares requests for one key with etcd's, right after the start and then warm. */
public final class OneKey {
  /** A way to send requests. */
  private interface Protocol {
    Sample.Load load(Shape shape, Operation operation, int seconds);
  }

  private OneKey() {}

  /** Returns the section that compares RaftKV's HTTP with etcd's gRPC, on three nodes. */
  public static String overHttp(Effort effort) throws IOException, InterruptedException {
    Protocol usual =
        (shape, operation, seconds) ->
            servers ->
                servers.load(
                    operation.kind(), servers.nodeFor(operation), shape.connections(), seconds);
    List<Shape> shapes = List.of(new Shape(64, 1), Shape.LONE, new Shape(16, 1), new Shape(256, 1));
    return "### HTTP beside etcd's gRPC\n\n" + compare(Servers.NODES, usual, shapes, effort);
  }

  /** Returns the section that compares the gRPC of both stores, with one node each. */
  public static String oneNode(Effort effort) throws IOException, InterruptedException {
    List<Shape> shapes = List.of(Shape.USUAL, Shape.LONE, new Shape(64, 1), new Shape(32, 32));
    return "### gRPC beside etcd's, one node\n\n" + compare(1, Shape::load, shapes, effort);
  }

  /** Measures each operation with each shape. The warm-up has the first shape. */
  private static String compare(int nodes, Protocol protocol, List<Shape> shapes, Effort effort)
      throws IOException, InterruptedException {
    List<Operation> operations =
        nodes == 1
            ? List.of(Operation.PUT_LEADER, Operation.GET_LEADER)
            : List.of(Operation.values());
    Shape usual = shapes.getFirst();
    RatioTable table = new RatioTable();
    try (WorkFolder work = WorkFolder.create("one-key");
        Servers ours = new RaftServers(work.path().resolve("raftkv"), nodes);
        Servers theirs = new EtcdServers(work.path().resolve("etcd"), nodes)) {
      ours.start();
      theirs.start();
      SideBySide both = new SideBySide(ours, theirs);
      both.inTurns(1, protocol.load(usual, Operation.PUT_LEADER, effort.choose(10, 1)))
          .addTo(table, "the first puts after the start, " + usual);
      for (Operation operation : operations) {
        int warmSeconds = operation == Operation.PUT_LEADER ? 60 : 20;
        var _ = Sample.take(ours, protocol.load(usual, operation, effort.choose(warmSeconds, 1)));
        var _ = Sample.take(theirs, protocol.load(usual, operation, effort.choose(5, 1)));
      }
      for (Operation operation : operations) {
        for (Shape shape : effort.choose(shapes, List.of(usual))) {
          both.inTurns(effort.choose(3, 1), protocol.load(shape, operation, effort.choose(4, 1)))
              .addTo(table, operation.label() + ", " + shape);
        }
      }
    }
    return table.markdown();
  }
}
