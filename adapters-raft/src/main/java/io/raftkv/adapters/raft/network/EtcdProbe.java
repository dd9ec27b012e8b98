package io.raftkv.adapters.raft.network;

import io.raftkv.adapters.raft.link.ProbeSocket;
import io.raftkv.application.syntax.PeerAddress;
import io.raftkv.application.syntax.PeerSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Asks a peer port whether a member of a certain etcd cluster runs there. Thread-safe.
 *
 * @param tls the context with this node's peer certificate; null without peer TLS
 * @param source the address to call from; null if the system chooses
 * @param timeout the limit for each of up to four connections
 */
public record EtcdProbe(@Nullable SSLContext tls, @Nullable InetAddress source, Duration timeout) {
  private static final Pattern CLUSTER_ID =
      Pattern.compile("(?i)\r\nX-Etcd-Cluster-ID: *([0-9a-f]{1,16})\r\n");

  /** The answer of a peer. */
  public enum Answer {
    YES,
    /** Nothing listens, or RaftKV does, or an etcd of another cluster. */
    NO,
    /** The peer is unreachable or silent, refuses this node's TLS, or is an unknown program. */
    UNKNOWN
  }

  private interface Question {
    Answer ask(ProbeSocket socket) throws IOException;
  }

  /** Returns the name of a peer in messages. */
  public static String describe(String address) {
    return "the peer at " + Objects.requireNonNullElse(PeerSocket.pathOf(address), address);
  }

  /** Returns the warning about a peer that has answered {@link Answer#YES}. */
  public static String stillRunsAt(String address) {
    return describe(address) + " still runs etcd; stop it, or swap its program";
  }

  /** Asks the peer at {@code host:port}. Blocks. */
  public Answer ask(String address, long clusterId) {
    if (!PeerAddress.isValid(address)) {
      return Answer.UNKNOWN;
    }
    List<Question> questions = new ArrayList<>();
    if (tls != null) {
      questions.add(socket -> answerOf(socket.get("/members", tls), clusterId));
      questions.add(socket -> socket.greets(tls) ? Answer.NO : Answer.UNKNOWN);
    }
    questions.add(socket -> answerOf(socket.get("/members", null), clusterId));
    questions.add(socket -> socket.greets(null) ? Answer.NO : Answer.UNKNOWN);
    for (Question question : questions) {
      try (ProbeSocket socket = new ProbeSocket(address, timeout)) {
        Answer answer = socket.open(source) ? answerOn(socket, question) : Answer.NO;
        if (answer != Answer.UNKNOWN) {
          return answer;
        }
      } catch (IOException unreachable) {
        break;
      }
    }
    return Answer.UNKNOWN;
  }

  private static Answer answerOn(ProbeSocket socket, Question question) {
    try {
      return question.ask(socket);
    } catch (IOException notUnderstood) {
      return Answer.UNKNOWN;
    }
  }

  private static Answer answerOf(String head, long clusterId) {
    Matcher id = CLUSTER_ID.matcher(head);
    if (!id.find()) {
      return Answer.UNKNOWN;
    }
    return Long.parseUnsignedLong(id.group(1), 16) == clusterId ? Answer.YES : Answer.NO;
  }
}
