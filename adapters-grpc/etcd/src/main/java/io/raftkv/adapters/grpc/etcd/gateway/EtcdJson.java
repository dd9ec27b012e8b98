package io.raftkv.adapters.grpc.etcd.gateway;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonStreamParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The JSON form of etcd's messages: 64-bit numbers are strings, bytes are Base64, and zero fields
 * are left out.
 */
final class EtcdJson {
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

  private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

  /**
   * The most values in a request. The parser builds a tree, in which a value of two characters
   * takes about 80 bytes. Only a nest of transactions with some 30,000 comparisons has more.
   */
  private static final int VALUES_MAX = 100_000;

  private EtcdJson() {}

  static String print(Message message) {
    try {
      return PRINTER.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("only an Any can be unprintable", e);
    }
  }

  /** Prints a message that may be long. */
  static void print(Message message, JsonBody body) {
    try {
      PRINTER.appendTo(message, body);
    } catch (IOException e) {
      throw new IllegalStateException("only an Any can be unprintable", e);
    }
  }

  /**
   * Reads the messages of a request: one, or several in a row for a stream. An empty text is an
   * empty message.
   */
  static List<Message> parse(String text, Message prototype, boolean several) {
    if (mostValuesIn(text) > VALUES_MAX) {
      throw new EtcdException(
          Status.INVALID_ARGUMENT.withDescription(
              "the JSON has more than " + VALUES_MAX + " values"));
    }
    try {
      List<Message> messages = new ArrayList<>();
      if (several) {
        JsonStreamParser each = new JsonStreamParser(text);
        while (each.hasNext()) {
          messages.add(parse(each.next().toString(), prototype));
        }
      } else {
        messages.add(text.isBlank() ? prototype : parse(text, prototype));
      }
      return messages;
    } catch (InvalidProtocolBufferException | JsonParseException e) {
      throw new EtcdException(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
    }
  }

  /** Each value within another follows one of these characters, which Base64 does not use. */
  private static int mostValuesIn(String text) {
    int count = 0;
    for (char mark : "{[,;".toCharArray()) {
      for (int at = text.indexOf(mark); at >= 0; at = text.indexOf(mark, at + 1)) {
        count++;
      }
    }
    return count;
  }

  private static Message parse(String text, Message prototype)
      throws InvalidProtocolBufferException {
    Message.Builder message = prototype.newBuilderForType();
    PARSER.merge(text, message);
    return message.build();
  }

  /** Returns one message of a stream in its envelope. */
  static String result(String json) {
    return "{\"result\":" + json + "}";
  }

  /** Returns an error, with all the fields by which clients of several versions know it. */
  static String error(Status status) {
    return fields(status).toString();
  }

  private static JsonObject fields(Status status) {
    String text = String.valueOf(status.getDescription());
    JsonObject error = new JsonObject();
    error.addProperty("error", text);
    error.addProperty("code", status.getCode().value());
    error.addProperty("message", text);
    return error;
  }

  /**
   * Returns an error that ends a stream after its first message. APISIX reads the status of HTTP
   * from it, because the stream began with status 200.
   */
  static String lateError(Status status) {
    HttpResponseStatus http = HttpResponseStatus.valueOf(JsonServer.httpStatus(status));
    JsonObject error = fields(status);
    error.addProperty("grpc_code", status.getCode().value());
    error.addProperty("http_code", http.code());
    error.addProperty("http_status", http.reasonPhrase());
    JsonObject line = new JsonObject();
    line.add("error", error);
    return line.toString();
  }
}
