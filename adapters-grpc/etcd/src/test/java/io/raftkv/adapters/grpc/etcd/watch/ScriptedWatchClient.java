package io.raftkv.adapters.grpc.etcd.watch;

import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.adapters.grpc.etcd.call.ScriptedClient;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.protocol.etcd.WatchResponse;
import java.time.Duration;

/** A scripted client of a watch stream. */
final class ScriptedWatchClient extends ScriptedClient<WatchRequest, WatchResponse> {
  ScriptedWatchClient(ServedEtcd served) {
    this(served, Duration.ofSeconds(5));
  }

  ScriptedWatchClient(ServedEtcd served, Duration progressInterval) {
    ResponseHeaders responseHeaders =
        new ResponseHeaders(
            served.cluster, served.useCases.node(), served.useCases.admissionControl().scheduler());
    open(
        served,
        new EtcdWatchService(responseHeaders, served.cluster, System::nanoTime, progressInterval)
            ::watch);
  }

  void send(WatchRequest.Builder request) {
    send(request.build());
  }
}
