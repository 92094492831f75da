package dev.ritsem.client.internal.sink;

import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.InHandler;
import akka.stream.stage.OutHandler;
import akka.stream.stage.TimerGraphStageLogic;
import dev.ritsem.client.CommitOrder;
import dev.ritsem.client.ConsumerMessage.CommittableOffset;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.ProducerResults;
import dev.ritsem.client.TransactionalSourceSettings;
import dev.ritsem.client.internal.CorePump;
import dev.ritsem.client.internal.SchemaWait;
import dev.ritsem.client.internal.StageCallbacks;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.commit.DeliveredOffset;
import dev.ritsem.client.internal.commit.OffsetCommitter;
import dev.ritsem.client.internal.group.ArrivalOrder;
import dev.ritsem.client.internal.group.AssignedPartition;
import dev.ritsem.client.internal.producer.PendingProducerBatch;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.internal.transaction.TransactionOffsets;
import dev.ritsem.client.internal.transaction.TransactionalProducerCore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.WeakHashMap;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * The stage of {@link dev.ritsem.client.Transactional}. It sends the records of elements and
 * commits them with the offsets of the elements, one transaction after the other. Elements are
 * taken in the order in which their source delivered them, and wait while a transaction is being
 * committed.
 */
public final class TransactionalStage<K, V>
    extends GraphStage<
        FlowShape<
            ProducerEnvelope<K, V, CommittableOffset>, ProducerResults<K, V, CommittableOffset>>> {
  private static final Object INTERVAL = "interval";

  /** Most elements that wait for earlier ones. */
  private static final int OVERTAKING_MAX = 10_000;

  /** Transactions whose results can wait to be emitted. */
  private static final int RESULT_BATCHES_MAX = 2;

  private final Inlet<ProducerEnvelope<K, V, CommittableOffset>> in = Inlet.create("messages");
  private final Outlet<ProducerResults<K, V, CommittableOffset>> out = Outlet.create("results");
  private final FlowShape<
          ProducerEnvelope<K, V, CommittableOffset>, ProducerResults<K, V, CommittableOffset>>
      shape = FlowShape.of(in, out);
  private final ProducerConfig<K, V> config;
  private final TransactionalSourceSettings transactions;

  public TransactionalStage(ProducerConfig<K, V> config, TransactionalSourceSettings transactions) {
    if (!config.idempotent()) {
      throw new IllegalArgumentException(
          "a transactional stream requires an idempotent producer: acks=all, retries,"
              + " and enable.idempotence");
    }
    long timeoutMs = config.client().get(ProducerKeys.TRANSACTION_TIMEOUT_MS);
    if (transactions.maxInterval().toMillis() >= timeoutMs) {
      throw new IllegalArgumentException(
          "a transaction stays open for %s ms, but the coordinator aborts it after transaction.timeout.ms = %s"
              .formatted(transactions.maxInterval().toMillis(), timeoutMs));
    }
    this.config = config;
    this.transactions = transactions;
  }

  @Override
  public FlowShape<
          ProducerEnvelope<K, V, CommittableOffset>, ProducerResults<K, V, CommittableOffset>>
      shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  /** The parts that exist while the stage runs. */
  private record Running<K, V>(
      RecordSender<K, V> sender, CorePump<TransactionalProducerCore> pump) {}

  /** The state of the transaction. */
  private enum Phase {
    /** Elements are taken. */
    TAKING,
    /** The sources are asked for their group members. */
    ASKING,
    /** It is being committed. */
    COMMITTING,
    /** It is being aborted; then the stage ends. */
    ABORTING
  }

  private final class Logic extends TimerGraphStageLogic implements InHandler, OutHandler {
    private final ArrivalOrder<ProducerEnvelope<K, V, CommittableOffset>> arrivals =
        new ArrivalOrder<>(transactions.order() == CommitOrder.CUMULATIVE, OVERTAKING_MAX);
    private final OpenTransaction<K, V> transaction = new OpenTransaction<>();
    private final Queue<ProducerResults<K, V, CommittableOffset>> results = new ArrayDeque<>();
    private final Set<OffsetCommitter> sources = Collections.newSetFromMap(new WeakHashMap<>());
    private final Map<String, OffsetCommitter> members = new HashMap<>();
    private final OffsetCommitter.Flusher flusher = new Flusher();
    private final AsyncCallback<Boolean> flushes = StageCallbacks.create(this, this::onDue);
    private final AsyncCallback<SourceMembers> answers =
        StageCallbacks.create(this, this::onMembers);
    private final AsyncCallback<SourceMembers> renewals =
        StageCallbacks.create(this, this::onRenewed);
    private final SchemaWait schemaWait =
        new SchemaWait(this, () -> running().pump().requestPoll());

    private @Nullable Running<K, V> running;
    private Phase phase = Phase.TAKING;

    /** The unsent records of the last element. */
    private Iterator<ProducerRecord<K, V>> unsent = List.<ProducerRecord<K, V>>of().iterator();

    /** The record that waits for a schema or for the metadata of its topic. */
    private @Nullable ProducerRecord<K, V> waiting;

    /** Whether the transaction is committed without further elements. */
    private boolean due;

    private boolean renewing;

    /** The failure of the stage after the abort; null to complete it. */
    private @Nullable Throwable cause;

    Logic() {
      super(shape);
      setHandler(in, this);
      setHandler(out, this);
    }

    @Override
    public void preStart() {
      CorePump<TransactionalProducerCore> pump =
          CorePump.open(
              config.client(),
              materializer().system(),
              bootstrap ->
                  new TransactionalProducerCore(
                      bootstrap,
                      config.limits(),
                      config.transactionLimits(transactions.transactionalId()),
                      config.partitioner(),
                      new SplittableRandom(),
                      nowMs()),
              StageCallbacks.create(this, this::onSignal));
      running = new Running<>(new RecordSender<>(config, pump.core().producer(), schemaWait), pump);
      // Neither end of the stream ends the stage while a transaction is open.
      setKeepGoing(true);
      pump.poll();
      pull(in);
    }

    private Running<K, V> running() {
      return Objects.requireNonNull(running, "the stage has not started");
    }

    private TransactionalProducerCore core() {
      return running().pump().core();
    }

    private long nowMs() {
      return config.client().nowMs();
    }

    @Override
    public void onPush() {
      ProducerEnvelope<K, V, CommittableOffset> element = grab(in);
      try {
        DeliveredOffset offset = DeliveredOffset.of(element.passThrough());
        if (sources.add(offset.committer())) {
          offset.committer().addFlusher(flusher);
        }
        if (!offset.delivered().from().isForOthers()) {
          arrivals.arrived(offset.delivered(), element);
        }
      } catch (RuntimeException e) {
        abort(e);
        return;
      }
      proceed();
    }

    private void onSignal(CorePump.Signal signal) {
      running().pump().accept(signal);
      proceed();
      if (!isEnded()) {
        running().pump().poll();
        proceed();
      }
    }

    private boolean isEnded() {
      return phase == Phase.ABORTING && core().isEnded();
    }

    /** Does everything that has become possible. */
    private void proceed() {
      if (finishIfEnded()) {
        return;
      }
      TransactionalProducerCore core = core();
      if (phase == Phase.COMMITTING && core.isReady()) {
        onCommitted();
      }
      if (phase == Phase.TAKING) {
        take();
      }
      if (phase == Phase.COMMITTING) {
        renewIfStale();
      }
      emit();
      pullIfRoom();
      completeIfDone();
    }

    /** Ends the stage if the core has ended. */
    private boolean finishIfEnded() {
      TransactionalProducerCore core = core();
      if (phase != Phase.ABORTING && core.failure() != null) {
        phase = Phase.ABORTING;
      }
      if (!core.isEnded()) {
        return false;
      }
      Throwable failure = cause != null ? cause : core.failure();
      if (failure == null) {
        completeStage();
      } else {
        failStage(failure);
      }
      return true;
    }

    private void take() {
      try {
        while (takesMore() && sendRecords()) {
          ProducerEnvelope<K, V, CommittableOffset> next = arrivals.next();
          if (next == null) {
            break;
          }
          if (transaction.take(next)) {
            unsent = next.records().iterator();
            if (transaction.size() == 1) {
              scheduleOnce(INTERVAL, transactions.maxInterval());
            }
          }
        }
      } catch (RuntimeException e) {
        abort(e);
        return;
      }
      commitIfDue();
      if (core().producer().isPollDue()) {
        running().pump().requestPoll();
      } else {
        running().pump().arm();
      }
    }

    private boolean takesMore() {
      return core().takesRecords()
          && core().producer().hasRoom()
          && (transaction.size() < transactions.maxBatch() || hasUnsent());
    }

    private boolean hasUnsent() {
      return waiting != null || unsent.hasNext();
    }

    /**
     * Sends the records of the last element; false if one has to wait or the transaction is full.
     */
    private boolean sendRecords() {
      RecordSender<K, V> sender = running().sender();
      while (hasUnsent()) {
        ProducerRecord<K, V> record = waiting != null ? waiting : unsent.next();
        PendingProducerBatch batch = waiting != null ? sender.retryWaiting() : sender.take(record);
        waiting = batch == null ? record : null;
        if (batch == null) {
          return false;
        }
        transaction.sent(record, batch);
      }
      return transaction.size() < transactions.maxBatch();
    }

    private void commitIfDue() {
      if (transaction.isEmpty() || hasUnsent() || !core().isReady()) {
        return;
      }
      boolean atEnd = isClosed(in) && !arrivals.hasNext();
      if (due || atEnd || transaction.size() >= transactions.maxBatch()) {
        due = false;
        cancelTimer(INTERVAL);
        phase = Phase.ASKING;
        SourceMembers.ask(transaction.sources(), -1, answers);
      }
    }

    private void onMembers(SourceMembers reported) {
      if (phase != Phase.ASKING || !isWhole(reported)) {
        return;
      }
      List<TransactionOffsets> offsets = new ArrayList<>();
      reported
          .members()
          .forEach(source ->
              source
                  .identity()
                  .ifPresent(member -> {
                    members.put(member.memberId(), source.source());
                    offsets.add(transaction.offsets(source.source(), member));
                  }));
      phase = Phase.COMMITTING;
      core().commit(offsets, nowMs());
      running().pump().poll();
      proceed();
    }

    /** Aborts the transaction if a source has lost a partition. */
    private boolean isWhole(SourceMembers reported) {
      Throwable obstacle = reported.obstacle();
      if (obstacle != null) {
        abort(obstacle);
      }
      return obstacle == null;
    }

    private void renewIfStale() {
      GroupMemberIdentity stale = core().staleMember();
      OffsetCommitter source = stale == null ? null : members.get(stale.memberId());
      if (stale != null && source != null && !renewing) {
        renewing = true;
        SourceMembers.ask(
            Map.of(source, transaction.sources().getOrDefault(source, Set.of())),
            stale.epoch(),
            renewals);
      }
    }

    private void onRenewed(SourceMembers reported) {
      renewing = false;
      if (phase == Phase.COMMITTING && isWhole(reported)) {
        reported.members().forEach(source -> source.identity().ifPresent(core()::renew));
        running().pump().poll();
      }
    }

    private void onCommitted() {
      results.addAll(transaction.committed());
      members.clear();
      phase = Phase.TAKING;
      Collection<AssignedPartition> over =
          arrivals.assignments().stream().filter(AssignedPartition::isForOthers).toList();
      arrivals.forget(over);
    }

    @Override
    public void onTimer(Object timerKey) {
      onDue(true);
    }

    private void onDue(boolean now) {
      due = now && !transaction.isEmpty();
      proceed();
    }

    @Override
    public void onPull() {
      emit();
      pullIfRoom();
      completeIfDone();
    }

    private void emit() {
      if (isAvailable(out) && !results.isEmpty()) {
        push(out, results.remove());
      }
    }

    private void pullIfRoom() {
      if (phase != Phase.ABORTING
          && arrivals.readyCount() < transactions.maxBatch()
          && results.size() < RESULT_BATCHES_MAX * transactions.maxBatch()
          && !isClosed(in)
          && !hasBeenPulled(in)) {
        pull(in);
      }
    }

    private void completeIfDone() {
      if (phase != Phase.TAKING
          || !isClosed(in)
          || arrivals.hasNext()
          || !transaction.isEmpty()
          || hasUnsent()) {
        return;
      }
      try {
        arrivals.forget(
            arrivals.assignments().stream().filter(AssignedPartition::isForOthers).toList());
        arrivals.ended();
      } catch (RuntimeException e) {
        abort(e);
        return;
      }
      if (results.isEmpty()) {
        completeStage();
      }
    }

    @Override
    public void onUpstreamFinish() {
      proceed();
    }

    @Override
    public void onUpstreamFailure(Throwable failure) {
      abort(failure);
    }

    @Override
    public void onDownstreamFinish(Throwable cancellation) {
      abort(null);
    }

    /** Aborts the transaction, and ends the stage. */
    private void abort(@Nullable Throwable failure) {
      if (phase != Phase.ABORTING) {
        phase = Phase.ABORTING;
        cause = failure;
        if (!isClosed(in)) {
          cancelWith(failure);
        }
        core().abort(null, nowMs());
        running().pump().poll();
        finishIfEnded();
      }
    }

    /** With a cause, the source of a partition starts again. */
    private void cancelWith(@Nullable Throwable failure) {
      if (failure == null) {
        cancel(in);
      } else {
        cancel(in, failure);
      }
    }

    /** A single object, so that the sources can remove it at the end. */
    private final class Flusher implements OffsetCommitter.Flusher {
      @Override
      public void flush(Runnable sent) {
        StageCallbacks.invoke(flushes, true, sent);
      }
    }

    @Override
    public void postStop() {
      sources.forEach(source -> source.removeFlusher(flusher));
      transaction.release();
      var _ = running().pump().close(List.of());
    }
  }
}
