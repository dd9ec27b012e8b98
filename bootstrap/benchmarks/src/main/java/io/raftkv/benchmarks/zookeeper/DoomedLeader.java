package io.raftkv.benchmarks.zookeeper;

/** The program that stands for an election until {@link CuratorComparison} kills it. */
public final class DoomedLeader {
  private DoomedLeader() {}

  /**
   * Prints the election's name once it leads. The arguments are whether the store is RaftKV, its
   * address, and that name.
   */
  public static void main(String[] arguments) throws Exception {
    String election = arguments[2];
    var _ =
        Recipes.connect(Boolean.parseBoolean(arguments[0]), arguments[1])
            .stand(election, () -> System.out.println(election));
    var _ = IO.readln();
    System.exit(0); // the benchmark has ended
  }
}
