package dev.ritsem.broker.coordinator.group.streams;

import dev.ritsem.broker.coordinator.group.modern.ModernGroupDescription;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The description of a streams group.
 *
 * @param resolved the topology with the partition counts of its internal topics; null without one
 * @param positions what the members last reported of their changelogs, by member id
 */
public record StreamsGroupDescription(
    ModernGroupDescription<StreamsGroupState> description,
    @Nullable ResolvedTopology resolved,
    Map<String, TaskPositions.Positions> positions) {}
