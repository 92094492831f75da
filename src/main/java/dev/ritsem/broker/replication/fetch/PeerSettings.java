package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import java.util.List;

/**
 * What an operator can choose about the connections between brokers.
 *
 * @param connectionsPerLeader between which the partitions of one leader's broker are divided
 * @param handedOutBytesMax bytes of records that may be on their way from one connection to the
 *     logs
 */
public record PeerSettings(int connectionsPerLeader, long handedOutBytesMax) {
  static final Setting<Integer> NUM_REPLICA_FETCHERS =
      Setting.ofInt("num.replica.fetchers", 1)
          .between(1, PeerHandshake.CONNECTIONS_MAX)
          .unit("connections")
          .documentation(
              "Number of replication connections from this broker to each broker that it follows.")
          .build();

  static final Setting<Integer> FETCH_RESPONSE_MAX_BYTES =
      Setting.ofInt("replica.fetch.response.max.bytes", 10_485_760)
          .atLeast(0)
          .documentation(
              "Maximum bytes of fetched records per connection that are not in the logs yet. At"
                  + " the limit, or at 1,024 responses, the follower stops reading from it.")
          .build();

  /** All of them, for the node's table of declared settings. */
  public static List<Setting<?>> all() {
    return List.of(NUM_REPLICA_FETCHERS, FETCH_RESPONSE_MAX_BYTES);
  }

  /** The values in force. */
  public static PeerSettings of(Settings settings) {
    return new PeerSettings(
        settings.get(NUM_REPLICA_FETCHERS), settings.get(FETCH_RESPONSE_MAX_BYTES));
  }
}
