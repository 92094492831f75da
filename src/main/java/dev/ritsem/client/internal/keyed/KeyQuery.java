package dev.ritsem.client.internal.keyed;

import dev.ritsem.client.KeyedTopic.Stored;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.RitsemCalls;
import java.util.List;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** A read of one page of a key's records; see {@link KeyRead}. */
public record KeyQuery(long fromSequence, long toSequence, int maxRecords, boolean newestFirst)
    implements LeaderQuery<KeyQuery.Found> {
  public static final KeyQuery LAST_SEQUENCE = new KeyQuery(1, Long.MAX_VALUE, 0, false);

  /** The key's last sequence number, the last erased one, and the records of the page. */
  public record Found(long lastSequence, long erasedTo, List<Stored<byte[]>> records) {}

  @Override
  public ApiMessage request(TopicMetadata topic, int partition, byte[] key) {
    return RitsemCalls.READ_KEY.request(
        new KeyRead(
            topic.name(), partition, key, fromSequence, toSequence, maxRecords, newestFirst));
  }

  @Override
  public Found result(int partition, ApiMessage response) {
    KeyPage page = RitsemCalls.READ_KEY.result((EnvelopeResponseData) response);
    return new Found(
        page.lastSequence(),
        page.erasedTo(),
        page.records().stream().map(record -> stored(partition, record)).toList());
  }

  // As in Kafka's records, a value can be null, which the generic type cannot express.
  @SuppressWarnings("NullAway")
  private static Stored<byte[]> stored(int partition, KeyPage.KeyRecord record) {
    Headers headers = new RecordHeaders();
    record.headers().forEach(header -> headers.add(header.key(), header.value()));
    return new Stored<>(
        record.sequence(), partition, record.offset(), record.timestamp(), record.value(), headers);
  }
}
