package io.raftkv.adapters.storage.offline;

import java.util.function.Function;

/** The result of a tool's work on a data folder, or its refusal. */
public sealed interface ToolResult<R> {
  record Done<R>(R value) implements ToolResult<R> {}

  /** The tool has changed no data. The reason says why, and what to do. */
  record Refused<R>(String reason) implements ToolResult<R> {}

  /** Returns the result, or throws the exception that the function makes of the reason. */
  default <E extends Throwable> R orElseThrow(Function<String, E> error) throws E {
    return switch (this) {
      case Done<R>(R value) -> value;
      case Refused<R>(String reason) -> throw error.apply(reason);
    };
  }
}
