package io.raftkv.bootstrap.core;

import io.raftkv.application.backup.RetentionPolicy;
import io.raftkv.application.backup.port.BackupFormat;
import io.raftkv.application.backup.port.BackupObserver;
import io.raftkv.application.backup.port.Encryptor;
import io.raftkv.application.port.backup.BackupStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The place and the settings of the backups that a node takes by itself.
 *
 * @param window the time that the continuous backup reaches back; empty if there is none
 * @param reasons puts a failure of the store into words
 */
public record BackupPorts(
    BackupStore store,
    BackupFormat format,
    Encryptor encryptor,
    RetentionPolicy retention,
    Duration every,
    Optional<Duration> window,
    BackupObserver observer,
    Function<IOException, String> reasons) {}
