package dev.ritsem.broker.server.handler.record;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue.Section;
import java.util.List;

/**
 * Settings of fetch requests.
 *
 * @param responseBytesMax the most that one response carries, except for one larger batch
 * @param sessionsMax how many clients may fetch incrementally
 * @param rackAware whether consumers are sent to a replica in their own rack (KIP-392)
 */
public record FetchSettings(int responseBytesMax, int sessionsMax, boolean rackAware) {
  // Not one literal, which the published artifact would relocate like a class name.
  private static final String PACKAGE = String.join(".", "org.apache.kafka", "common.replica");
  private static final String LEADER = PACKAGE + ".LeaderSelector";
  private static final String RACK_AWARE = PACKAGE + ".RackAwareReplicaSelector";

  static final Setting<String> REPLICA_SELECTOR =
      Setting.ofString("replica.selector.class", LEADER)
          .oneOf(LEADER, RACK_AWARE)
          .documentation(
              "Selects the replica that consumers fetch from: the leader or, with the rack-aware"
                  + " selector, an in-sync replica that matches the consumer's client.rack.")
          .build();

  static final Setting<Integer> FETCH_MAX_BYTES =
      Setting.ofInt("fetch.max.bytes", 57_671_680)
          .atLeast(1024)
          .documentation(
              "Maximum record bytes in a fetch response, even if the client requests more. A"
                  + " single larger batch is still returned.")
          .build();

  static final Setting<Integer> SESSION_CACHE_SLOTS =
      Setting.ofInt("max.incremental.fetch.session.cache.slots", 1_000)
          .atLeast(0)
          .unit("sessions")
          .documentation(
              "Maximum number of incremental fetch sessions. Clients without a session send full"
                  + " fetch requests.")
          .build();

  /** Everything declared here, for the list of all settings. */
  public static Section section() {
    return new Section(
        "Fetching", "", List.of(FETCH_MAX_BYTES, SESSION_CACHE_SLOTS, REPLICA_SELECTOR));
  }

  public static FetchSettings of(Settings settings) {
    return new FetchSettings(
        settings.get(FETCH_MAX_BYTES),
        settings.get(SESSION_CACHE_SLOTS),
        settings.get(REPLICA_SELECTOR).equals(RACK_AWARE));
  }
}
