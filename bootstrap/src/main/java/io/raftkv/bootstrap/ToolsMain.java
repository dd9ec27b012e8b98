package io.raftkv.bootstrap;

import io.raftkv.adapters.backup.AwsCaBundle;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.etcd.convert.EtcdCommands;
import io.raftkv.bootstrap.logging.LogSetup;
import io.raftkv.bootstrap.node.Node;
import io.raftkv.bootstrap.tools.Tools;
import io.raftkv.bootstrap.wiring.NodeComponent;

/** The entry point of the offline tools, which {@code bin/raftkv} starts. */
public final class ToolsMain {
  private ToolsMain() {}

  /** Runs a tool and ends the process. */
  public static void main(String[] arguments) {
    AwsCaBundle.applyToRoles();
    Tools.main(arguments, ToolsMain::drilled, EtcdCommands::of);
  }

  private static Node drilled(Configuration configuration, Credentials.ApiKey key) {
    LogSetup.apply(configuration.value(Settings.LOG_LEVEL), "text");
    return NodeComponent.createDrillNode(configuration, key);
  }
}
