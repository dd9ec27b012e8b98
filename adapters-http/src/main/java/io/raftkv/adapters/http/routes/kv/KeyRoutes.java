package io.raftkv.adapters.http.routes.kv;

import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.message.RequestLine;
import io.raftkv.adapters.http.routes.common.LeaseId;
import io.raftkv.adapters.http.routes.common.Preconditions;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.budget.ResponseSizes;
import io.raftkv.application.budget.ResponseValues;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Routes of {@code /keys/{key}}, which serve most requests and must be fast. */
public final class KeyRoutes {
  static final HttpString VERSION = new HttpString("X-Raft-Version");
  public static final HttpString REVISION = new HttpString("X-Raft-Revision");
  private static final HttpString AT = new HttpString("X-Raft-At");
  private static final HttpString LEASE = new HttpString("X-Raft-Lease");
  private static final HttpString LEADER = new HttpString("X-Raft-Leader");
  private static final HttpString STATE = new HttpString("X-Raft-State");

  private final NodeStatusProvider node;

  public KeyRoutes(NodeStatusProvider node) {
    this.node = node;
  }

  public void put(HttpCall call) {
    if (call.requestHeaders().contains(Headers.CONTENT_RANGE)) {
      throw RequestException.badRequest(
          "invalid_request", "a PUT replaces the whole value; send it without Content-Range");
    }
    Key key = RequestParser.key(call);
    Duration ttl = RequestParser.timeToLive(call.query().get("ttl"));
    long lease = LeaseId.parseOptional(call.query().get("lease"));
    Precondition precondition = Preconditions.ofPut(call.requestHeaders());
    call.body(
        bytes ->
            call.await(
                put(
                    call,
                    key,
                    Value.wrap(bytes),
                    ttl,
                    precondition,
                    lease,
                    RequestParser.id(call, bytes)),
                reply -> applied(call, reply, outcome -> written(call, outcome))));
  }

  /** Writes a key. Its time to live begins now. */
  static CompletableFuture<WriteReply> put(
      HttpCall call,
      Key key,
      Value value,
      @Nullable Duration ttl,
      Precondition precondition,
      long lease,
      @Nullable RequestId id) {
    long deadline = call.store().deadlines().after(ttl);
    return call.store().put(new Command.Put(key, value, deadline, precondition, lease), id);
  }

  private static void written(HttpCall call, Outcome outcome) {
    if (!(outcome instanceof Outcome.Written(long revision, long version))) {
      throw unexpected(outcome);
    }
    call.header(Headers.ETAG, tag(revision));
    call.header(VERSION, Long.toString(version));
    call.empty(201);
  }

  public void delete(HttpCall call) {
    RequestId id = RequestParser.id(call);
    Key key = RequestParser.storedKey(call);
    Precondition precondition = Preconditions.ofDelete(call.requestHeaders());
    call.await(
        call.store().delete(key, precondition, id),
        reply -> applied(call, reply, outcome -> deleted(call, outcome)));
  }

  private static void deleted(HttpCall call, Outcome outcome) {
    if (!(outcome instanceof Outcome.Deleted)) {
      throw unexpected(outcome);
    }
    call.empty(204);
  }

  public void get(HttpCall call) {
    Key key = RequestParser.storedKey(call);
    Preconditions.OfGet conditions = Preconditions.ofGet(call.requestHeaders());
    call.await(
        call.reservation().read(() -> read(call, key), ResponseSizes::of, ResponseValues::of),
        granted -> {
          ReadReply reply = LongResponses.granted(granted);
          NodeStatus status = node.status();
          call.header(STATE, status.role());
          if (status.leaderHttpAddress() != null) {
            call.header(LEADER, status.leaderHttpAddress());
          }
          VersionedValue found = found(call, reply);
          if (found != null) {
            value(call, found, conditions);
          }
        });
  }

  private static void value(HttpCall call, VersionedValue found, Preconditions.OfGet conditions) {
    call.header(Headers.ETAG, tag(found.modRevision()));
    call.header(VERSION, Long.toString(found.version()));
    if (found.lease() != Command.NO_LEASE) {
      call.header(LEASE, LeaseId.format(found.lease()));
    }
    if (!conditions.allows(found.modRevision())) {
      Outcome failed = new Outcome.PreconditionFailed(0, found.version(), found.modRevision());
      call.fail(RequestException.of(Problems.of(new WriteReply.Applied(failed))));
    } else if (conditions.isKnown(found.modRevision())) {
      call.empty(304);
    } else {
      call.send(200, HttpCall.BYTES, found.value().asReadOnlyBuffer());
    }
  }

  /** Reads the key with the request's consistency, at its revision or time if it names one. */
  static CompletableFuture<ReadReply> read(HttpCall call, Key key) {
    ReadConsistency consistency = RequestParser.consistency(call.query());
    long atMillis = time(call);
    if (atMillis != 0) {
      return call.store().getAtTime(key, atMillis, consistency);
    }
    long revision = RequestParser.revision(call.query());
    return revision == 0
        ? call.store().get(key, consistency)
        : call.store().execute(new KvRequest.Get(key, revision, consistency, 0, true));
  }

  /** Returns the time of a read, or 0. A header confirms it. */
  static long time(HttpCall call) {
    long millis = RequestParser.time(call.query(), "at");
    if (millis != 0) {
      call.header(AT, Instant.ofEpochMilli(millis).toString());
    }
    return millis;
  }

  /** Returns the value that was read, or null if the call has been answered with an error. */
  static @Nullable VersionedValue found(HttpCall call, ReadReply reply) {
    switch (reply) {
      case ReadReply.Found(VersionedValue versioned, long storeRevision) -> {
        call.header(REVISION, Long.toString(storeRevision));
        return versioned;
      }
      case ReadReply.NotFound(long storeRevision) -> {
        call.header(REVISION, Long.toString(storeRevision));
        call.fail(notFound(call));
      }
      case ReadFailure failure -> call.fail(RequestException.of(Problems.of(failure)));
    }
    return null;
  }

  /** Returns the error for a missing key. A path like /keys/a/b/ttl may have meant another key. */
  static RequestException notFound(HttpCall call) {
    RequestException error = RequestException.of(Problems.keyNotFound());
    return hasPlainSlash(call) ? error.adding(call.route().endingHint()) : error;
  }

  /** Returns whether the key has a plain slash, in a path like /keys/{key}/ttl. */
  private static boolean hasPlainSlash(HttpCall call) {
    return RequestLine.path(call.exchange()).chars().filter(c -> c == '/').count() > 3;
  }

  /** Responds with the error of a failed write, or continues with the outcome. */
  static void applied(HttpCall call, WriteReply reply, Consumer<Outcome> then) {
    if (reply instanceof WriteReply.Applied(Outcome outcome) && !isFailure(outcome)) {
      then.accept(outcome);
      return;
    }
    if (reply instanceof WriteReply.Applied(Outcome.PreconditionFailed failed)
        && failed.currentRevision() > 0) {
      call.header(Headers.ETAG, tag(failed.currentRevision()));
    }
    call.fail(RequestException.of(Problems.of(reply)));
  }

  /** Returns whether the outcome is a failure that all kinds of writes share. */
  private static boolean isFailure(Outcome outcome) {
    return outcome instanceof Outcome.PreconditionFailed
        || outcome instanceof Outcome.RequestForgotten
        || outcome instanceof Outcome.RequestIdReused
        || outcome instanceof Outcome.TooManyClients
        || outcome instanceof Outcome.LeaseNotFound
        || outcome instanceof Outcome.KeyOfLock;
  }

  static IllegalStateException unexpected(Outcome outcome) {
    return new IllegalStateException("the store answered " + outcome.getClass().getSimpleName());
  }

  private static String tag(long revision) {
    return "\"" + revision + "\"";
  }
}
