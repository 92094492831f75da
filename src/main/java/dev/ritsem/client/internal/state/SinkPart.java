package dev.ritsem.client.internal.state;

import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.Topic;
import java.util.ArrayList;
import java.util.List;

/** A sink, which collects the serialized output of a batch. */
final class SinkPart<K, V> extends GraphPart<Keyed<K, V>, Void, Void> {
  private final Topic<K, V> topic;
  private final List<RawRecord> records = new ArrayList<>();
  private final RecordFailures failures = new RecordFailures();

  SinkPart(Topic<K, V> topic) {
    this.topic = topic;
  }

  @Override
  void onElement(Keyed<K, V> record) {
    try {
      records.add(RawRecord.of(topic, record));
    } catch (RuntimeException e) {
      failures.add(record.origin(), e);
    }
  }

  @Override
  BatchResult finish() {
    failures.throwIfAny();
    return BatchResult.of(records);
  }
}
