package io.raftkv.application.admission;

import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.port.changelog.ChangeCodec;
import java.util.function.LongSupplier;

/**
 * The parts with which a node serves its changes to a standby cluster.
 *
 * @param clockMillis returns the cluster's time
 */
public record StandbyFeed(ChangeLog changes, ChangeCodec codec, LongSupplier clockMillis) {}
