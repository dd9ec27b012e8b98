package io.raftkv.adapters.grpc.etcd;

import io.grpc.Status;

/** An error that becomes the response. It has no stack trace, since no code is at fault. */
final class EtcdException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Status status;

  EtcdException(Status status) {
    super(status.getDescription(), null, false, false);
    this.status = status;
  }

  Status status() {
    return status;
  }
}
