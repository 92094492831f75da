package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent.TransactionChanged;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;
import dev.ritsem.broker.coordinator.transaction.record.TransactionRecordFormat;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import dev.ritsem.broker.metrics.Metrics;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Drives one transactional id, and records the markers that its coordinator sends. */
final class TransactionDriver {
  static final String ID = "payments";
  static final int TIMEOUT_MS = 60_000;
  static final int OLD = 0;
  static final int NEW = 2;

  /** The first producer id that is handed out. */
  static final long FIRST_ID = 1_000;

  static final TransactionSettings SETTINGS = TransactionSettings.of(Settings.defaults());

  final StateMachineDriver<TransactionEvent, TransactionRequest, TransactionStateMachine> driver;

  /** The markers to send, without cancelled and replaced ones. */
  final List<PendingMarkers> sent = new ArrayList<>();

  long lowestUsableId;
  private long nextProducerId = FIRST_ID;
  private int coordinatorEpoch = 5;

  TransactionDriver() {
    this(SETTINGS);
  }

  TransactionDriver(TransactionSettings settings) {
    TransactionMeters meters = new TransactionMeters(new Metrics());
    driver =
        new StateMachineDriver<>(
            ID,
            id -> new TransactionStateMachine(id, coordinatorEpoch, settings, new Sender(), meters),
            new TransactionRecordFormat());
  }

  private final class Sender implements MarkerSender {
    @Override
    public void send(PendingMarkers markers) {
      sent.clear();
      sent.add(markers);
    }

    @Override
    public void forget(String transactionalId, int ofEpoch) {
      sent.removeIf(markers -> markers.coordinatorEpoch() == ofEpoch);
    }
  }

  /** Partitions of topic "t". */
  static Set<TopicPartition> t(int... partitions) {
    return Arrays.stream(partitions)
        .mapToObj(partition -> new TopicPartition("t", partition))
        .collect(Collectors.toSet());
  }

  // Requests.

  /** A producer begins; ids are offered as the coordinator of a node does. */
  Answer<InitTransactionResult> init() {
    return init(ProducerIdAndEpoch.NONE);
  }

  Answer<InitTransactionResult> init(ProducerIdAndEpoch claimed) {
    return init(claimed, TIMEOUT_MS);
  }

  Answer<InitTransactionResult> init(ProducerIdAndEpoch claimed, int timeoutMs) {
    Answer<InitTransactionResult> answer = new Answer<>();
    InitTransaction request = new InitTransaction(ID, timeoutMs, claimed, false, false, answer);
    driver.tell(request.with(TransactionMetadata.NO_PRODUCER_ID, lowestUsableId, answer));
    if (!answer.isOpen()
        && answer.refusal() == null
        && answer.response().equals(InitTransactionResult.PRODUCER_ID_NEEDED)) {
      Answer<InitTransactionResult> second = new Answer<>();
      driver.tell(request.with(nextProducerId++, lowestUsableId, second));
      return second;
    }
    return answer;
  }

  Answer<AddPartitionsResult> add(ProducerIdAndEpoch producer, Set<TopicPartition> partitions) {
    return add(producer, partitions, NEW);
  }

  Answer<AddPartitionsResult> add(
      ProducerIdAndEpoch producer, Set<TopicPartition> partitions, int transactionVersion) {
    return tellAdd(producer, partitions, false, transactionVersion);
  }

  Answer<AddPartitionsResult> verify(ProducerIdAndEpoch producer, Set<TopicPartition> partitions) {
    return tellAdd(producer, partitions, true, OLD);
  }

  private Answer<AddPartitionsResult> tellAdd(
      ProducerIdAndEpoch producer,
      Set<TopicPartition> partitions,
      boolean verifyOnly,
      int transactionVersion) {
    Answer<AddPartitionsResult> answer = new Answer<>();
    driver.tell(
        new AddPartitions(
            ID,
            producer.producerId(),
            producer.producerEpoch(),
            partitions,
            verifyOnly,
            transactionVersion,
            answer));
    return answer;
  }

  Answer<EndTransactionResult> commit(ProducerIdAndEpoch producer) {
    return end(producer, true, NEW);
  }

  Answer<EndTransactionResult> abort(ProducerIdAndEpoch producer) {
    return end(producer, false, NEW);
  }

  Answer<EndTransactionResult> end(
      ProducerIdAndEpoch producer, boolean committed, int transactionVersion) {
    Answer<EndTransactionResult> answer = new Answer<>();
    EndTransaction request =
        new EndTransaction(
            ID,
            producer.producerId(),
            producer.producerEpoch(),
            committed,
            transactionVersion,
            answer);
    driver.tell(request);
    if (!answer.isOpen()
        && answer.refusal() == null
        && answer.response().equals(EndTransactionResult.PRODUCER_ID_NEEDED)) {
      Answer<EndTransactionResult> second = new Answer<>();
      driver.tell(request.with(nextProducerId++, second));
      return second;
    }
    return answer;
  }

  Answer<TransactionDescription> describe() {
    Answer<TransactionDescription> answer = new Answer<>();
    driver.tell(new DescribeTransaction(ID, answer));
    return answer;
  }

  /** All markers are written. */
  Answer<ErrorCode> markersWritten() {
    return markersWritten(sentMarkers(), sentMarkers().partitions());
  }

  Answer<ErrorCode> markersWritten(PendingMarkers markers, Set<TopicPartition> partitions) {
    Answer<ErrorCode> answer = new Answer<>();
    driver.tell(new MarkersWritten(ID, markers.number(), partitions, answer));
    return answer;
  }

  // Shortcuts to where a test begins.

  /** A producer that has begun. */
  ProducerIdAndEpoch begun() {
    return producer(init().response());
  }

  /** A producer with an open transaction in t-0. */
  ProducerIdAndEpoch opened() {
    ProducerIdAndEpoch producer = begun();
    add(producer, t(0)).response();
    return producer;
  }

  /** A producer whose epochs are used up, as in a log that is taken over. */
  ProducerIdAndEpoch inLastEpoch() {
    ProducerIdAndEpoch producer = begun();
    while (producer.producerEpoch() < TransactionMetadata.LAST_CLIENT_EPOCH) {
      producer = producer(init().response());
    }
    return producer;
  }

  static ProducerIdAndEpoch producer(InitTransactionResult answer) {
    return new ProducerIdAndEpoch(answer.producerId(), answer.producerEpoch());
  }

  static ProducerIdAndEpoch producer(EndTransactionResult answer) {
    return new ProducerIdAndEpoch(answer.producerId(), answer.producerEpoch());
  }

  // What came of it.

  TransactionState state() {
    return describe().response().state();
  }

  PendingMarkers sentMarkers() {
    if (sent.size() != 1) {
      throw new AssertionError("not the markers of one decision: " + sent);
    }
    return sent.get(0);
  }

  /** The states that were logged, oldest first. */
  List<TransactionState> loggedStates() {
    return driver.events().stream()
        .flatMap(event ->
            event instanceof TransactionChanged changed
                ? Stream.of(changed.metadata().state())
                : Stream.<TransactionState>empty())
        .toList();
  }

  TransactionMetadata lastLogged() {
    List<TransactionEvent> events = driver.events();
    return ((TransactionChanged) Objects.requireNonNull(events.getLast())).metadata();
  }

  /** Another broker takes over. */
  void reload() {
    coordinatorEpoch++;
    driver.reload();
  }

  /** The broker crashes, and its pending markers are lost. */
  void crash() {
    coordinatorEpoch++;
    sent.clear();
    driver.crash();
  }

  /** The same, and appends with an unknown result are lost. */
  void crashLosingUnknown() {
    coordinatorEpoch++;
    sent.clear();
    driver.crashLosingUnknown();
  }

  int coordinatorEpoch() {
    return coordinatorEpoch;
  }
}
