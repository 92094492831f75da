package dev.ritsem.client.internal.keyed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.KeyedTopic.Appended;
import dev.ritsem.client.KeyedTopic.Entry;
import dev.ritsem.client.SequenceConflictException;
import dev.ritsem.client.UnknownOutcomeException;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.internal.sink.ProducerConfig;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyPage.KeyHeader;
import dev.ritsem.wire.calls.KeyPage.KeyRecord;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.protocol.WireRecords;
import dev.ritsem.wire.record.BatchIterator;
import dev.ritsem.wire.record.LogRecord;
import dev.ritsem.wire.record.RecordIterator;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/** The core against a model of one partition, over a network that loses and delays messages. */
class KeyedCoreTest {
  private static final long STEP_MS = 100;

  private final Map<String, List<KeyRecord>> log = new HashMap<>();
  private final List<OutgoingRequest> sent = new ArrayList<>();
  private KeyedCore core = newCore();
  private Uuid topicId = new Uuid(7, 7);
  private long nextAppendId;
  private long nowMs;
  private long endOffset;
  private int batches;

  private static KeyedCore newCore() {
    ClientConfig client =
        ClientConfig.of(
            ProducerKeys.ALL,
            Map.of(
                "request.timeout.ms",
                "500",
                "delivery.timeout.ms",
                "2000",
                "max.block.ms",
                "1000"));
    return new KeyedCore(
        "t",
        new ProducerConfig<>(
            client, new ByteArraySerializer(), new ByteArraySerializer(), null, null),
        BrokerAddress.parseList("host:1"),
        new SplittableRandom(1),
        0);
  }

  @Test
  void keysShareABatchAndOnlyTheConflictingKeyFails() {
    connect();
    var first = append("a", 0, "1", "2");
    var conflicting = append("connect", 0, "3");
    var last = append("b", 0, "4");
    settle();

    assertThat(batches).as("after the first: one refused batch and one stored").isEqualTo(3);
    assertThat(first).isCompletedWithValue(new Appended(2, 0, 1));
    assertThat(last).isCompletedWithValue(new Appended(1, 0, 3));
    assertThat(failure(conflicting)).isInstanceOf(SequenceConflictException.class);
  }

  @Test
  void aKeyThatKeepsConflictingDoesNotStarveAnother() {
    connect();
    for (int i = 0; i < 100; i++) {
      var _ = append("connect", 0, "stale");
    }
    var other = append("a", 0, "1");
    settle();

    assertThat(other).isCompletedWithValue(new Appended(1, 0, 1));
  }

  @Test
  void aRetryRecognizesItsOwnRecordsButNotEqualOnes() {
    connect();
    var winner = append("a", 0, "same");
    var loser = append("a", 0, "same");
    for (int attempts = 0; attempts < 2; ) {
      for (OutgoingRequest request : poll()) {
        answer(request);
        lose(request);
        attempts += request.api() == ApiKeys.PRODUCE ? 1 : 0;
      }
    }
    settle();

    assertThat(winner).isCompletedWithValue(new Appended(1, 0, 1));
    assertThat(failure(loser)).isInstanceOf(SequenceConflictException.class);
  }

  @Test
  void aTimeoutIsAnUnknownOutcomeOnlyIfTheAppendWasSent() {
    connect();
    var inFlight = append("a", 0, "1");
    List<OutgoingRequest> unanswered = poll();
    var waiting = append("b", 0, "2");
    nowMs += 2000;
    unanswered.forEach(this::lose);
    poll();

    assertThat(failure(inFlight)).isInstanceOf(UnknownOutcomeException.class);
    assertThat(failure(waiting)).isInstanceOf(TimeoutException.class);
  }

  @Test
  void aRecreatedTopicIsRefused() {
    connect();
    topicId = new Uuid(8, 8);
    var append = append("a", 0, "1");
    settle();

    assertThat(failure(append)).hasMessageContaining("deleted and created again");
    assertThat(log).doesNotContainKey("a");
  }

  @Test
  void everyOutcomeIsTrueDespiteLostAndDelayedMessages() {
    Set<String> outcomes = new HashSet<>();
    Seeds.forEach(
        KeyedCoreTest.class,
        30,
        seed -> {
          for (var append : simulate(new SplittableRandom(seed)).entrySet()) {
            Throwable failure = failure(append.getValue());
            var offsets =
                assertThat(
                        log.values().stream()
                            .flatMap(List::stream)
                            .filter(
                                record -> new String(record.value(), UTF_8).equals(append.getKey()))
                            .map(KeyRecord::offset))
                    .as("seed %d: %s", seed, append);
            if (failure == null) {
              long offset = append.getValue().join().offset();
              offsets.containsExactly(offset, offset + 1);
            } else if (!(failure instanceof UnknownOutcomeException)) {
              offsets.isEmpty();
            }
            outcomes.add(failure == null ? "stored" : failure.getClass().getSimpleName());
          }
        });
    assertThat(outcomes)
        .containsOnly(
            "stored", "SequenceConflictException", "UnknownOutcomeException", "TimeoutException");
  }

  private Map<String, CompletableFuture<Appended>> simulate(RandomGenerator random) {
    core = newCore();
    log.clear();
    Map<String, CompletableFuture<Appended>> appends = new TreeMap<>();
    List<OutgoingRequest> delayed = new ArrayList<>();
    for (int step = 0; step < 100; step++) {
      String key = "key-" + random.nextInt(3);
      long expected = records(key).size() + (random.nextInt(4) == 0 ? 2L : 0L);
      appends.put("v" + step, append(key, expected, "v" + step, "v" + step));
      for (OutgoingRequest request : poll()) {
        int fate = random.nextInt(6);
        if (fate == 0) {
          delayed.add(request);
          lose(request);
        } else if (fate == 1) {
          answer(request);
          lose(request);
        } else {
          core.onResponse(request, answer(request), nowMs);
        }
      }
      if (!delayed.isEmpty() && random.nextInt(5) == 0) {
        answer(delayed.remove(random.nextInt(delayed.size())));
      }
    }
    settle();
    delayed.forEach(this::answer);
    return appends;
  }

  private void connect() {
    var first = append("connect", 0, "0");
    settle();
    assertThat(first).isCompleted();
  }

  private CompletableFuture<Appended> append(String key, long expected, String... values) {
    CompletableFuture<Appended> result = new CompletableFuture<>();
    core.append(
        EncodedAppend.of(
            key.getBytes(UTF_8),
            expected,
            nextAppendId++,
            Stream.of(values).map(value -> new Entry<>(value.getBytes(UTF_8), List.of())).toList()),
        nowMs,
        result);
    return result;
  }

  private static Throwable failure(CompletableFuture<?> result) {
    assertThat(result).isDone();
    return result.handle((value, failure) -> failure).join();
  }

  private List<OutgoingRequest> poll() {
    nowMs += STEP_MS;
    sent.clear();
    core.poll(nowMs, sent::add);
    assertThat(core.wakeAtMs()).as("a busy loop").isGreaterThan(nowMs);
    return List.copyOf(sent);
  }

  private void settle() {
    while (core.wakeAtMs() < Long.MAX_VALUE) {
      poll().forEach(request -> core.onResponse(request, answer(request), nowMs));
    }
  }

  private void lose(OutgoingRequest request) {
    core.onFailure(request, new DisconnectException("lost"), nowMs);
  }

  private List<KeyRecord> records(String key) {
    return log.getOrDefault(key, List.of());
  }

  private ApiMessage answer(OutgoingRequest request) {
    if (request.body() instanceof EnvelopeRequestData envelope) {
      KeyRead read = RitsemCalls.READ_KEY.arguments(RitsemCall.receive(envelope));
      List<KeyRecord> all = records(new String(read.key(), UTF_8));
      return RitsemCalls.READ_KEY.response(
          new KeyPage(
              all.size(),
              0,
              endOffset,
              all.stream().skip(read.fromSequence() - 1).limit(read.maxRecords()).toList()));
    }
    if (request.body() instanceof ProduceRequestData produce) {
      ProduceResponseData response = new ProduceResponseData();
      response
          .responses()
          .add(
              new TopicProduceResponse()
                  .setPartitionResponses(List.of(store(produce.topicData().iterator().next()))));
      return response;
    }
    MetadataResponseData metadata = new MetadataResponseData();
    metadata.brokers().add(new MetadataResponseBroker().setNodeId(1).setHost("host").setPort(1));
    metadata
        .topics()
        .add(
            new MetadataResponseTopic()
                .setName("t")
                .setTopicId(topicId)
                .setPartitions(List.of(new MetadataResponsePartition().setLeaderId(1))));
    return metadata;
  }

  private PartitionProduceResponse store(TopicProduceData topic) {
    batches++;
    PartitionProduceResponse response = new PartitionProduceResponse().setBaseOffset(endOffset);
    if (!topic.topicId().equals(topicId)) {
      return response.setErrorCode(Errors.UNKNOWN_TOPIC_ID.code());
    }
    Map<String, List<KeyRecord>> changed = new HashMap<>();
    int index = 0;
    for (LogRecord record :
        RecordIterator.toList(
            new BatchIterator(WireRecords.bytesOf(topic.partitionData().get(0).records()))
                .next())) {
      String key = Utils.utf8(record.key());
      List<KeyRecord> ofKey = changed.computeIfAbsent(key, _ -> new ArrayList<>(records(key)));
      List<KeyHeader> headers =
          record.headers().stream()
              .map(header -> new KeyHeader(header.key(), Utils.toArray(header.value())))
              .toList();
      if (!Arrays.equals(headers.get(0).value(), KeySequences.headerValue(ofKey.size()))) {
        response
            .recordErrors()
            .add(
                new BatchIndexAndErrorMessage()
                    .setBatchIndex(index)
                    .setBatchIndexErrorMessage(KeySequences.conflict(records(key).size())));
      }
      ofKey.add(
          new KeyRecord(
              ofKey.size() + 1L, endOffset + index++, 0, Utils.toArray(record.value()), headers));
    }
    if (!response.recordErrors().isEmpty()) {
      return response.setErrorCode(Errors.INVALID_RECORD.code());
    }
    log.putAll(changed);
    endOffset += index;
    return response;
  }
}
