package io.raftkv.member;

import io.raftkv.protocol.local.LocalTransport;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/** One run of a member: the methods of {@code MemberNode}, which another class loader has. */
interface MemberRun {
  LocalTransport transport();

  Map.@Nullable Entry<String, String> notReady();

  Map.@Nullable Entry<String, String> fatalCondition();

  void forwardMeters(BiConsumer<List<String>, List<DoubleSupplier>> receiver);

  void logFailure(String code, String message);

  void stop();

  void abort();
}
