package dev.ritsem.node.internal.feature;

import dev.ritsem.base.config.SettingsCatalogue;
import java.util.List;

/**
 * A feature of a node: its settings, its request handlers, and what it starts and stops. A node has
 * the features of {@link NodeFeatures}.
 *
 * <p>A feature may use others, which are the arguments of its constructor. It knows no others.
 */
public interface Feature {
  /** The feature's settings, as sections of the reference file. */
  default List<SettingsCatalogue.Section> settings() {
    return List.of();
  }

  /**
   * Starts the feature after the features that it uses, before the node serves clients. Called
   * once; does not block. Steps of the shutdown are registered with {@link NodeContext#shutdown}.
   */
  default void start(NodeContext node) {}

  /** Starts what can wait until clients are served. */
  default void startServed(NodeContext node) {}
}
