package dev.ritsem.node.internal;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsException;
import java.util.Optional;

/** The settings that say which node this is: its id, its rack and its log directories. */
public final class NodeIdentity {
  private static final int DEFAULT_NODE_ID = 1;

  public static final Setting<Integer> NODE_ID =
      Setting.ofInt("node.id")
          .atLeast(0)
          .documentation(
              "The unique id of this node; 1 if neither node.id nor broker.id is set. It is"
                  + " written to the data directories on the first start and cannot be changed"
                  + " afterwards.")
          .build();

  public static final Setting<Integer> BROKER_ID =
      Setting.ofInt("broker.id")
          .atLeast(-1)
          .documentation(
              "The former name of node.id; -1 for none. If both are set they must be equal.")
          .build();

  public static final Setting<String> BROKER_RACK =
      Setting.ofString("broker.rack")
          .documentation(
              "The rack or zone of this node. The controller distributes the replicas of a"
                  + " partition over racks.")
          .build();

  private NodeIdentity() {}

  /**
   * The node's number: {@code node.id}, else {@code broker.id}, else 1.
   *
   * @throws SettingsException if both are given and differ
   */
  public static BrokerId nodeId(Settings settings) {
    Optional<Integer> nodeId = settings.optional(NODE_ID);
    Optional<Integer> brokerId = settings.optional(BROKER_ID).filter(id -> id >= 0);
    if (nodeId.isPresent() && brokerId.isPresent() && !nodeId.equals(brokerId)) {
      throw new SettingsException(
          ("node.id is %s (%s) but broker.id is %s (%s): set only one, or set both to the"
                  + " same value")
              .formatted(
                  nodeId.get(),
                  settings.source(NODE_ID).orElse(""),
                  brokerId.get(),
                  settings.source(BROKER_ID).orElse("")));
    }
    return new BrokerId(nodeId.or(() -> brokerId).orElse(DEFAULT_NODE_ID));
  }
}
