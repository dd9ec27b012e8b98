package io.raftkv.adapters.raft.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.startsWith;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockStatic;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.options.PeerObserver;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.application.budget.SharedLimit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PeerConnectionTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final byte ECHO = Frame.FIRST_FREE;
  private static final byte HANG = Frame.FIRST_FREE + 1;
  private static final byte REFUSE = Frame.FIRST_FREE + 2;

  private final PeerThreads threads = new PeerThreads();
  private final CountDownLatch diskIsBack = new CountDownLatch(1);
  private final SharedLimit.Share unsent = new SharedLimit(1_000).newShare();
  private final PeerListener port;
  private final PeerConnection peerConnection;

  PeerConnectionTest() throws IOException {
    port =
        PeerListener.open(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new ConnectionLimit(8, 0, System::nanoTime),
            null,
            threads,
            this::response);
    peerConnection = new PeerConnection("127.0.0.1:" + port.number(), null, threads, unsent);
  }

  private void response(Frame request, ResponseSink responses) {
    switch (request.kind()) {
      case ECHO -> responses.respond(Payload.of(request.payload()));
      case HANG -> {
        try {
          diskIsBack.await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
        responses.respond(Payload.NONE);
      }
      default -> responses.refuse("nobody knows");
    }
  }

  @AfterEach
  void end() {
    diskIsBack.countDown();
    peerConnection.close();
    port.close();
    threads.close();
  }

  private CompletableFuture<byte[]> sendRequest(byte kind, byte[] request) {
    return peerConnection.sendRequest(kind, Payload.of(request), TIMEOUT);
  }

  @Test
  void theEndOfTheOtherNodeIsReportedRepeatedlyWithoutAFurtherRequest()
      throws InterruptedException {
    CountDownLatch lost = new CountDownLatch(3);
    peerConnection.onLoss(lost::countDown);
    var _ = sendRequest(ECHO, new byte[1]).join();
    assertEquals(3, lost.getCount());

    port.close();

    assertTrue(lost.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
  }

  @Test
  void aNodeThatAcceptsConnectionsButEndsThemIsNotLost() throws Exception {
    CountDownLatch lost = new CountDownLatch(1);
    CountDownLatch turnedAway = new CountDownLatch(3);
    ConnectionLimit full = mock();
    when(full.admit(any()))
        .thenReturn(mock())
        .thenAnswer(
            _ -> {
              turnedAway.countDown();
              return null;
            });
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    PeerListener.Service ending =
        (_, _) -> {
          throw new IOException("ends the connection");
        };
    try (PeerListener busy = PeerListener.open(anyPort, full, null, threads, ending);
        PeerConnection caller =
            new PeerConnection("127.0.0.1:" + busy.number(), null, threads, unsent)) {
      caller.onLoss(lost::countDown);
      var _ = caller.sendRequest(ECHO, Payload.NONE, TIMEOUT);

      assertTrue(turnedAway.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      assertEquals(1, lost.getCount());
    }
  }

  /** The system answers for a paused process until its backlog is full, and then nobody does. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeWithoutResponsesIsSilentOnlyIfItsMachineIs(boolean isMachineSilent) throws Exception {
    CountDownLatch silent = new CountDownLatch(1);
    List<Socket> sockets = new ArrayList<>();
    try (ServerSocket paused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var caller =
            new PeerConnection("127.0.0.1:" + paused.getLocalPort(), null, threads, unsent)) {
      paused.setSoTimeout((int) TIMEOUT.toMillis());
      caller.onSilence(silent::countDown);
      var _ = caller.sendRequest(ECHO, Payload.NONE, TIMEOUT);
      sockets.add(paused.accept());
      for (int i = 0; isMachineSilent && i < 2; i++) {
        sockets.add(new Socket(paused.getInetAddress(), paused.getLocalPort()));
      }
      ByteBuffer hello = ByteBuffer.allocate(Frame.HEAD_BYTES);
      hello.putInt(Frame.HEAD_BYTES - Integer.BYTES).put(Frame.HELLO);
      sockets.getFirst().getOutputStream().write(hello.array());

      if (isMachineSilent) {
        assertTrue(silent.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      } else {
        sockets.add(paused.accept());
        assertEquals(-1, sockets.getLast().getInputStream().read()); // the probe has ended
        assertEquals(1, silent.getCount());
      }
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  /** TCP has no route to a multicast address. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRefusalAtOneAddressSaysNothingAboutAnUnreachableOne(boolean isRefusalFirst)
      throws IOException {
    InetAddress refusing = InetAddress.ofLiteral("127.0.0.2");
    InetAddress unreachable = InetAddress.ofLiteral("224.0.0.1");
    NetworkInterface card = mock();
    InetAddress own = InetAddress.ofLiteral("192.0.2.1");
    when(card.inetAddresses()).thenAnswer(_ -> Stream.of(own));
    try (var names = mockStatic(InetAddress.class, CALLS_REAL_METHODS);
        var cards = mockStatic(NetworkInterface.class);
        var probe = new ProbeSocket("n2.test:" + port.number(), TIMEOUT);
        var withoutNetwork = new ProbeSocket("n2.test:" + port.number(), TIMEOUT)) {
      names
          .when(() -> InetAddress.getAllByName(startsWith("n2")))
          .thenReturn(
              isRefusalFirst
                  ? new InetAddress[] {refusing, unreachable}
                  : new InetAddress[] {unreachable, refusing});
      cards
          .when(NetworkInterface::networkInterfaces)
          .thenReturn(Stream.of(card))
          .thenReturn(Stream.of());

      assertThrows(SocketException.class, () -> probe.open(null));
      assertFalse(withoutNetwork.open(null));
    }
  }

  @Test
  void eachAddressOfANameIsTried() throws IOException {
    InetAddress[] addresses = {
      InetAddress.ofLiteral("127.0.0.2"), InetAddress.getLoopbackAddress()
    };
    try (var names = mockStatic(InetAddress.class, CALLS_REAL_METHODS);
        var named = new PeerConnection("n2.test:" + port.number(), null, threads, unsent);
        var probe = new ProbeSocket("n2.test:" + port.number(), TIMEOUT)) {
      names.when(() -> InetAddress.getAllByName(startsWith("n2"))).thenReturn(addresses);

      named.dial().close();
      assertTrue(probe.open(null) && probe.greets(null));
    }
  }

  @Test
  void responsesBelongToTheirRequests() {
    List<CompletableFuture<byte[]>> responses = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      responses.add(sendRequest(ECHO, String.valueOf(i).getBytes(UTF_8)));
    }
    for (int i = 0; i < responses.size(); i++) {
      assertEquals(String.valueOf(i), new String(responses.get(i).join(), UTF_8));
    }
  }

  /** The socket takes such frames in many steps, while further ones are sent. */
  @Test
  void largeFramesArriveWhole() {
    List<byte[]> requests = new ArrayList<>();
    List<CompletableFuture<byte[]>> responses = new ArrayList<>();
    Random random = new Random(1);
    for (int size : new int[] {0, 1, 64 << 10, 5 << 20, 7, 3 << 20, 65_523, 65_524}) {
      byte[] request = new byte[size];
      random.nextBytes(request);
      requests.add(request);
      responses.add(sendRequest(ECHO, request));
    }
    for (int i = 0; i < requests.size(); i++) {
      assertArrayEquals(requests.get(i), responses.get(i).join());
    }
  }

  /** A node whose disk hangs still votes for another leader, and reports its status. */
  @Test
  void requestThatHangsDoesNotHoldUpOthers() {
    CompletableFuture<byte[]> hanging = sendRequest(HANG, new byte[0]);
    assertEquals(3, sendRequest(ECHO, new byte[3]).join().length);
    CompletableFuture<byte[]> second = sendRequest(HANG, new byte[0]);
    assertEquals(4, sendRequest(ECHO, new byte[4]).join().length);
    assertFalse(hanging.isDone() || second.isDone());
    diskIsBack.countDown();
    assertEquals(0, hanging.join().length + second.join().length);
  }

  private static PeerConnectionException error(CompletableFuture<byte[]> response) {
    return assertInstanceOf(
        PeerConnectionException.class,
        assertThrows(CompletionException.class, response::join).getCause());
  }

  @Test
  void refusalsAndTimeoutsNameTheirReason() {
    assertEquals("nobody knows", error(sendRequest(REFUSE, new byte[0])).getMessage());
    CompletableFuture<byte[]> late =
        peerConnection.sendRequest(HANG, Payload.NONE, Duration.ofMillis(50));
    assertEquals("timed out", error(late).getMessage());
  }

  @Test
  void connectionIsOpenedAgainAfterItsEnd() throws IOException {
    assertEquals(1, sendRequest(ECHO, new byte[1]).join().length);
    int number = port.number();
    CompletableFuture<byte[]> open = sendRequest(HANG, new byte[0]);
    port.close();
    assertEquals(true, error(open).wasSent());
    assertFalse(error(sendRequest(ECHO, new byte[1])).wasSent());
    try (PeerListener again =
        PeerListener.open(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), number),
            new ConnectionLimit(8, 0, System::nanoTime),
            null,
            threads,
            this::response)) {
      assertEquals(2, sendRequest(ECHO, new byte[2]).join().length);
      assertEquals(number, again.number());
    }
  }

  /** Each round is one chance that the listener's thread is still in the system's accept. */
  @Test
  void aClosedPortRefusesAtOnce() throws IOException {
    InetAddress host = InetAddress.getLoopbackAddress();
    for (int round = 0; round < 200; round++) {
      ConnectionLimit limit = new ConnectionLimit(8, 0, System::nanoTime);
      PeerListener closing =
          PeerListener.open(new InetSocketAddress(host, 0), limit, null, threads, this::response);
      try (closing;
          var caller = new PeerConnection("127.0.0.1:" + closing.number(), null, threads, unsent)) {
        caller.dial().close();
      }
      assertThrows(ConnectException.class, () -> new Socket(host, closing.number()).close());
    }
  }

  /** A server of gRPC takes the greeting for broken HTTP/2, and ends the connection. */
  @Test
  void aServerThatDoesNotGreetIsRecognized() throws Exception {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        PeerConnection toOther =
            new PeerConnection("127.0.0.1:" + other.getLocalPort(), null, threads, unsent)) {
      CompletableFuture<byte[]> response = toOther.sendRequest(ECHO, Payload.NONE, TIMEOUT);
      try (Socket connection = other.accept();
          InputStream in = connection.getInputStream();
          OutputStream out = connection.getOutputStream()) {
        assertArrayEquals(PeerConnection.MAGIC, in.readNBytes(PeerConnection.MAGIC.length));
        out.write(new byte[] {0, 0, 8, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}); // a GOAWAY
      }
      assertInstanceOf(NoGreetingException.class, error(response).getCause());
    }
  }

  @Test
  void requestsForAStoppedNodeCountUntilTheConnectionEnds() throws Exception {
    try (ServerSocket stopped = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        PeerConnection caller =
            new PeerConnection("127.0.0.1:" + stopped.getLocalPort(), null, threads, unsent)) {
      CompletableFuture<byte[]> response =
          caller.sendRequest(ECHO, Payload.of(new byte[2_000]), TIMEOUT);
      assertTrue(unsent.isExceeded());
      stopped.accept().close();
      assertThrows(CompletionException.class, response::join);
      assertFalse(unsent.isExceeded());
    }
  }

  @Test
  void requestsThatWereSentCountNoLonger() {
    var _ = sendRequest(ECHO, new byte[16 << 20]).join();
    var _ = sendRequest(ECHO, new byte[1]).join();
    assertFalse(unsent.isExceeded());
  }

  @Test
  void aOneWayRequestGetsNoResponse() {
    assertFalse(peerConnection.sendOneWay(ECHO, Payload.NONE), "it opens no connection");
    var _ = sendRequest(ECHO, new byte[1]).join();
    List<Integer> sent = new CopyOnWriteArrayList<>();
    List<Integer> received = new CopyOnWriteArrayList<>();
    peerConnection.observe(
        new PeerObserver() {
          @Override
          public void sent(int bytes) {
            sent.add(bytes);
          }

          @Override
          public void received(int bytes) {
            received.add(bytes);
          }
        });

    assertTrue(peerConnection.sendOneWay(ECHO, Payload.of(new byte[7])));
    var _ = sendRequest(ECHO, new byte[1]).join();

    assertTrue(sent.contains(Frame.HEAD_BYTES + 7));
    assertTrue(received.contains(Frame.HEAD_BYTES + 1));
    assertFalse(received.contains(Frame.HEAD_BYTES + 7));
  }
}
