import io.raftkv.client.RaftKvClient;
import io.raftkv.client.testing.FakeRaftKv;

/** The same program with the fake server, as in a test. */
public final class ProgramWithFake {
  private ProgramWithFake() {}

  /** Uses a fake server. */
  public static void main(String[] unused) throws Exception {
    try (FakeRaftKv store = FakeRaftKv.start();
        RaftKvClient client = store.client()) {
      Program.use(client);
    }
  }
}
