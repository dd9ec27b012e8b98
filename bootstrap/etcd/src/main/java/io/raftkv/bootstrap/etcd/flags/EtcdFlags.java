package io.raftkv.bootstrap.etcd.flags;

import io.raftkv.application.syntax.DidYouMean;
import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.time.GoDuration;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The values that an operator has given to etcd's flags. It remembers which ones were read, so that
 * none is dropped silently. An empty value counts as none. For one thread.
 */
final class EtcdFlags {
  private static final String PREFIX = "ETCD_";

  private final Map<String, Given> values = new TreeMap<>();
  private final Set<String> read = new HashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();

  /** A value, and the flag, variable or line that it comes from. */
  private record Given(String text, String origin) {}

  /** Reads the arguments as Go's package flag does. They override the variables. */
  static EtcdFlags of(List<String> arguments, Map<String, String> environment)
      throws ConfigException {
    EtcdFlags flags = new EtcdFlags();
    environment.forEach(
        (key, value) -> {
          if (key.startsWith(PREFIX) && !key.equals("ETCD_VERSION")) { // which images set by custom
            flags.put(
                key.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-'),
                value,
                "variable " + key);
          }
        });
    for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
      flags.readArgument(rest.next(), rest);
    }
    return flags;
  }

  private void readArgument(String argument, Iterator<String> rest) throws ConfigException {
    if (argument.equals("--") && !rest.hasNext()) {
      return;
    }
    if (!argument.startsWith("-")) {
      throw new ConfigException(
          argument.equals("grpc-proxy")
              ? "RaftKV has no " + argument + "; run that of etcd in front of it"
              : "unexpected argument \"" + argument + "\"; write a switch as --flag=false");
    }
    String[] parts = argument.replaceFirst("^--?", "").split("=", 2);
    String name = EtcdFlagNames.withoutPrefix(parts[0]);
    String origin = "flag --" + parts[0];
    boolean needsValue =
        EtcdFlagNames.isCheck(name) && (has(name) || EtcdFlagNames.SWITCHES.contains(name));
    if (EtcdFlagNames.SWITCHES.contains(name) || EtcdFlagNames.OBSOLETE.contains(name)) {
      put(name, parts.length > 1 ? parts[1] : "true", origin);
    } else if (!EtcdFlagNames.WITH_VALUE.contains(name)) {
      String meant = DidYouMean.nearest(name, EtcdFlagNames.all());
      throw new ConfigException(
          "unknown "
              + origin
              + (meant == null ? "; see --help" : "; did you mean --" + meant + "?"));
    } else if (parts.length > 1 || rest.hasNext()) {
      put(name, parts.length > 1 ? parts[1] : rest.next(), origin);
    } else {
      throw new ConfigException(origin + " needs a value");
    }
    if (needsValue && !has(name)) { // usually from a shell variable that is not set
      throw new ConfigException(
          origin + " is empty, which would switch a check of certificates off; give it a value");
    }
  }

  /**
   * Refuses an unknown variable or key that resembles one of these flags, unless that flag is given
   * too. Other unknown names are common, since images and scripts have variables of their own.
   */
  void refuseMisspelt(Set<String> checks) throws ConfigException {
    for (String name : values.keySet()) {
      // The part before a dot is an unknown section. Up to etcd 3.3, ca-file was a flag.
      String key =
          name.replaceFirst("^(peer-)?.*\\.", "$1")
              .replaceFirst("^(peer-)?ca-file$", "$1trusted-ca-file");
      String meant =
          EtcdFlagNames.isKnown(name) ? null : DidYouMean.nearest(key, EtcdFlagNames.all());
      if (meant != null && checks.contains(meant) && !has(meant) && !peek(name).equals("false")) {
        throw error(
            name, "it is unknown, so its check would be missing; did you mean " + meant + "?");
      }
    }
  }

  void put(String name, String text, String origin) {
    values.compute(
        EtcdFlagNames.withoutPrefix(name),
        (_, _) -> text.isEmpty() ? null : new Given(text, origin));
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  /** Returns the value without counting it as read. */
  String peek(String name) {
    Given given = values.get(name);
    return given == null ? "" : given.text();
  }

  String text(String name, String fallback) {
    read.add(name);
    return has(name) ? peek(name) : fallback;
  }

  List<String> list(String name, String fallback) {
    return Stream.of(text(name, fallback).split(",", -1))
        .map(String::strip)
        .filter(element -> !element.isEmpty())
        .toList();
  }

  boolean isOn(String name) throws ConfigException {
    return switch (text(name, "false").toLowerCase(Locale.ROOT)) {
      case "true", "t", "1", "yes", "on" -> true;
      case "false", "f", "0", "no", "off" -> false;
      default -> throw error(name, "it must be true or false");
    };
  }

  /** Returns the value as the nearest long; 0 if there is none. Go and YAML have several forms. */
  long number(String name) throws ConfigException {
    String text = text(name, "0").replace("_", "");
    if (text.matches("0[xX]\\p{XDigit}{1,15}")) {
      return Long.decode(text);
    }
    if (text.matches("[-+]?\\d+(\\.\\d+)?([eE]\\+?\\d{1,2})?")) {
      BigDecimal number = new BigDecimal(text).stripTrailingZeros();
      if (number.scale() <= 0) {
        return number.abs().min(BigDecimal.valueOf(Long.MAX_VALUE)).longValue() * number.signum();
      }
    }
    throw error(name, "it must be a whole number");
  }

  /** Returns the value as a duration; zero if there is none. A file has nanoseconds. */
  Duration duration(String name) throws ConfigException {
    String text = text(name, "0");
    return text.matches("-?[0-9][0-9_.e+]*")
        ? Duration.ofNanos(number(name))
        : GoDuration.parse(text)
            .orElseThrow(() -> error(name, "it must be a duration, such as 5s"));
  }

  String origin(String name) {
    Given given = values.get(name);
    return given == null ? "the default of --" + name : given.origin();
  }

  ConfigException error(String name, String what) {
    return new ConfigException(origin(name) + ": " + what);
  }

  /** Notes that a value has another effect than in etcd. */
  void warn(String name, String what) {
    warnings.add(origin(name) + ": " + what);
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Returns the origins of the values that were never read. */
  List<String> unused() {
    return values.keySet().stream().filter(name -> !read.contains(name)).map(this::origin).toList();
  }
}
