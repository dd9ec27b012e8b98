package io.raftkv.adapters.http.routes.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.adapters.http.ServedStore;
import io.raftkv.application.admission.MetricsAuth;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks who gets the metrics of single shards. */
final class MetricsRouteTest extends LockedTestCase {
  private static final String SUMS = "raftkv_shards 1.0\nraftkv_alarm{code=\",shard=\\\"\"} 0.0\n";
  private static final String ALL = "raftkv_shard_keys{shard=\"1\"} 7.0\n" + SUMS;

  private String addTenant() throws IOException {
    String user =
        "{\"username\":\"acme\",\"password\":\"%s\",\"role\":\"write\",\"root\":\"a/\"}"
            .formatted(passwordOf("acme"));
    assertEquals(201, send("POST", "/auth/users", user, AS_ADMIN).status());
    return login("acme");
  }

  @Test
  void aTenantIsDeniedMetricsThatNeedCredentials() throws IOException {
    server.metrics = ALL;
    server.addShard("a/");
    String tenant = addTenant();

    assertEquals(403, get("/metrics", tenant).status());
    assertEquals(403, get("/metrics", "X-API-Key: " + keyOfTenant(tenant)).status());
    assertEquals(ALL, get("/metrics", AS_ADMIN).text());
  }

  private String keyOfTenant(String tenant) throws IOException {
    String key = "{\"role\":\"read\",\"scopes\":[\"a/\"]}";
    return json(send("POST", "/auth/api-keys", key, tenant)).required("key").asText();
  }

  @Test
  void openMetricsLackSingleShardsOnceThereAreTenants() throws IOException {
    http.close();
    server.close();
    server = ServedStore.locked(setup -> setup.metricsAuth = MetricsAuth.NEVER);
    http = server.connect();
    server.metrics = ALL;
    server.addShard("a/");
    user("prometheus", Role.READ, Scope.ALL);
    assertEquals(ALL, get("/metrics").text());

    String tenant = addTenant();

    assertEquals(SUMS, get("/metrics").text());
    assertEquals(SUMS, get("/metrics", tenant).text());
    assertEquals(SUMS, get("/metrics", "X-API-Key: " + keyOfTenant(tenant)).text());
    assertEquals(SUMS, get("/metrics", "X-API-Key: unknown").text());
    assertEquals(ALL, get("/metrics", login("prometheus")).text());
  }

  @Test
  void byDefaultTheMetricsNeedCredentialsOnceThereAreTenants() throws IOException {
    http.close();
    server.close();
    server = ServedStore.locked(setup -> setup.metricsAuth = MetricsAuth.WITH_TENANTS);
    http = server.connect();
    server.metrics = ALL;
    user("prometheus", Role.READ, Scope.ALL);
    assertEquals(ALL, get("/metrics").text());
    String tenant = addTenant();
    assertEquals(401, get("/metrics").status());
    assertEquals(403, get("/metrics", tenant).status());
    assertEquals(ALL, get("/metrics", login("prometheus")).text());
  }
}
