package io.raftkv.adapters.grpc.etcd.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.protocol.etcd.AlarmRequest;
import io.raftkv.protocol.etcd.TxnRequest;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Any body of a request is read as messages of etcd, or refused as an invalid argument. */
final class EtcdJsonFuzzTest {
  private static final List<String> WORDS =
      List.of(
          "[",
          "{",
          "\"",
          ",",
          "null",
          "\\u0000",
          "\\ud800",
          "1e999999999",
          "1e-999999999",
          "-1",
          "9".repeat(999));

  @Test
  void anyTransactionIsReadOrRefused() throws Exception {
    String body =
        """
        {"compare":[{"key":"YQ==","target":"MOD","result":1,"mod_revision":"7"}],
         "success":[{"request_txn":{"success":[{"request_put":{"key":"YQ==","lease":5}}]}}],
         "failure":[{"request_range":{"key":"YQ==","keys_only":true}}],"other":[[{}]]}""";
    Fuzzer.run(new Bodies(TxnRequest.getDefaultInstance(), false, body), 1_000);
  }

  @Test
  void anyStreamIsReadOrRefused() throws Exception {
    String body =
        """
        {"create_request":{"key":"YQ==","start_revision":3,"filters":["NOPUT",1]}}
        {"progress_request":{}} {"cancel_request":{"watch_id":"1"}}""";
    Fuzzer.run(new Bodies(WatchRequest.getDefaultInstance(), true, body), 1_000);
  }

  @Test
  void anyUnsignedNumberIsReadOrRefused() throws Exception {
    String body = "{\"memberID\":1234567890123,\"action\":\"GET\"}";
    Fuzzer.run(new Bodies(AlarmRequest.getDefaultInstance(), false, body), 500);
  }

  /** The bodies of one method. */
  private record Bodies(Message prototype, boolean several, String sample)
      implements FuzzTarget<List<Message>> {
    @Override
    public List<byte[]> samples() {
      return List.of(sample.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public List<String> words() {
      return WORDS;
    }

    @Override
    public @Nullable List<Message> parse(byte[] input) {
      try {
        return EtcdJson.parse(new String(input, StandardCharsets.UTF_8), prototype, several);
      } catch (EtcdException refused) {
        assertEquals(Status.Code.INVALID_ARGUMENT, refused.status().getCode());
        return null;
      }
    }

    @Override
    public void check(List<Message> messages) {
      for (Message message : messages) {
        assertEquals(List.of(message), EtcdJson.parse(EtcdJson.print(message), prototype, false));
      }
    }

    /** Protobuf's parser throws and catches exceptions for single values, which leaves garbage. */
    @Override
    public long allocationMax(int inputBytes) {
      return (256 << 10) + 4_000L * inputBytes;
    }
  }
}
