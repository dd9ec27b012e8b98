package io.raftkv.system.chaos;

import io.raftkv.history.BankHistory;
import io.raftkv.history.BankHistory.Account;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Clients that transfer amounts between accounts in several shards, and audit them. Thread-safe.
 */
public final class ChaosBank {
  private static final int ACCOUNTS = 8;
  private static final Duration DEADLINE = Duration.ofSeconds(3);
  private static final Duration OUTCOME = Duration.ofMinutes(2);
  private static final String AUDIT =
      IntStream.range(0, ACCOUNTS)
          .mapToObj(number -> "{\"op\":\"get\",\"key\":\"" + key(number) + "\"}")
          .collect(Collectors.joining(",", "{\"then\":[", "]}"));

  private final List<ClusterNode> nodes;
  private final ChaosTally tally;
  private final BankHistory history = new BankHistory();

  /** Opens the accounts. */
  public ChaosBank(List<ClusterNode> nodes, ChaosTally tally) {
    this.nodes = nodes;
    this.tally = tally;
    reset();
  }

  public static String key(int account) {
    return "v" + account;
  }

  private void reset() {
    for (int number = 0; number < ACCOUNTS; number++) {
      String key = key(number);
      String id = UUID.randomUUID() + "/1";
      Await.until(
          ClusterProcesses.AGREEMENT,
          "no transaction holds " + key,
          () -> nodes.getFirst().client().put(key, "0 0", "Idempotency-Key", id).status() == 201);
    }
  }

  /**
   * Runs one client. It repeats each transfer with its idempotency key until it knows the outcome.
   */
  public void runWhile(BooleanSupplier goOn, SplittableRandom random) {
    UUID client = UUID.randomUUID();
    for (long sequence = 1; goOn.getAsBoolean(); sequence++) {
      Await.pass(Duration.ofMillis(random.nextInt(10, 100)));
      try {
        if (random.nextInt(4) == 0) {
          var _ = audit(any(random));
        } else {
          var _ = transfer(client + "/" + sequence, random);
        }
      } catch (IOException e) {
        tally.add("accounts not read");
      }
    }
    Await.until(
        OUTCOME,
        "a transfer succeeds after the faults",
        () -> transfer(UUID.randomUUID() + "/1", random));
  }

  private NodeClient any(SplittableRandom random) {
    return nodes.get(random.nextInt(nodes.size())).client().within(DEADLINE);
  }

  private boolean transfer(String id, SplittableRandom random) throws IOException {
    int one = random.nextInt(ACCOUNTS);
    int other = (one + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
    Account from = account(one, served(any(random).read(key(one))).body());
    Account to = account(other, served(any(random).read(key(other))).body());
    long amount = random.nextInt(1, 1_000);
    String body =
        "{\"compare\":[{%s},{%s}],\"then\":[{\"op\":\"put\",%s},{\"op\":\"put\",%s}]}"
            .formatted(json(from), json(to), json(from.plus(-amount)), json(to.plus(amount)));
    boolean succeeded = outcome(id, body, random);
    if (succeeded) {
      history.transferred(from.plus(-amount), to.plus(amount), System.nanoTime());
    }
    if (random.nextInt(4) == 0 && outcome(id, body, random) != succeeded) {
      tally.breach("a repetition had another outcome than " + succeeded + ": " + body);
    }
    return succeeded;
  }

  private boolean outcome(String id, String body, SplittableRandom random) {
    return Await.value(
        OUTCOME,
        "the outcome of " + body,
        () ->
            served(any(random).call("POST", "/txn", body, "Idempotency-Key", id))
                .json()
                .flag("succeeded"));
  }

  private NodeResponse served(NodeResponse response) throws IOException {
    if (response.status() == 200) {
      return response;
    }
    tally.count("the bank", KeyExchange.unavailable(response));
    throw new IOException(response.toString());
  }

  private static String json(Account account) {
    return "\"key\":\"%s\",\"value\":\"%d %d\""
        .formatted(key(account.number()), account.transfers(), account.balance());
  }

  private static Account account(int number, String value) {
    String[] figures = value.split(" ", -1);
    return new Account(number, Long.parseLong(figures[0]), Long.parseLong(figures[1]));
  }

  private List<Account> audit(NodeClient node) throws IOException {
    long begun = System.nanoTime();
    List<Account> accounts = new ArrayList<>();
    for (Fields result : served(node.post("/txn", AUDIT)).json().objects("results")) {
      if (!result.flag("found")) {
        tally.breach("an account is missing: " + result);
      }
      byte[] value = Base64.getDecoder().decode(result.text("value_base64"));
      accounts.add(account(accounts.size(), new String(value, StandardCharsets.UTF_8)));
    }
    history.audited(accounts, begun);
    return accounts;
  }

  /** Audits at each node after the last fault, and checks that all accounts take writes again. */
  public BankHistory finish() {
    for (ClusterNode node : nodes) {
      var _ = Await.value(ClusterProcesses.AGREEMENT, node + " audits", () -> audit(node.client()));
    }
    reset();
    return history;
  }
}
