package io.raftkv.testkit.syntax;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.syntax.ResumeTokens;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Any resume token is read or refused. The inputs are the bytes within the token's Base64. */
final class ResumeTokensFuzzTest implements FuzzTarget<ResumeToken> {
  private static final String VERSION = "w1";

  @Test
  void anyTokenIsReadOrRefused() throws Exception {
    Fuzzer.run(this, 5_000);
  }

  @Override
  public List<byte[]> samples() {
    var pending = List.of(new ResumeToken.PendingTransfer(new RangeTransfer(9, true), 17));
    var positions =
        List.of(
            new ResumeToken.ShardPosition(0, 1L << 52, 0), new ResumeToken.ShardPosition(7, 5, 3));
    return Stream.of(
            new ResumeToken(positions, pending),
            new ResumeToken(positions, List.of()),
            new ResumeToken(List.of(), pending))
        .map(token -> ResumeTokens.text(token, KeyRange.ALL).substring(VERSION.length()))
        .map(Base64.getUrlDecoder()::decode)
        .toList();
  }

  @Override
  public byte[] repair(byte[] input) {
    int end = input.length - Integer.BYTES;
    if (end >= 0) {
      CRC32C sum = new CRC32C();
      sum.update(input, 0, end);
      sum.update(new byte[2]); // the range of all keys has no bounds
      ByteBuffer.wrap(input).putInt(end, (int) sum.getValue());
    }
    return input;
  }

  @Override
  public @Nullable ResumeToken parse(byte[] input) {
    return ResumeTokens.parse(VERSION + Base64.getUrlEncoder().encodeToString(input), KeyRange.ALL);
  }

  @Override
  public void check(ResumeToken token) {
    assertEquals(token, ResumeTokens.parse(ResumeTokens.text(token, KeyRange.ALL), KeyRange.ALL));
  }
}
