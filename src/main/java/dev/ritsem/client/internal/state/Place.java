package dev.ritsem.client.internal.state;

import java.util.SortedSet;

/**
 * Where an operator or a repartition step is in its application.
 *
 * @param delayMs how far its stream time is behind the progress of its records, because of the
 *     windows before it
 * @param sources the source topics that reach it without a repartition step
 * @param repartitions the repartition topics that do so
 * @param hasBuiltInPlacement whether only repartition steps with the built-in partitioner feed it
 */
record Place(
    int segment,
    long delayMs,
    SortedSet<String> sources,
    SortedSet<String> repartitions,
    boolean hasBuiltInPlacement) {}
