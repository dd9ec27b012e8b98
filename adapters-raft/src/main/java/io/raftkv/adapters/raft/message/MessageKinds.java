package io.raftkv.adapters.raft.message;

import io.raftkv.adapters.raft.link.Frame;
import io.raftkv.adapters.raft.link.Payload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** The kinds of request frames between nodes, and the encoding of their payloads. */
public final class MessageKinds {
  /** A {@link PeerMessage} after the name of its group (its length u8, and UTF-8). */
  public static final byte MESSAGE = Frame.FIRST_FREE;

  /** A request for a snapshot, in the form of a {@link #MESSAGE}. */
  public static final byte SNAPSHOT = Frame.FIRST_FREE + 1;

  // Raft's own messages, as Apache Ratis defines them.
  public static final byte VOTE = Frame.FIRST_FREE + 2;
  public static final byte ELECTION = Frame.FIRST_FREE + 3;
  public static final byte APPEND = Frame.FIRST_FREE + 4;
  public static final byte INSTALL = Frame.FIRST_FREE + 5;

  private MessageKinds() {}

  public static Payload message(String group, byte[] message) {
    byte[] name = group.getBytes(StandardCharsets.UTF_8);
    return Payload.of(new byte[] {(byte) name.length}, name, message);
  }

  public static String group(byte[] payload) throws IOException {
    int length = payload.length == 0 ? 0 : payload[0] & 0xFF;
    if (payload.length <= length) {
      throw new IOException("a message ends within the name of its group");
    }
    return new String(payload, 1, length, StandardCharsets.UTF_8);
  }

  public static byte[] message(byte[] payload) {
    int start = 1 + (payload[0] & 0xFF);
    byte[] message = new byte[payload.length - start];
    System.arraycopy(payload, start, message, 0, message.length);
    return message;
  }

  public static Payload of(MessageLite message) {
    int size = message.getSerializedSize();
    return new Payload() {
      @Override
      public int size() {
        return size;
      }

      @Override
      public void writeTo(ByteBuffer out) throws IOException {
        CodedOutputStream coded = CodedOutputStream.newInstance(out);
        message.writeTo(coded);
        coded.flush();
      }
    };
  }

  /** Parses the message. Its values keep referring to the payload, which saves a copy. */
  public static <T> T parse(Parser<T> parser, byte[] payload)
      throws InvalidProtocolBufferException {
    var in = UnsafeByteOperations.unsafeWrap(payload).newCodedInput();
    in.enableAliasing(true);
    return parser.parseFrom(in);
  }
}
