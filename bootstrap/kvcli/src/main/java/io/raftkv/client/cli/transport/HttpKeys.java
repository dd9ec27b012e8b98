package io.raftkv.client.cli.transport;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.ByteSequence;
import io.raftkv.client.DeletedRange;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.JsonText;
import io.raftkv.client.cli.io.PlainJson;
import java.net.http.HttpHeaders;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Access to keys over HTTP. */
public final class HttpKeys implements KvTransport {
  private static final byte[] NOTHING = {};
  private static final int CONFLICT = 409;
  private static final int PRECONDITION_FAILED = 412;
  private static final String STALE = "consistency=stale";

  private final HttpTransport server;
  private final KeyEncoding encoding;
  private @Nullable Instant at;

  public HttpKeys(HttpTransport server, KeyEncoding encoding) {
    this.server = server;
    this.encoding = encoding;
  }

  public static String path(String key) {
    return "/keys/" + HttpTransport.escaped(key);
  }

  private String target(String key, String after) {
    return encoding.target("/keys/", key, after);
  }

  @Override
  public Instant now() {
    return server.call("GET", "/time", NOTHING).storeTime();
  }

  @Override
  public KvTransport writing(CommandChange change) {
    server.writing(change);
    return this;
  }

  @Override
  public void readAt(Instant time) {
    at = time;
  }

  @Override
  public @Nullable Found get(String key, boolean stale, long revision) {
    List<String> parameters = new ArrayList<>();
    if (stale) {
      parameters.add(STALE);
    }
    if (at != null) {
      parameters.add("at=" + at);
    }
    if (revision > 0) {
      parameters.add("revision=" + revision);
    }
    String query = parameters.isEmpty() ? "" : "?" + String.join("&", parameters);
    HttpReply reply = read(target(key, query));
    if (reply.status() == 404 && reply.json().path("code").asText().equals("key_not_found")) {
      return null;
    }
    HttpHeaders headers = reply.orFail().headers();
    String tag = headers.firstValue("ETag").orElse("").replaceAll("[^0-9]", "");
    return new Found(
        ByteSequence.of(reply.body().bytes()),
        headers.firstValueAsLong("X-Raft-Version").orElse(0),
        tag.isEmpty() ? 0 : Long.parseLong(tag));
  }

  private HttpReply read(String target) {
    HttpReply reply = server.call("GET", target, NOTHING);
    boolean showsKeys = reply.status() == 200 || reply.status() == 404;
    if (at != null && showsKeys && reply.headers().firstValue("X-Raft-At").isEmpty()) {
      throw new CliException(
          CliException.REFUSED, "the server's version cannot read at a time; upgrade it");
    }
    return reply;
  }

  @Override
  public void put(String key, byte[] value, @Nullable String ttl, @Nullable String lease) {
    List<String> parameters = new ArrayList<>();
    if (ttl != null) {
      parameters.add("ttl=" + HttpTransport.escaped(ttl));
    }
    if (lease != null) {
      parameters.add("lease=" + HttpTransport.escaped(lease));
    }
    String query = parameters.isEmpty() ? "" : "?" + String.join("&", parameters);
    var _ = server.call("PUT", target(key, query), value).orFail();
  }

  @Override
  public void delete(String key) {
    var _ = server.call("DELETE", target(key, ""), NOTHING).orFail();
  }

  @Override
  public boolean deleteExisting(String key) {
    HttpReply reply = server.call("DELETE", target(key, ""), NOTHING, Map.of("If-Match", "*"));
    if (reply.status() == PRECONDITION_FAILED) {
      return false;
    }
    var _ = reply.orFail();
    return true;
  }

  @Override
  public DeletedRange deletePrefix(String prefix) {
    String target = encoding.target("/keys?prefix=", prefix, prefix.isEmpty() ? "&all=true" : "");
    HttpReply reply = server.call("DELETE", target, NOTHING);

    JsonNode json = reply.orFail().json();
    return new DeletedRange(json.path("revision").asLong(), json.path("deleted").asLong());
  }

  @Override
  public Listing list(String prefix, int limit, boolean stale, boolean values) {
    return list(prefix, "", limit, stale, values);
  }

  @Override
  public Listing list(String prefix, String delimiter, int limit, boolean stale, boolean values) {
    List<String> keys = new ArrayList<>();
    List<String> folders = new ArrayList<>();
    List<Found> found = new ArrayList<>();
    String cursor = "";
    do {
      int wanted = limit <= 0 ? 0 : limit - keys.size() - folders.size();
      String target =
          encoding.target("/keys?limit=" + wanted + "&prefix=", prefix, "")
              + "&cursor="
              + cursor
              + (delimiter.isEmpty() ? "" : "&delimiter=" + HttpTransport.escaped(delimiter))
              + (stale ? "&" + STALE : "")
              + (at == null ? "" : "&at=" + at)
              + (values ? "&values=true" : "");
      JsonNode page = read(target).orFail().json();
      addNames(page, "keys", keys);
      addNames(page, "folders", folders);
      page.path("entries").forEach(entry -> found.add(found(entry)));
      cursor = page.path("next_cursor").asText();
    } while (!cursor.isEmpty() && (limit <= 0 || keys.size() + folders.size() < limit));
    return new Listing(keys, found, folders, !cursor.isEmpty());
  }

  private void addNames(JsonNode page, String field, List<String> names) {
    JsonNode texts = page.path(field);
    JsonNode binary = page.path(field + "_base64");
    for (int i = 0; i < texts.size(); i++) {
      names.add(encoding.format(texts.path(i), binary.path(Integer.toString(i))));
    }
  }

  private static Found found(JsonNode entry) {
    byte[] value = Base64.getDecoder().decode(entry.path("value_base64").asText());
    return new Found(
        ByteSequence.of(value),
        entry.path("version").asLong(),
        entry.path("mod_revision").asLong());
  }

  @Override
  public long compareAndSwap(String key, long expected, String value) {
    byte[] body = PlainJson.of(PlainJson.fields("expected_version", expected, "new_value", value));
    HttpReply reply = server.call("POST", target(key, "/cas"), body);
    if (reply.status() == CONFLICT) {
      throw KvTransport.mismatch(reply.json().path("current_version").asLong());
    }
    return reply.orFail().json().path("version").asLong();
  }

  @Override
  public TimeLeft timeToLive(String key) {
    return left(server.call("GET", encoding.exactTarget("/keys/", key, "/ttl"), NOTHING));
  }

  @Override
  public TimeLeft setTimeToLive(String key, String ttl) {
    String target = encoding.exactTarget("/keys/", key, "/ttl?ttl=" + HttpTransport.escaped(ttl));
    return left(server.call("PUT", target, NOTHING));
  }

  private TimeLeft left(HttpReply reply) {
    JsonNode json = encoding.recoded(reply.orFail().json());
    Map<String, ?> fields =
        JsonText.MAPPER.convertValue(
            json,
            JsonText.MAPPER
                .getTypeFactory()
                .constructMapType(Map.class, String.class, Object.class));
    return new TimeLeft(fields, json.path("ttl").isNull() ? null : json.path("ttl").asText());
  }

  @Override
  public void close() {
    server.close();
  }
}
