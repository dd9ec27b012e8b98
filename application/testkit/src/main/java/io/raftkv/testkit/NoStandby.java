package io.raftkv.testkit;

import io.raftkv.application.admission.StandbyFeed;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.changelog.ChangeCodec;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import java.nio.ByteBuffer;

/** A primary without another site and without a change log, for the tests of APIs. */
public final class NoStandby implements Standby {
  public static final Standby ROLE = new NoStandby();
  public static final StandbyFeed FEED = new StandbyFeed(new NoLog(), new NoLog(), () -> 0);

  private static final String WHY = "there is no other site";

  private NoStandby() {}

  @Override
  public Status status() {
    return new Status(0, 0, null, null, null, false);
  }

  @Override
  public Reply follow(boolean discard) {
    return new Reply.Rejected(WHY);
  }

  @Override
  public Reply promote(Promotion kind) {
    return new Reply.Rejected(WHY);
  }

  @Override
  public Reply demote(long storeId, long successor) {
    return new Reply.Rejected(WHY);
  }

  private static final class NoLog implements ChangeLog, ChangeCodec {
    @Override
    public long storeId() {
      return 1;
    }

    @Override
    public ChangeLog.Reply read(long storeId, ChangePosition after) {
      return new ChangeLog.Reply.Unavailable(WHY);
    }

    @Override
    public byte[] encode(ChangePosition position) {
      return new byte[0];
    }

    @Override
    public BatchEncoder newEncoder() {
      throw new UnsupportedOperationException(WHY);
    }

    @Override
    public ChangePosition decodePosition(ByteBuffer bytes) throws MalformedBytesException {
      throw new MalformedBytesException(WHY);
    }

    @Override
    public ChangeBatch decodeBatch(ByteBuffer bytes) throws MalformedBytesException {
      throw new MalformedBytesException(WHY);
    }
  }
}
