package io.raftkv.adapters.grpc.etcd.call;

import io.grpc.Status;

/**
 * An error of etcd's API that is sent to the client. It has no stack trace, since it indicates no
 * bug.
 */
public final class EtcdException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Status status;

  public EtcdException(Status status) {
    super(status.getDescription(), null, false, false);
    this.status = status;
  }

  public Status status() {
    return status;
  }
}
