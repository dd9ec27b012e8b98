package io.raftkv.application.access;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.port.auth.AuditEvent;
import io.raftkv.application.port.auth.AuditEvent.Verdict;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.access.Principal;
import java.util.Locale;
import java.util.UUID;

/** Records the actions of callers in the audit log. Thread-safe. */
public final class Auditor {
  private final AuditLog log;

  public Auditor(AuditLog log) {
    this.log = log;
  }

  public void allowed(Caller caller, String action, String object) {
    record(caller, action, object, Verdict.ALLOWED, "");
  }

  public void denied(Caller caller, String action, String object, Enum<?> why) {
    record(caller, action, object, Verdict.DENIED, word(why));
  }

  public void denied(Caller caller, String action, String object, String why) {
    record(caller, action, object, Verdict.DENIED, why);
  }

  public void failed(Caller caller, String action, String object, Enum<?> why) {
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
      case Caller.OtherSite site ->
          record("", "standby_token", site.origin(), action, object, verdict, why);
      case Caller.Unchecked unchecked ->
          record("", "", unchecked.origin(), action, object, verdict, why);
    }
  }

  /** Records an action of a client. The name and the kind of credential are empty if unknown. */
  public void record(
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

  public static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
