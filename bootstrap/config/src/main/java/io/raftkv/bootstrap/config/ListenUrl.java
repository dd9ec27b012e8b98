package io.raftkv.bootstrap.config;

import io.raftkv.bootstrap.config.SettingType.BadValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** An address to listen on, with the scheme that says whether its clients use TLS. */
public record ListenUrl(boolean hasTls, HostPort address) {
  private static final Pattern FORM = Pattern.compile("(https?)://([^/?#@\\s]*:\\d+)/?");

  static final SettingType<List<ListenUrl>> LIST =
      new SettingType<>(
          "url,...",
          ListenUrl::parseAll,
          urls -> urls.stream().map(ListenUrl::toString).collect(Collectors.joining(",")));

  private static List<ListenUrl> parseAll(String text) throws BadValueException {
    List<ListenUrl> urls = new ArrayList<>();
    for (String url : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      Matcher parts = FORM.matcher(url.strip());
      if (!parts.matches()) {
        throw new BadValueException(
            "http://host:port or https://host:port, or several with commas between");
      }
      urls.add(new ListenUrl(parts.group(1).equals("https"), HostPort.parse(parts.group(2))));
    }
    return List.copyOf(urls);
  }

  @Override
  public String toString() {
    return (hasTls ? "https://" : "http://") + address;
  }
}
