package io.raftkv.application.access;

import io.raftkv.application.api.Caller;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.access.AccessPolicy;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.KeyRange;

/** The {@link WatchPermit} of one authenticated caller. Only the watch thread uses it. */
final class CallerWatchPermit implements WatchPermit {
  private final UserAuth access;
  private Caller caller;

  CallerWatchPermit(Caller caller, UserAuth access) {
    this.caller = caller;
    this.access = access;
  }

  @Override
  public ClientId client() {
    return ClientId.of(caller);
  }

  @Override
  public boolean isCurrent() {
    return access.callers().isCurrent(caller);
  }

  @Override
  public Verdict authorize(KeyRange requested) {
    return switch (access.callers().refreshed(caller)) {
      case CallerRevalidator.Refreshed.Rejected(Denial gone) -> denied(gone);
      // The watch does not hide the past of a tenancy that has begun since it was opened.
      case CallerRevalidator.Refreshed.Valid(Caller now)
          when now.tenancy() != null && !now.tenancy().equals(caller.tenancy()) ->
          denied(Denial.SCOPE);
      case CallerRevalidator.Refreshed.Valid(Caller now) -> {
        caller = now;
        if (access.callers().hasExpired(now)) {
          yield new Verdict.Expired();
        }
        yield AccessPolicy.decide(now.rights(), Action.READ_KEYS)
                instanceof Decision.Denied(Denial why)
            ? denied(why)
            : new Verdict.Visible(now.rights().readable().intersect(requested));
      }
    };
  }

  @Override
  public WatchPermit another() {
    return new CallerWatchPermit(caller, access);
  }

  private Verdict denied(Denial why) {
    access.audit().denied(caller, Auditor.word(Action.READ_KEYS), "", why);
    return new Verdict.Denied(why);
  }
}
