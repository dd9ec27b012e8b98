package io.raftkv.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The model of a text that clients read, set and append to. The text is empty at first. */
final class AppendedText implements Model<String, AppendedText.TextCall, String> {
  private static final Pattern LINE =
      Pattern.compile(
          "\\{:process (\\d+), :type :(\\w+), :f :(\\w+), :key \"(.*)\", :value (nil|\"(.*)\")}");

  /** A call: get, put or append. */
  record TextCall(String verb, String argument) {}

  @Override
  public String initial() {
    return "";
  }

  @Override
  public @Nullable String apply(String state, TextCall call, String result) {
    return call.verb().equals("get") && !result.equals(state) ? null : applyOpen(state, call);
  }

  @Override
  public String applyOpen(String state, TextCall call) {
    return switch (call.verb()) {
      case "put" -> call.argument();
      case "append" -> state + call.argument();
      default -> state;
    };
  }

  /** Returns the history in a log. The number of a line is its time. */
  static List<Operation<TextCall, String>> history(String log) {
    record Invoked(int line, TextCall call) {}
    Map<Integer, Invoked> underWay = new HashMap<>();
    List<Operation<TextCall, String>> history = new ArrayList<>();
    int number = 0;
    for (String line : log.lines().toList()) {
      number++;
      Matcher matcher = LINE.matcher(line);
      if (!matcher.matches()) {
        throw new IllegalArgumentException("line " + number + ": " + line);
      }
      int process = Integer.parseInt(matcher.group(1));
      String value = matcher.group(6) == null ? "" : matcher.group(6);
      if (matcher.group(2).equals("invoke")) {
        underWay.put(process, new Invoked(number, new TextCall(matcher.group(3), value)));
        continue;
      }
      Invoked invoked = underWay.remove(process);
      if (invoked == null) {
        throw new IllegalArgumentException("line " + number + " ends a call that never began");
      }
      history.add(
          Operation.returned(
              process, matcher.group(4), invoked.call(), invoked.line(), number, value));
    }
    return history;
  }
}
