package dev.ritsem.client.internal.state;

import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.Topic;
import java.util.ArrayList;
import java.util.List;

/** A sink, which collects the serialized output of a batch. */
final class SinkPart<K, V> extends GraphPart<Keyed<K, V>, Void, Void> {
  private final Topic<K, V> topic;
  private final List<RawRecord> records = new ArrayList<>();

  SinkPart(Topic<K, V> topic) {
    this.topic = topic;
  }

  @Override
  void onElement(Keyed<K, V> record) {
    records.add(RawRecord.of(topic, record));
  }

  @Override
  BatchResult finish() {
    return BatchResult.of(records);
  }
}
