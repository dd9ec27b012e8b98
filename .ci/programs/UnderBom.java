import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.micrometer.MicrometerObserver;
import io.raftkv.client.testing.FakeRaftKv;

/** A program that runs the manual's first example, and then uses the fake server with metrics. */
public final class UnderBom {
  public static void main(String[] arguments) throws Exception {
    System.out.println(first.FirstExample.run(arguments[0]));
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (FakeRaftKv store = FakeRaftKv.start();
        RaftKvClient client =
            store.clientBuilder().observer(new MicrometerObserver(registry)).build()) {
      store.failNext(1);
      client.get("a");
      Program.use(client);
    }
    // The code comes from the details of an error, which need further generated classes.
    System.out.println(registry.get("raftkv.client.retries").counter().getId().getTag("code"));
  }
}
