package io.raftkv.bootstrap.config;

import io.raftkv.adapters.http.options.CorsOrigins;
import io.raftkv.adapters.http.options.TrustedProxies;
import io.raftkv.bootstrap.config.SettingType.BadValueException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The setting types for optional ports, proxies, CORS origins and the audit log. */
final class EdgeTypes {
  private static final char PERCENT = '%';
  private static final char DOLLAR = '$';

  static final SettingType<TrustedProxies> PROXIES =
      new SettingType<>(
          "address,...",
          text -> SettingType.parsed(text, TrustedProxies::parse),
          TrustedProxies::toString);
  static final SettingType<CorsOrigins> ORIGINS =
      new SettingType<>(
          "origin,...",
          text -> SettingType.parsed(text, CorsOrigins::parse),
          CorsOrigins::toString);

  /** A path for Log4j's roll-over, which takes it for a pattern: % and $ have a meaning there. */
  static final SettingType<Optional<Path>> ROLLED_FILE =
      new SettingType<>("path", EdgeTypes::rolledFile, file -> file.map(Path::toString).orElse(""));

  /** An address on which the server listens only if it is given. */
  static final SettingType<Optional<HostPort>> OPTIONAL_ADDRESS =
      new SettingType<>(
          "address",
          text -> text.isEmpty() ? Optional.empty() : Optional.of(HostPort.parse(text)),
          address -> address.map(HostPort::toString).orElse(""));

  static final SettingType<Optional<Path>> OPTIONAL_PATH =
      new SettingType<>(
          "path",
          text ->
              text.isEmpty() ? Optional.empty() : Optional.of(SettingType.PATH.reader().read(text)),
          file -> file.map(Path::toString).orElse(""));

  static final SettingType<List<String>> TEXTS = SettingType.TEXT.list();

  private EdgeTypes() {}

  /** Reads the path; an empty text means none. */
  private static Optional<Path> rolledFile(String text) throws BadValueException {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    if (text.chars().anyMatch(c -> c == PERCENT || c == DOLLAR)) {
      throw new BadValueException("a path without the characters " + PERCENT + " and " + DOLLAR);
    }
    return Optional.of(SettingType.PATH.reader().read(text));
  }
}
