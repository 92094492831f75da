package dev.ritsem.client.internal.state;

import dev.ritsem.client.DeadLetters;
import dev.ritsem.client.internal.sink.DeadLetter;
import dev.ritsem.client.internal.time.InputRecord;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.Topic;
import java.util.List;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Utils;

/** Diverts the records that an earlier run of the batch has failed on. */
final class FailedRecordsPart extends GraphPart<Void, Void, Keyed<byte[], byte[]>> {
  FailedRecordsPart(TaskBatch batch) {
    batch
        .failed()
        .forEach((index, cause) ->
            diverted.add(letter(batch.cut().records().get(index), batch.partition(), cause)));
  }

  /** A record as it was read, with the headers of {@link DeadLetters}. */
  static Keyed<byte[], byte[]> letter(InputRecord input, int partition, Throwable cause) {
    Keyed<byte[], byte[]> raw =
        SourcePart.deserialize(Topic.ofBytes(input.topic()), input.record());
    Headers headers = new RecordHeaders(raw.headers());
    DeadLetter.reasons(input.topic(), partition, cause)
        .forEach((name, text) -> headers.add(name, Utils.utf8(text)));
    headers.add(DeadLetters.OFFSET, Utils.utf8(Long.toString(input.record().offset())));
    return new Keyed<>(
        raw.key(), raw.value(), Math.max(0, raw.timestampMs()), List.of(headers.toArray()));
  }

  @Override
  void onElement(Void none) {
    throw new IllegalStateException("This stage has no input");
  }
}
