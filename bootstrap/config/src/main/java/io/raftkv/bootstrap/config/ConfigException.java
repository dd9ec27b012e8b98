package io.raftkv.bootstrap.config;

/** An error in the configuration, described in one line for the operator. */
public final class ConfigException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String line;

  public ConfigException(String line) {
    super(line, null, false, false);
    this.line = line;
  }

  public String line() {
    return line;
  }
}
