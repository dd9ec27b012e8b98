import io.raftkv.client.RaftKvClient;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;

/** Keeps 64 puts under way for 15 s, and prints how many have succeeded. */
void main(String[] nodes) throws InterruptedException {
  Semaphore room = new Semaphore(64);
  LongAdder done = new LongAdder();
  String value = "v".repeat(100);
  try (RaftKvClient client = RaftKvClient.connect(nodes)) {
    long start = System.nanoTime();
    for (int i = 0; System.nanoTime() - start < 15e9; i++) {
      room.acquire();
      var _ =
          client
              .async()
              .put("key" + i * 7_919L % 10_000, value)
              .thenRun(done::increment)
              .whenComplete((_, _) -> room.release());
    }
    IO.println(done.sum());
  }
}
