package io.raftkv.member;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.raftkv.testkit.LoopbackPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** The members of one cluster in the JVM of a test. */
final class Members implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Path folder;
  private final String list;
  private final List<RaftKvMember> started = new ArrayList<>();

  Members(Path folder, String... voters) {
    this.folder = folder;
    list =
        Arrays.stream(voters).map(name -> name + "=" + address()).collect(Collectors.joining(","));
  }

  static String address() {
    return "127.0.0.1:" + LoopbackPort.next();
  }

  MemberBuilder builder(String name) {
    return builder(name, name);
  }

  MemberBuilder builder(String name, String directory) {
    return RaftKvMember.builder(name, folder.resolve(directory)).members(list);
  }

  RaftKvMember start(MemberBuilder builder) {
    started.add(builder.start());
    return started.getLast();
  }

  static RaftKvMember ready(RaftKvMember member) {
    member.ready().orTimeout(TIMEOUT.toSeconds(), SECONDS).join();
    return member;
  }

  static void await(String what, BooleanSupplier condition) {
    for (long began = System.nanoTime(); !condition.getAsBoolean(); ) {
      if (System.nanoTime() - began > TIMEOUT.toNanos()) {
        throw new AssertionError("not in time: " + what);
      }
      LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
    }
  }

  @Override
  public void close() {
    started.forEach(RaftKvMember::close);
  }
}
