package io.raftkv.adapters.http.routes.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.routes.auth.AccountJson;
import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.NodeCondition;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** The JSON of a node's condition and alarms. */
final class ConditionJson {
  private ConditionJson() {}

  /**
   * Writes the condition as fields of the current object. Fields without a value are left out.
   *
   * @param showsHash whether the caller may access all keys: the hash would help to guess values
   */
  static void write(JsonGenerator json, NodeCondition condition, boolean showsHash)
      throws IOException {
    json.writeNumberField("uptime_seconds", condition.uptimeMillis() / 1_000);
    json.writeNumberField("size_bytes", condition.sizeBytes());
    json.writeNumberField("quota_bytes", condition.quotaBytes());
    json.writeNumberField("limit_bytes", condition.limitBytes());
    if (condition.diskFreeBytes() >= 0) {
      json.writeNumberField("disk_free_bytes", condition.diskFreeBytes());
    }
    if (condition.lastBackupMillis() > 0) {
      json.writeStringField("last_backup_at", AccountJson.time(condition.lastBackupMillis()));
    }
    if (showsHash) {
      json.writeNumberField("state_index", condition.stateIndex());
      json.writeStringField("state_hash", condition.stateHash());
    }
    if (showsHash && condition.settings() != null) {
      json.writeObjectFieldStart("settings");
      for (Map.Entry<String, String> setting : new TreeMap<>(condition.settings()).entrySet()) {
        json.writeStringField(setting.getKey(), setting.getValue());
      }
      json.writeEndObject();
    }
    json.writeArrayFieldStart("alarms");
    for (Alarm alarm : condition.alarms()) {
      json.writeStartObject();
      json.writeStringField("code", alarm.code());
      json.writeStringField("message", alarm.message());
      json.writeStringField("since", AccountJson.time(alarm.sinceMillis()));
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  /**
   * Writes the codes of the alarms, if there are any. Everybody may see them; the messages are only
   * for callers with the right to read the node's status.
   */
  static void writeCodes(JsonGenerator json, NodeCondition condition) throws IOException {
    if (!condition.alarms().isEmpty()) {
      Json.writeStrings(json, "alarms", condition.alarms().stream().map(Alarm::code).toList());
    }
  }
}
