package io.raftkv.bootstrap.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The settings of where the server's log goes. */
public final class LogSettings {
  static final SettingTable TABLE = new SettingTable();

  public static final Setting<List<Optional<Path>>> OUTPUTS =
      TABLE.own(
          "observability.log_outputs",
          EdgeTypes.ROLLED_FILE.list(),
          "stdout",
          "where the log goes: stdout, stderr, or files");
  public static final Setting<Long> FILE_BYTES =
      TABLE.own(
          "observability.log_file_bytes",
          SettingType.size(0, Long.MAX_VALUE),
          "0",
          "the size at which a log file is rotated; 0 means never");
  public static final Setting<Long> FILES_KEPT =
      TABLE.own(
          "observability.log_files_kept",
          SettingType.number("files", 0, Integer.MAX_VALUE),
          "0",
          "how many rotated log files are kept; 0 means all");

  private LogSettings() {}
}
