package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import java.util.List;

/**
 * Settings of the classic protocol.
 *
 * @param initialRebalanceDelayMs how long a new group waits for more members, see {@link
 *     #INITIAL_REBALANCE_DELAY_MS}
 * @param sessionTimeoutMinMs minimum session timeout of a member
 * @param sessionTimeoutMaxMs maximum session timeout of a member
 * @param sizeMax maximum number of members
 */
public record ClassicGroupSettings(
    int initialRebalanceDelayMs, int sessionTimeoutMinMs, int sessionTimeoutMaxMs, int sizeMax) {
  public static final Setting<Integer> INITIAL_REBALANCE_DELAY_MS =
      Setting.ofInt("group.initial.rebalance.delay.ms", 3_000)
          .atLeast(0)
          .documentation(
              "How long a new group waits for more members after the first one has joined. The"
                  + " wait ends early when no new member has joined for a third of this time. With 0"
                  + " there is no wait, and each later member causes a rebalance.")
          .build();

  public static final Setting<Integer> MIN_SESSION_TIMEOUT_MS =
      Setting.ofInt("group.min.session.timeout.ms", 6_000)
          .atLeast(0)
          .documentation("Minimum session timeout of a member.")
          .build();

  public static final Setting<Integer> MAX_SESSION_TIMEOUT_MS =
      Setting.ofInt("group.max.session.timeout.ms", 1_800_000)
          .atLeast(0)
          .documentation("Maximum session timeout of a member.")
          .build();

  public static final Setting<Integer> MAX_SIZE =
      Setting.ofInt("group.max.size", Integer.MAX_VALUE)
          .atLeast(1)
          .documentation("Maximum number of members of a group.")
          .build();

  /** All settings of the classic protocol. */
  public static final List<Setting<?>> ALL =
      List.of(INITIAL_REBALANCE_DELAY_MS, MIN_SESSION_TIMEOUT_MS, MAX_SESSION_TIMEOUT_MS, MAX_SIZE);

  /** Whether the session timeout is within the bounds. */
  public boolean allowsSessionTimeout(int timeoutMs) {
    return sessionTimeoutMinMs <= timeoutMs && timeoutMs <= sessionTimeoutMaxMs;
  }

  public static ClassicGroupSettings of(Settings settings) {
    return new ClassicGroupSettings(
        settings.get(INITIAL_REBALANCE_DELAY_MS),
        settings.get(MIN_SESSION_TIMEOUT_MS),
        settings.get(MAX_SESSION_TIMEOUT_MS),
        settings.get(MAX_SIZE));
  }
}
