package dev.ritsem.client.internal.state;

import dev.ritsem.client.internal.time.EventTime;
import dev.ritsem.client.internal.time.RepartitionHeaders;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The part of a batch that was processed, and its result.
 *
 * @param batch may end earlier than the one that was given
 */
public record ProcessedBatch(TaskBatch batch, BatchResult result) {
  /** Advances the task's time, and returns the records to write: the output, then watermarks. */
  public List<RawRecord> complete(EventTime time, long nowMs) {
    Map<String, Long> bytes = new HashMap<>();
    for (RawRecord record : result.output()) {
      if (record.partition() != null) {
        bytes.merge(record.topic(), record.bytesInMemory(), Long::sum);
      }
    }
    List<RawRecord> output = new ArrayList<>(result.output());
    time.onProcessed(batch.cut(), result.nextTimersMs(), bytes)
        .forEach((topic, watermark) -> {
          var headers = List.of(RepartitionHeaders.ofWatermark(batch.partition(), watermark));
          for (int partition = 0; partition < batch.tasks(); partition++) {
            output.add(new RawRecord(topic, partition, null, null, nowMs, headers));
          }
        });
    return output;
  }
}
