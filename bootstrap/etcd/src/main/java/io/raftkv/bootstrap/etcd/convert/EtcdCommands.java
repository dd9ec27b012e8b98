package io.raftkv.bootstrap.etcd.convert;

import io.raftkv.bootstrap.tools.context.ToolContext;
import java.util.List;

/** The commands of {@code raftkv} for etcd's data. */
public final class EtcdCommands {
  private EtcdCommands() {}

  public static List<?> of(ToolContext context) {
    return List.of(new ConvertCommand(context), new CheckEtcdCommand(context));
  }
}
