package io.raftkv.adapters.http.routes.common;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.domain.command.Command;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The text of a lease's id: 16 hexadecimal digits. Requests may leave out leading zeros. */
public final class LeaseId {
  private LeaseId() {}

  public static String format(long id) {
    return HexFormat.of().toHexDigits(id);
  }

  /**
   * Parses the id of a lease.
   *
   * @throws RequestException 400 {@code invalid_lease}
   */
  public static long parse(String text) {
    long id = number(text);
    if (id == 0) {
      throw RequestException.badRequest(
          "invalid_lease",
          "the id of a lease has up to 16 hexadecimal digits, and is not 0; POST /leases returns it");
    }
    return id;
  }

  /** Parses an optional id. Returns {@link Command#NO_LEASE} for null. */
  public static long parseOptional(@Nullable String text) {
    return text == null ? Command.NO_LEASE : parse(text);
  }

  /** Returns the lease in the field {@code lease}, or {@link Command#NO_LEASE} if it is missing. */
  public static long of(JsonNode object) {
    return parseOptional(RequestParser.text(object, "lease"));
  }

  /** Returns the lease to compare a key's lease with; the text 0 stands for no lease. */
  public static long compared(JsonNode comparison) {
    String text = RequestParser.text(comparison, "lease");
    return text != null && text.matches("0{1,16}")
        ? Command.NO_LEASE
        : parse(text == null ? "" : text);
  }

  /** Returns the number in the text, or 0 if it is none. */
  private static long number(String text) {
    return text.matches("[0-9a-fA-F]{1,16}") ? Long.parseUnsignedLong(text, 16) : 0;
  }
}
