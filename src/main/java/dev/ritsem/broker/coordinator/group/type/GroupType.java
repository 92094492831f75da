package dev.ritsem.broker.coordinator.group.type;

import dev.ritsem.base.config.Setting;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.RecordSchema;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A type of group: all that the rest of the coordinator knows of it. Each type is declared in its
 * own package and listed in {@code GroupTypes}.
 *
 * @param text the name in requests, settings and metrics
 * @param settings of brokers
 * @param configs of single groups
 * @param intervals null if the members choose their own
 * @param states Kafka's names of the states of a group
 * @param records the formats of its events; none for classic groups, whose record has versions
 * @param rebalance whether an event counts as a rebalance
 * @param protocol creates the part of a group that handles the requests of this type; null for
 *     classic and consumer groups, which are created together because they exchange members
 */
public record GroupType(
    String text,
    List<Setting<?>> settings,
    List<GroupConfig<?>> configs,
    @Nullable MemberIntervals intervals,
    List<String> states,
    List<RecordSchema<?>> records,
    Predicate<GroupEvent> rebalance,
    @Nullable Function<GroupContext, AdditionalProtocol> protocol) {
  @Override
  public String toString() {
    return text;
  }
}
