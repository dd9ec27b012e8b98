package io.raftkv.application.access;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.port.AuditEvent;
import io.raftkv.application.port.AuditEvent.Verdict;
import io.raftkv.application.port.AuditLog;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.access.Principal;
import java.util.Locale;
import java.util.UUID;

/** Records the actions of callers in the audit log. Thread-safe. */
final class Auditor {
  private final AuditLog log;

  Auditor(AuditLog log) {
    this.log = log;
  }

  void allowed(Caller caller, String action, String object) {
    record(caller, action, object, Verdict.ALLOWED, "");
  }

  void denied(Caller caller, String action, String object, Enum<?> why) {
    record(caller, action, object, Verdict.DENIED, word(why));
  }

  void denied(Caller caller, String action, String object, String why) {
    record(caller, action, object, Verdict.DENIED, why);
  }

  void failed(Caller caller, String action, String object, Enum<?> why) {
    record(caller, action, object, Verdict.FAILED, word(why));
  }

  private void record(Caller caller, String action, String object, Verdict verdict, String why) {
    switch (caller) {
      case Caller.Known known -> {
        Principal principal = known.principal();
        Credential credential = principal.actor().credential();
        record(principal.name(), kind(credential), known.origin(), action, object, verdict, why);
      }
      case Caller.Peer peer ->
          record("", "cluster_token", peer.origin(), action, object, verdict, why);
      case Caller.Unchecked unchecked ->
          record("", "", unchecked.origin(), action, object, verdict, why);
    }
  }

  /** Records an action of a client. The name and the kind of credential are empty if unknown. */
  void record(
      String who,
      String credential,
      Origin origin,
      String action,
      String object,
      Verdict verdict,
      String why) {
    log.record(
        new AuditEvent(
            who, credential, origin.address(), origin.requestId(), action, object, verdict, why));
  }

  private static String kind(Credential credential) {
    return switch (credential) {
      case Credential.Key(UUID id) -> "api_key " + id;
      case Credential.Token _ -> "token";
      case Credential.Certificate _ -> "certificate";
    };
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
