package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.raftkv.adapters.storage.keyring.FolderEncryption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The metric that names the master key of an encrypted node. Thread-safe. */
public final class EncryptionGauge {
  private final MultiGauge gauge;

  /** Creates the metric, which has no series yet. */
  public EncryptionGauge(MeterRegistry registry) {
    gauge =
        MultiGauge.builder("raftkv_encryption_info")
            .description("always 1; its label names the master key that the node's files need")
            .register(registry);
  }

  /** Shows the state of the keyring; null removes the series. */
  public void show(FolderEncryption.@Nullable Status status) {
    gauge.register(
        status == null
            ? List.of()
            : List.of(MultiGauge.Row.of(Tags.of("master_key", status.masterKey()), 1)));
  }
}
