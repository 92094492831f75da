package dev.ritsem.tool.plan;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A topic of the files. What is null is not compared.
 *
 * @param managed false if the files name the topic only to leave it alone
 * @param partitions null for those it has, or the cluster's default
 * @param replicas of each partition; null like {@code partitions}
 * @param config by name
 */
public record WantedTopic(
    String name,
    boolean managed,
    @Nullable Integer partitions,
    @Nullable Integer replicas,
    @Nullable SortedMap<String, WantedValue> config,
    FileLine place) {}
