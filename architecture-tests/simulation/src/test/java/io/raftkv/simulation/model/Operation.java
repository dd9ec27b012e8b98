package io.raftkv.simulation.model;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.domain.command.RequestId;
import io.raftkv.simulation.engine.Simulator;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One request of a client with all its attempts. Only a request with an id has several. */
public final class Operation {
  final int number;
  final SimulatedUser user;
  final KvRequest<?> request;

  /**
   * The time to live of the keys that get a deadline; zero if they get their old deadlines back.
   */
  final Duration timeToLive;

  /** The state of the model when the request was first sent. */
  final int invoked;

  final long invokedNanos;
  final long invokedMillis;

  /** The attempts that may have an effect: all but those that were refused. */
  int attemptsInDoubt;

  /** The state at the first reply that says what the request did; -1 before. */
  int decided = -1;

  /** The state at the last reply of any kind. */
  int lastReply;

  /** The step that the request has made, once a reply has shown which. */
  Timeline.@Nullable Step step;

  Operation(
      int number,
      SimulatedUser user,
      KvRequest<?> request,
      Duration timeToLive,
      Timeline timeline,
      Simulator simulator) {
    this.number = number;
    this.user = user;
    this.request = request;
    this.timeToLive = timeToLive;
    this.invoked = timeline.now();
    this.invokedNanos = simulator.nanos();
    this.invokedMillis = simulator.millis();
  }

  public SimulatedUser user() {
    return user;
  }

  public KvRequest<?> request() {
    return request;
  }

  public boolean isDecided() {
    return decided >= 0;
  }

  public boolean mayBeRepeated() {
    return id() != null;
  }

  public @Nullable RequestId id() {
    return request instanceof KvRequest.Write<?> write ? write.id() : null;
  }

  @Override
  public String toString() {
    return "#" + number + " " + user.userName() + " " + Descriptions.of(request);
  }
}
