package shop;

import io.raftkv.embedded.EmbeddedRaftKv;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** An application with the starter. Its cluster loses one node, and then the quorum. */
@SpringBootApplication(proxyBeanMethods = false)
public class Shop {
  public static void main(String[] arguments) throws Exception {
    try (EmbeddedRaftKv store = EmbeddedRaftKv.builder().nodes(3).start()) {
      store.client().put("config/shop/theme/colour", "blue");
      try (var context =
          SpringApplication.run(
              Shop.class,
              "--spring.config.import=raftkv:config/shop",
              "--raftkv.endpoints=" + String.join(",", store.grpcAddresses()),
              "--management.health.diskspace.enabled=false")) {
        Object endpoint = context.getBean("healthEndpoint");
        String seen = status(endpoint);
        store.nodes().getFirst().kill();
        var leader = store.awaitLeader();
        seen += " " + status(endpoint);
        leader.kill();
        long deadline = System.nanoTime() + 30_000_000_000L;
        String last;
        do {
          last = status(endpoint);
        } while (last.equals("UP") && System.nanoTime() < deadline);
        System.out.println(
            "colour "
                + context.getEnvironment().getProperty("theme.colour")
                + "; health "
                + seen
                + " "
                + last);
      }
    }
  }

  /** The endpoint's class has another package in Spring Boot 4. */
  private static String status(Object endpoint) throws ReflectiveOperationException {
    var health = endpoint.getClass().getMethod("health");
    return health.getReturnType().getMethod("getStatus").invoke(health.invoke(endpoint)).toString();
  }
}
