package io.raftkv.benchmarks.interfaces;

import io.raftkv.client.Comparison;
import io.raftkv.client.LeasePage;
import io.raftkv.client.Operation;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RangeQuery;
import io.raftkv.client.ReadOptions;
import io.raftkv.client.Transaction;
import io.raftkv.client.WatchCursor;
import io.raftkv.client.WatchQuery;
import io.raftkv.client.WatchSignal;
import java.time.Duration;
import java.util.List;

/** The Java client. */
final class JavaApi implements Api {
  private final RaftKvClient client;

  JavaApi(RaftKvClient client) {
    this.client = client;
  }

  @Override
  public String name() {
    return "Java client";
  }

  @Override
  public long use(Feature feature, Input input) throws InterruptedException {
    String name = input.name();
    RangeQuery range = RangeQuery.prefix(name).pageSize(PAGE);
    return switch (feature) {
      case PUT -> {
        client.put(name, input.value());
        yield input.size();
      }
      case GET -> client.get(name).orElseThrow().value().size();
      case TTL -> client.setTimeToLive(name, Duration.ofHours(1)).isPresent() ? input.size() : 0;
      case TRANSACTION -> client.txn(txn(input.keys())).results().size();
      case LIST -> client.stream(range).count();
      case KEYS -> client.stream(range.keysOnly()).count();
      case COUNT -> client.range(range.pageSize(1).counting()).total().orElseThrow();
      case PAST ->
          client.stream(range.reading(ReadOptions.DEFAULT.atRevision(input.revision()))).count();
      case REPLAY -> events(WatchQuery.prefix(name).from(input.revision() + 1), input);
      case INITIAL -> events(WatchQuery.prefix(name).withInitial(), input);
      case LEASES -> leases();
      case LOCK -> {
        client.lock("free").acquire().close();
        yield input.size();
      }
      case DELETION -> client.deletePrefix(name).keys();
      case REVOCATION -> client.leases().revoke(input.lease()).orElseThrow().keys();
      case DIFF, USAGE, EXPORT, BACKUP, HISTORY, CHANGES, LOCKS -> LACKS;
    };
  }

  private static Transaction txn(List<String> keys) {
    return Transaction.when(keys.stream().map(Comparison::exists).toArray(Comparison[]::new))
        .then(keys.stream().map(key -> Operation.put(key, key)).toArray(Operation[]::new));
  }

  private long events(WatchQuery query, Input input) throws InterruptedException {
    long events = 0;
    try (WatchCursor watch = client.watch(query)) {
      while (events < input.size()) {
        events +=
            switch (watch.next(Duration.ofMinutes(1)).orElseThrow()) {
              case WatchSignal.Initial initial -> initial.entries().size();
              case WatchSignal.Changes changes -> changes.events().size();
              default -> 0;
            };
      }
    }
    return events;
  }

  private long leases() {
    LeasePage page = client.leases().list();
    long count = page.leases().size();
    while (page.next().isPresent()) {
      page = client.leases().list(page.next().orElseThrow());
      count += page.leases().size();
    }
    return count;
  }

  @Override
  public void close() {
    client.close();
  }
}
