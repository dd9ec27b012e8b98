package io.raftkv.adapters.raft.message;

import io.raftkv.application.api.admin.Registration;
import io.raftkv.application.syntax.PeerSocket;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The form of registrations in the log and in messages: {@code NUMBER,NAME,ROLE,URL...}, with
 * semicolons between several. The number is hexadecimal.
 */
public final class RegistrationText {
  private static final String LEARNER = "learner";
  private static final int FIRST_URL = 3;

  private RegistrationText() {}

  public static String of(List<Registration> registrations) {
    return registrations.stream()
        .map(
            one ->
                String.join(
                    ",",
                    Long.toHexString(one.number()),
                    one.nodeId(),
                    one.learner() ? LEARNER : "voter",
                    one.urls().stream().map(PeerSocket::encode).collect(Collectors.joining(","))))
        .collect(Collectors.joining(";"));
  }

  /**
   * Parses the result of {@link #of}.
   *
   * @throws IllegalArgumentException if the text is anything else
   */
  public static List<Registration> parse(String text) {
    return text.isEmpty()
        ? List.of()
        : Stream.of(text.split(";", -1)).map(RegistrationText::one).toList();
  }

  private static Registration one(String text) {
    List<String> fields = List.of(text.split(",", -1));
    List<String> urls =
        fields.subList(FIRST_URL, fields.size()).stream().map(PeerSocket::decode).toList();
    return new Registration(
        Long.parseUnsignedLong(fields.get(0), 16),
        fields.get(1),
        fields.get(2).equals(LEARNER),
        urls);
  }
}
