package io.raftkv.operator.control;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.fabric8.kubernetes.api.model.Pod;
import io.raftkv.operator.plan.Transport;
import io.raftkv.operator.shape.ObjectNames;
import io.raftkv.operator.shape.Pods;
import io.raftkv.operator.store.StoreClient;
import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A cache with a {@link StoreClient} for each cluster. A client is replaced when the password or
 * the CAs change. Thread-safe.
 */
public final class StoreClients {
  private final Cache<Key, StoreClient> clients =
      Caffeine.newBuilder().expireAfterAccess(Duration.ofMinutes(5)).build();

  private record Key(String host, String cas, String password) {}

  public StoreClients() {}

  StoreClient of(ObjectNames names, String cas, String password) {
    return clients.get(
        new Key(names.serviceHost(), cas, password),
        key -> new StoreClient(key.cas(), key.host(), key.password()));
  }

  /** Returns the API of the pod's server; null while the pod has no address. */
  static StoreClient.@Nullable Endpoint endpoint(StoreClient client, Pod pod) {
    String address = pod.getStatus().getPodIP();
    if (address == null || address.isEmpty()) {
      return null;
    }
    String host = address.contains(":") ? "[" + address + "]" : address;
    // A user who takes TLS back halfway may have deleted the Secret of the certificate already.
    Transport transport = Pods.transport(pod);
    boolean tls =
        transport == Transport.TLS || (transport == Transport.TLS_OR_PLAIN && client.hasCas());
    return client.at(
        URI.create((tls ? "https://" : "http://") + host + ":" + ObjectNames.HTTP_PORT),
        pod.getMetadata().getUid(),
        Pods.hasAuth(pod));
  }
}
