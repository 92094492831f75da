package dev.ritsem.client.internal.state;

import dev.ritsem.client.Partitioner;
import dev.ritsem.client.internal.time.Activity;
import dev.ritsem.client.internal.time.RepartitionHeaders;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.Topic;
import dev.ritsem.wire.routing.KeyPartitioner;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The first half of a repartition step, which writes its records in the order of their progress.
 */
final class RepartitionPart<K, V> extends GraphPart<Keyed<K, V>, Void, Void> {
  private final Topic<K, V> topic;
  private final Optional<Partitioner> partitioner;
  private final int partitions;
  private final int task;
  private final Activity activity;
  private final List<Keyed<K, V>> elements = new ArrayList<>();

  RepartitionPart(
      Topic<K, V> topic,
      Optional<Partitioner> partitioner,
      int partitions,
      TaskBatch batch,
      Place place) {
    this.topic = topic;
    this.partitioner = partitioner;
    this.partitions = partitions;
    this.task = batch.partition();
    this.activity = batch.cut().ends().get(place.segment()).activity();
  }

  @Override
  void onElement(Keyed<K, V> element) {
    elements.add(Lineage.check(element, "repartition step"));
  }

  @Override
  BatchResult finish() {
    elements.sort(Lineage.ORDER);
    List<RawRecord> records = new ArrayList<>(elements.size());
    RecordFailures failures = new RecordFailures();
    for (Keyed<K, V> element : elements) {
      try {
        RawRecord record = RawRecord.of(topic, element);
        long progressMs = Lineage.of(element).progressMs();
        records.add(
            record.to(
                partitionOf(record), RepartitionHeaders.ofRecord(task, progressMs, activity)));
      } catch (RuntimeException e) {
        failures.add(element.origin(), e);
      }
    }
    failures.throwIfAny();
    return BatchResult.of(records);
  }

  private int partitionOf(RawRecord record) {
    byte[] key = record.key();
    if (key == null) {
      return task % partitions;
    }
    int chosen =
        partitioner.isEmpty()
            ? Partitioner.BUILT_IN
            : partitioner.get().partition(topic.name(), key, record.value(), partitions);
    if (chosen < Partitioner.BUILT_IN || chosen >= partitions) {
      throw new ApplicationDefect(
          "The partitioner of %s returned %s for %s partitions"
              .formatted(topic.name(), chosen, partitions));
    }
    return chosen == Partitioner.BUILT_IN ? KeyPartitioner.partitionOf(key, partitions) : chosen;
  }
}
