package io.raftkv.adapters.grpc.etcd;

import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.protocol.etcd.WatchResponse;

/** A scripted client of a watch stream. */
final class ScriptedWatchClient extends ScriptedClient<WatchRequest, WatchResponse> {
  ScriptedWatchClient(ServedEtcd served) {
    ResponseHeaders heads = new ResponseHeaders(served.cluster, served.useCases.node());
    open(served, new EtcdWatchService(heads, served.cluster, System::nanoTime)::watch);
  }

  void send(WatchRequest.Builder request) {
    send(request.build());
  }
}
