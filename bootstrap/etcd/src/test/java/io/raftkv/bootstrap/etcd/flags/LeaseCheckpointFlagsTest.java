package io.raftkv.bootstrap.etcd.flags;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.Settings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaseCheckpointFlagsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--experimental-enable-lease-checkpoint | 5",
        "--experimental-enable-lease-checkpoint=false | 0",
        "--experimental-enable-lease-checkpoint-persist=true | 5",
        "--feature-gates=InitialCorruptCheck=true | 0",
        "--feature-gates=InitialCorruptCheck=true, LeaseCheckpoint = T | 5",
        "--feature-gates=LeaseCheckpoint=true,LeaseCheckpoint=false | 0",
        "--feature-gates=LeaseCheckpointPersist=true | 5",
        "--feature-gates=AllAlpha=true | 5",
        "--feature-gates=LeaseCheckpoint=false,LeaseCheckpointPersist=0,AllAlpha=true | 0"
      })
  void aFlagOrGateSetsEtcdsInterval(String argument, int minutes) throws ConfigException {
    assertEquals(Duration.ofMinutes(minutes), interval(argument, Map.of()));
  }

  @Test
  void aGateNeedsAValue() {
    var error =
        assertThrows(
            ConfigException.class, () -> interval("--feature-gates=LeaseCheckpoint", Map.of()));
    assertEquals("flag --feature-gates: LeaseCheckpoint must be true or false", error.getMessage());
  }

  @Test
  void aVariableSetsAnotherIntervalOfAtLeastASecond() throws ConfigException {
    String name = "RAFTKV_STORAGE__LEASE_CHECKPOINT_INTERVAL";
    assertEquals(Duration.ofSeconds(1), interval("--name=a", Map.of(name, "1s")));
    assertThrows(ConfigException.class, () -> interval("--name=a", Map.of(name, "999ms")));
  }

  private static Duration interval(String argument, Map<String, String> variables)
      throws ConfigException {
    EtcdFlags flags = EtcdFlags.of(List.of(argument), Map.of());
    FlagSettings settings = new FlagSettings(flags);
    LeaseCheckpointFlags.translate(flags, settings);
    return settings.merge(variables).value(Settings.LEASE_CHECKPOINT_INTERVAL);
  }
}
