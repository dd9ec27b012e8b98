import io.raftkv.client.Comparison;
import io.raftkv.client.Conditional;
import io.raftkv.client.Entry;
import io.raftkv.client.Operation;
import io.raftkv.client.Precondition;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RangeQuery;
import io.raftkv.client.Transaction;
import io.raftkv.client.TxnResult;
import io.raftkv.client.WatchHandle;
import io.raftkv.client.WatchQuery;
import io.raftkv.client.Written;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A program that uses the client. Java17Test compiles and runs it. */
public final class Program {
  private Program() {}

  /** Uses the servers with these addresses. */
  public static void main(String[] endpoints) throws Exception {
    // Frameworks reflect on these classes, which fails if a signature names a missing library.
    RaftKvClient.class.getDeclaredMethods();
    RaftKvClient.builder().getClass().getDeclaredMethods();
    RaftKvClient.builder().getClass().getDeclaredFields();
    try (RaftKvClient client = RaftKvClient.connect(endpoints)) {
      use(client);
    }
  }

  /** Makes calls of each kind, and prints their results. */
  static void use(RaftKvClient client) throws Exception {
    CompletableFuture<Long> seen = new CompletableFuture<>();
    WatchHandle watch =
        client.watch(WatchQuery.key("a/2"), changes -> seen.complete(changes.revision()));
    watch.opened().get(20, TimeUnit.SECONDS);
    client.put("a/1", "one");
    Entry read = client.get("a/1").orElseThrow();
    Conditional<Written> written = client.putIf("a/1", "two", Precondition.unchanged(read));
    Conditional<Written> refused = client.putIf("a/1", "three", Precondition.absent());
    TxnResult result =
        client.txn(
            Transaction.when(Comparison.exists("a/1"))
                .then(Operation.put("a/2", "x"), Operation.get("a/1"), Operation.delete("b")));
    Optional<String> value = client.async().get("a/1").thenApply(e -> e.map(Entry::utf8)).get();
    List<String> keys =
        client.stream(RangeQuery.prefix("a/").pageSize(1)).map(e -> e.key().utf8()).toList();
    System.out.printf(
        "Java %d: %s %s %s %s %s %d%n",
        Runtime.version().feature(),
        written.isApplied(),
        refused.applied(),
        result.got(1).map(Entry::utf8),
        value,
        keys,
        seen.get(20, TimeUnit.SECONDS));
    watch.close();
  }
}
