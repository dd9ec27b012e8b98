package io.raftkv.bootstrap.config;

import io.raftkv.bootstrap.config.SettingType.BadValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An address to listen on, with the scheme that says whether its clients use TLS.
 *
 * @param address localhost:0 for a Unix socket
 * @param socket the path of a Unix socket; empty for TCP
 */
public record ListenUrl(boolean hasTls, HostPort address, String socket) {
  private static final Pattern UNIX = Pattern.compile("(unixs?):(?://)?+([^?#\\p{Cntrl}]+)");
  private static final Pattern FORM = Pattern.compile("(https?)://([^/?#@\\s]*:\\d+)/?");

  static final SettingType<List<ListenUrl>> LIST =
      new SettingType<>(
          "url,...",
          ListenUrl::parseAll,
          urls -> urls.stream().map(ListenUrl::toString).collect(Collectors.joining(",")));

  public ListenUrl(boolean hasTls, HostPort address) {
    this(hasTls, address, "");
  }

  private static List<ListenUrl> parseAll(String text) throws BadValueException {
    List<ListenUrl> urls = new ArrayList<>();
    for (String url : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      urls.add(parse(url.strip()));
    }
    return List.copyOf(urls);
  }

  private static ListenUrl parse(String url) throws BadValueException {
    Matcher unix = UNIX.matcher(url);
    if (unix.matches()) {
      return new ListenUrl(
          unix.group(1).equals("unixs"), new HostPort("localhost", 0), unix.group(2));
    }
    Matcher parts = FORM.matcher(url);
    if (!parts.matches()) {
      throw new BadValueException(
          "http://host:port, https://host:port, unix://path or unixs://path, or several with"
              + " commas between");
    }
    return new ListenUrl(parts.group(1).equals("https"), HostPort.parse(parts.group(2)));
  }

  public boolean isUnix() {
    return !socket.isEmpty();
  }

  /** Returns the URL of the same port, with or without TLS. */
  public ListenUrl withTls(boolean tls) {
    return new ListenUrl(tls, address, socket);
  }

  @Override
  public String toString() {
    return (isUnix() ? "unix" : "http") + (hasTls ? "s://" : "://") + (isUnix() ? socket : address);
  }
}
