package dev.ritsem.node.internal.akka;

import com.typesafe.config.Config;

/** The Akka configuration of a node without remoting, for the simulation. */
public final class SingleNodeAkkaConfig {
  private SingleNodeAkkaConfig() {}

  /** The complete configuration, with Akka's defaults. */
  public static Config of(Config overrides, int eventLoops) {
    return NodeAkkaConfig.of(
            overrides,
            /* alone= */ true,
            eventLoops,
            /* blockingIoThreads= */ 1,
            /* logDirectories= */ 1)
        .withFallback(AkkaDefaults.reference())
        .resolve();
  }
}
