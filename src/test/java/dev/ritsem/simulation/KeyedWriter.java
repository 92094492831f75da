package dev.ritsem.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.KeyedBatches;
import dev.ritsem.broker.log.KeyedBatches.Numbered;
import dev.ritsem.simulation.invariant.CommittedLog;
import dev.ritsem.simulation.invariant.StoredBatch;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;

/**
 * A client that competes with others for the same keys. It appends and reads without waiting for
 * earlier responses, and learns sequence numbers from them. At the end it reads every key in full.
 */
final class KeyedWriter implements SimulatedProducer {
  private static final int KEYS = 12;
  private static final int PAUSE_MS = 50;

  private final Client client;
  private final long id;
  private final ClusterObserver observer;
  private final Random random;
  private final CommittedLog log;

  /** The highest sequence numbers that any writer of the partition has seen. */
  private final Map<String, Long> seen;

  private final NavigableSet<String> unread = new TreeSet<>();
  private int sent;
  private int acknowledged;
  private boolean stopped;
  private ErrorCode lastError = ErrorCode.NONE;

  KeyedWriter(Client client, long id, Map<String, Long> seen, ClusterObserver observer) {
    this.client = client;
    this.id = id;
    this.seen = seen;
    this.observer = observer;
    this.random = client.random();
    this.log = observer.logOf(client.partition());
  }

  @Override
  public void start() {
    client.afterMs(1 + random.nextInt(PAUSE_MS), this::act);
  }

  private void act() {
    if (isDone()) {
      return;
    }
    if (stopped) {
      String key = unread.first();
      read(key, 1, Long.MAX_VALUE, Integer.MAX_VALUE, () -> unread.remove(key));
    } else if (!client.rests() && random.nextInt(3) == 0) {
      String key = anyKey();
      long from = 1 + random.nextLong(seen.getOrDefault(key, 0L) + 2);
      read(key, from, from - 1 + random.nextInt(20), random.nextInt(6), () -> {});
    } else if (!client.rests()) {
      append();
    }
    start();
  }

  /** Some keys are rare, so their last records are in old runs of the index. */
  private String anyKey() {
    return "k" + random.nextInt(1 + random.nextInt(KEYS));
  }

  private void append() {
    Map<String, Long> last = new TreeMap<>(seen);
    List<Numbered> records = new ArrayList<>();
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      String key = anyKey();
      long sequence = last.merge(key, 1L, Long::sum);
      records.add(new Numbered(key, sequence, sequence + ":" + id + "-" + sent++));
    }
    long nowMs = client.nowMs();
    long end = log.endOffset();
    client.<Runnable>askLeader(
        (broker, answer) ->
            broker.produce(
                client.partition(),
                null,
                KeyedBatches.of(nowMs, records),
                (result, part) ->
                    answer.accept(() -> {
                      if (result.succeeded()) {
                        onStored(records, nowMs, result);
                      } else if (result.error() == ErrorCode.INVALID_RECORD) {
                        onConflict(records, end, part);
                      } else {
                        onError(result.error());
                      }
                    })),
        this::unlessObsolete,
        client::refreshLeader);
  }

  private void unlessObsolete(Runnable onResponse) {
    if (!client.isObsolete()) {
      onResponse.run();
    }
  }

  private void onStored(List<Numbered> records, long nowMs, BrokerService.AtOffset result) {
    RecordBatch batch = RecordBatch.at(KeyedBatches.of(nowMs, records), 0);
    batch.assign(result.offset(), result.leaderEpoch());
    observer.acknowledged(client.partition(), StoredBatch.of(batch));
    records.forEach(record -> seen.merge(record.key(), record.sequence(), Math::max));
    acknowledged++;
  }

  private void onConflict(List<Numbered> records, long end, PartitionProduceResponse part) {
    assertThat(part.recordErrors()).isNotEmpty();
    Set<String> keys = new HashSet<>();
    for (var error : part.recordErrors()) {
      Numbered record = records.get(error.batchIndex());
      long last = KeySequences.lastSequenceIn(error.batchIndexErrorMessage()).orElseThrow();
      if (keys.add(record.key())) {
        observer.report(invariant -> invariant.conflicted(log, end, record, last));
        seen.merge(record.key(), last, Math::max);
      }
    }
  }

  private void read(String key, long from, long to, int maxRecords, Runnable done) {
    TopicIdPartition partition = client.partition();
    KeyRead read =
        new KeyRead(
            partition.topic(),
            partition.partition(),
            key.getBytes(UTF_8),
            from,
            to,
            maxRecords,
            random.nextBoolean());
    long end = log.endOffset();
    client.<EnvelopeResponseData>askLeader(
        (broker, answer) -> broker.readKey(partition, read, answer),
        response -> unlessObsolete(() -> onRead(read, end, response, done)),
        client::refreshLeader);
  }

  private void onRead(KeyRead read, long end, EnvelopeResponseData response, Runnable done) {
    if (response.errorCode() == ErrorCode.NONE.code()) {
      KeyPage page = RitsemCalls.READ_KEY.result(response);
      observer.report(invariant -> invariant.readByKey(log, end, read, page));
      done.run();
    } else {
      onError(ErrorCode.of(response.errorCode()));
    }
  }

  private void onError(ErrorCode error) {
    lastError = error;
    observer.refused(client.partition(), id, RecordBatch.NO_SEQUENCE, error);
    client.refreshLeader();
  }

  @Override
  public void stop() {
    stopped = true;
    IntStream.range(0, KEYS).forEach(key -> unread.add("k" + key));
  }

  @Override
  public boolean isDone() {
    return stopped && unread.isEmpty();
  }

  @Override
  public int acknowledged() {
    return acknowledged;
  }

  @Override
  public String describe() {
    return "writer %d: unread keys %s, last error %s".formatted(id, unread, lastError);
  }
}
