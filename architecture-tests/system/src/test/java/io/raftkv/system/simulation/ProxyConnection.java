package io.raftkv.system.simulation;

import io.raftkv.adapters.raft.link.Frame;
import io.raftkv.adapters.raft.message.MessageKinds;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.system.harness.Await;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.function.CheckedConsumer;
import org.apache.ratis.util.function.CheckedRunnable;
import org.jspecify.annotations.Nullable;

/**
 * One connection through a node's proxy. It shows each vote and append to the {@link RaftRules},
 * and then passes the frame on as its {@link Link} says.
 */
final class ProxyConnection {
  private static final byte[] MAGIC = "RKVLINK1".getBytes(StandardCharsets.US_ASCII);
  private static final byte HELLO = 0;
  private static final byte RESPONSE = 1;
  private static final int HEAD_BYTES = 1 + Long.BYTES;
  private static final int DELAY_MILLIS_MAX = 60;
  private static final int REPEAT_MILLIS_MAX = 400;

  private final Socket fromCaller;
  private final Socket toTarget = new Socket();
  private final SimulatedNode target;
  private final SimulatedNetwork network;
  private final RaftRules rules;
  private final Trace trace;
  private final Random random;

  /** The checks of the responses to Raft's requests, by the request's id. */
  private final Map<Long, CheckedConsumer<byte[], IOException>> checks = new ConcurrentHashMap<>();

  private final Set<Long> unconfirmed = ConcurrentHashMap.newKeySet(); // appends with entries
  private volatile @Nullable SimulatedNode caller; // null until a request names it
  private volatile boolean hasDropped;

  /** A {@link Frame}, which only its own package can create. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Message(byte kind, long id, byte[] payload) {
    static Message read(DataInputStream in) throws IOException {
      byte[] payload = new byte[in.readInt() - HEAD_BYTES];
      Message message = new Message(in.readByte(), in.readLong(), payload);
      in.readFully(payload);
      return message;
    }

    void write(Socket to) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + HEAD_BYTES + payload.length);
      bytes.putInt(HEAD_BYTES + payload.length).put(kind).putLong(id).put(payload);
      synchronized (to) {
        to.getOutputStream().write(bytes.array());
      }
    }
  }

  ProxyConnection(
      Socket fromCaller,
      SimulatedNode target,
      SimulatedNetwork network,
      RaftRules rules,
      Trace trace,
      Random random) {
    this.fromCaller = fromCaller;
    this.target = target;
    this.network = network;
    this.rules = rules;
    this.trace = trace;
    this.random = random;
  }

  boolean connects(SimulatedNode node) {
    return node.equals(target) || node.equals(caller);
  }

  boolean hasDropped() {
    return hasDropped;
  }

  /** Passes frames on until the connection ends. */
  void run() {
    closeOnFailure(this::passRequests);
  }

  private void passRequests() throws IOException {
    DataInputStream requests = input(fromCaller);
    if (!Arrays.equals(requests.readNBytes(MAGIC.length), MAGIC)) {
      throw new IOException("the caller speaks another protocol");
    }
    // The proxy greets even for a node that is down, or the caller would try gRPC.
    new Message(HELLO, 0, new byte[0]).write(fromCaller);
    toTarget.connect(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), target.port()));
    toTarget.getOutputStream().write(MAGIC);
    DataInputStream responses = input(toTarget);
    var _ = Message.read(responses);
    Thread.startVirtualThread(() -> closeOnFailure(() -> passResponses(responses)));
    while (true) {
      Message request = Message.read(requests);
      inspect(request);
      SimulatedNode from = caller;
      pass(request, from == null ? new Link() : network.link(from, target), toTarget);
    }
  }

  private void passResponses(DataInputStream responses) throws IOException {
    while (true) {
      Message response = Message.read(responses);
      var check = checks.get(response.id());
      if (check != null && response.kind() == RESPONSE) {
        check.accept(response.payload());
      }
      SimulatedNode to = caller;
      pass(response, to == null ? new Link() : network.link(target, to), fromCaller);
    }
  }

  private void inspect(Message request) throws IOException {
    switch (request.kind()) {
      case MessageKinds.APPEND -> {
        var append = AppendEntriesRequestProto.parseFrom(request.payload());
        var check = rules.appendSent(identify(append.getServerRequest()), target, append);
        checks.put(request.id(), bytes -> check.accept(AppendEntriesReplyProto.parseFrom(bytes)));
        if (append.getEntriesCount() > 0) {
          unconfirmed.add(request.id());
        }
      }
      case MessageKinds.VOTE -> {
        var vote = RequestVoteRequestProto.parseFrom(request.payload());
        var check = rules.voteRequested(identify(vote.getServerRequest()), target, vote);
        checks.put(request.id(), bytes -> check.accept(RequestVoteReplyProto.parseFrom(bytes)));
      }
      case MessageKinds.ELECTION, MessageKinds.INSTALL -> checks.put(request.id(), _ -> {});
      case MessageKinds.SNAPSHOT -> trace.count(Event.SNAPSHOT_FETCHED);
      case MessageKinds.MESSAGE -> identify(MessageKinds.message(request.payload()));
      default -> {} // a test of the connection
    }
  }

  private SimulatedNode identify(RaftRpcRequestProto header) {
    SimulatedNode node = network.node(header.getRequestorId().toStringUtf8());
    caller = node;
    return node;
  }

  private void identify(byte[] message) {
    try {
      if (caller == null && PeerMessage.of(message) instanceof PeerMessage.Report(var report)) {
        caller = network.node(report.nodeId());
      }
    } catch (MalformedBytesException e) {
      trace.fail(target + " is sent a malformed message: " + e);
    }
  }

  private void pass(Message message, Link link, Socket to) throws IOException {
    link.partition().await();
    boolean isRaft = checks.containsKey(message.id());
    if (isRaft && link.repeats().isOn() && random.nextBoolean()) {
      trace.count(Event.FRAME_REPEATED);
      deliverLater(message, to, REPEAT_MILLIS_MAX);
    }
    if (isRaft && link.drops().isOn() && random.nextInt(3) == 0) {
      trace.count(Event.FRAME_DROPPED);
      hasDropped = true;
    } else if (isRaft && link.delays().isOn() && random.nextBoolean()) {
      trace.count(Event.FRAME_DELAYED);
      deliverLater(message, to, DELAY_MILLIS_MAX);
    } else {
      deliver(message, to);
    }
  }

  private void deliverLater(Message message, Socket to, int millisMax) {
    Duration delay = Duration.ofMillis(random.nextInt(millisMax));
    Thread.startVirtualThread(
        () -> {
          Await.pass(delay);
          closeOnFailure(() -> deliver(message, to));
        });
  }

  private void deliver(Message message, Socket to) throws IOException {
    message.write(to);
    if (to.equals(fromCaller)) {
      unconfirmed.remove(message.id());
    }
  }

  private static DataInputStream input(Socket socket) throws IOException {
    socket.setTcpNoDelay(true);
    return new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  private void closeOnFailure(CheckedRunnable<IOException> step) {
    try {
      step.run();
    } catch (IOException e) {
      close();
    } catch (RuntimeException e) {
      trace.fail("the proxy of " + target + " has failed: " + e);
    }
  }

  /** Ends the connection, unless its caller is still unknown. */
  void reset() {
    if (caller != null) {
      if (!unconfirmed.isEmpty()) {
        trace.count(Event.RESPONSE_LOST_IN_RESET);
      }
      close();
    }
  }

  private void close() {
    IOUtils.cleanup(null, fromCaller, toTarget);
  }
}
