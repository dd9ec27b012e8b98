package io.raftkv.client;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.raftkv.protocol.v1.RequestId;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The description of a call: its method, its request, and the meaning of its responses.
 *
 * @param anonymous whether the call carries no credentials
 * @param weight the number of remembered requests that a server counts for the write
 * @param request creates the request from the id of the write; called once
 * @param toResult converts a successful response to the result
 * @param expected converts an expected refusal to the result; returns null for a failure
 */
record CallSpec<Q extends MessageLite, R, T extends @Nullable Object>(
    MethodDescriptor<Q, R> method,
    CallKind kind,
    boolean anonymous,
    int weight,
    Function<RequestId, Q> request,
    Function<R, T> toResult,
    Function<AttemptFailure, @Nullable T> expected) {

  static <Q extends MessageLite, R, T extends @Nullable Object> CallSpec<Q, R, T> read(
      MethodDescriptor<Q, R> method, Q request, Function<R, T> toResult) {
    return new CallSpec<>(
        method, CallKind.READ, false, 0, id -> request, toResult, failure -> null);
  }

  /** Creates a read without credentials. */
  static <Q extends MessageLite, R, T extends @Nullable Object> CallSpec<Q, R, T> anonymous(
      MethodDescriptor<Q, R> method, Q request, Function<R, T> toResult) {
    return new CallSpec<>(method, CallKind.READ, true, 0, id -> request, toResult, failure -> null);
  }

  static <Q extends MessageLite, R, T extends @Nullable Object> CallSpec<Q, R, T> write(
      MethodDescriptor<Q, R> method, Function<RequestId, Q> request, Function<R, T> toResult) {
    return new CallSpec<>(method, CallKind.WRITE, false, 1, request, toResult, failure -> null);
  }

  static <Q extends MessageLite, R, T extends @Nullable Object> CallSpec<Q, R, T> change(
      MethodDescriptor<Q, R> method, Q request, Function<R, T> toResult) {
    return new CallSpec<>(
        method, CallKind.CHANGE, false, 0, id -> request, toResult, failure -> null);
  }

  static <Q extends MessageLite, R, T extends @Nullable Object> CallSpec<Q, R, T> repeatable(
      MethodDescriptor<Q, R> method, Q request, Function<R, T> toResult) {
    return new CallSpec<>(
        method, CallKind.REPEATABLE, false, 0, id -> request, toResult, failure -> null);
  }

  CallSpec<Q, R, T> weighing(int requests) {
    return new CallSpec<>(method, kind, anonymous, requests, request, toResult, expected);
  }

  CallSpec<Q, R, T> expecting(Function<AttemptFailure, @Nullable T> refusal) {
    return new CallSpec<>(method, kind, anonymous, weight, request, toResult, refusal);
  }
}
