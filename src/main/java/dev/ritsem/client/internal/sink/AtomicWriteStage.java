package dev.ritsem.client.internal.sink;

import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.InHandler;
import akka.stream.stage.OutHandler;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.ProducerResults;
import dev.ritsem.client.internal.CorePump;
import dev.ritsem.client.internal.SchemaWait;
import dev.ritsem.client.internal.StageCallbacks;
import dev.ritsem.client.internal.producer.PendingProducerBatch;
import dev.ritsem.client.internal.producer.ProducerCore;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.internal.transaction.TransactionLimits;
import dev.ritsem.client.internal.transaction.TransactionalProducerCore;
import dev.ritsem.client.serde.SchemaRegistryException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * The stage of {@link dev.ritsem.client.TransactionalProducer}. Each envelope is committed or
 * rejected as a whole. Envelopes that arrive during a commit share the next transaction.
 *
 * <p>A rejected record aborts the transaction, and the other envelopes are written again. Envelopes
 * commit in order, but a rejection can be emitted before the results of earlier envelopes.
 */
public final class AtomicWriteStage<K, V, P>
    extends GraphStage<FlowShape<ProducerEnvelope<K, V, P>, ProducerResults<K, V, P>>> {
  /** The maximum number of envelopes in the stage, which also bounds the cost of an abort. */
  private static final int ENVELOPES_MAX = 256;

  private final Inlet<ProducerEnvelope<K, V, P>> in = Inlet.create("envelopes");
  private final Outlet<ProducerResults<K, V, P>> out = Outlet.create("results");
  private final FlowShape<ProducerEnvelope<K, V, P>, ProducerResults<K, V, P>> shape =
      FlowShape.of(in, out);
  private final ProducerConfig<K, V> config;
  private final TransactionLimits limits;

  public AtomicWriteStage(ProducerConfig<K, V> config, String transactionalId) {
    if (transactionalId.isBlank()) {
      throw new IllegalArgumentException("the transactional id must not be blank");
    }
    if (!config.idempotent()) {
      throw new IllegalArgumentException(
          "a transactional producer must be idempotent: acks=all, retries, and enable.idempotence");
    }
    this.limits = config.transactionLimits(transactionalId);
    // Give up on a missing topic before the transaction times out, which would fence the producer.
    long topicWaitMs = Math.min(limits.maxBlockMs(), limits.transactionTimeoutMs() / 2);
    this.config = config.with(config.client().with(ProducerKeys.MAX_BLOCK_MS, topicWaitMs));
  }

  @Override
  public FlowShape<ProducerEnvelope<K, V, P>, ProducerResults<K, V, P>> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  /** A serializer can add headers, which must not accumulate when a write is repeated. */
  private static <K, V> ProducerRecord<K, V> copy(ProducerRecord<K, V> record) {
    return new ProducerRecord<>(
        record.topic(),
        record.partition(),
        record.timestamp(),
        record.key(),
        record.value(),
        record.headers());
  }

  /** A core with its connections. Each abort starts a new session. */
  private record Session<K, V>(
      RecordSender<K, V> sender, CorePump<TransactionalProducerCore> pump) {}

  /** An envelope of the open transaction, with the records that the core has accepted. */
  private record Write<K, V, P>(ProducerEnvelope<K, V, P> envelope, List<SentRecord<K, V>> sent) {
    ProducerResults<K, V, P> results() {
      P passThrough = envelope.passThrough();
      return new ProducerResults<>(
          sent.stream().map(record -> record.result(passThrough)).toList(), passThrough);
    }
  }

  private final class Logic extends GraphStageLogic implements InHandler, OutHandler {
    private final Deque<ProducerEnvelope<K, V, P>> waiting = new ArrayDeque<>();
    private final List<Write<K, V, P>> open = new ArrayList<>();
    private final Deque<ProducerResults<K, V, P>> results = new ArrayDeque<>();
    private final Rejections<K, V> noDeadLetters = new Rejections<>(null);
    private @Nullable Session<K, V> session;
    private int sessionNumber;
    private boolean committing;

    /** How many of the first waiting envelopes may contain a record that a broker rejected. */
    private int suspects;

    Logic() {
      super(shape);
      setHandler(in, this);
      setHandler(out, this);
    }

    @Override
    public void preStart() {
      startSession();
      pull(in);
    }

    private void startSession() {
      int number = ++sessionNumber;
      CorePump<TransactionalProducerCore> pump =
          CorePump.open(
              config.client(),
              materializer().system(),
              bootstrap ->
                  new TransactionalProducerCore(
                      bootstrap,
                      config.limits(),
                      limits,
                      config.partitioner(),
                      new SplittableRandom(),
                      config.client().nowMs()),
              StageCallbacks.create(this, signal -> onSignal(number, signal)));
      if (session != null) {
        pump.core().continueFrom(core());
        var _ = session.pump().close(List.of());
      }
      session =
          new Session<>(
              new RecordSender<>(
                  config, pump.core().producer(), new SchemaWait(this, pump::requestPoll)),
              pump);
      pump.requestPoll();
    }

    private Session<K, V> session() {
      return Objects.requireNonNull(session, "the stage has not started");
    }

    private TransactionalProducerCore core() {
      return session().pump().core();
    }

    private void onSignal(int number, CorePump.Signal signal) {
      if (number != sessionNumber) {
        return;
      }
      session().pump().accept(signal);
      if (core().isReady() && !committing) {
        write();
      }
      session().pump().poll();
      if (core().isEnded()) {
        RuntimeException failure = core().failure();
        if (failure != null && (open.isEmpty() || !ProducerCore.isRejection(failure))) {
          failStage(failure);
          return;
        }
        onAborted(failure);
      } else if (core().isReady() && committing) {
        onCommitted();
      }
      servePorts();
    }

    /** Begins or continues a transaction, and commits it once the core has all of its records. */
    private void write() {
      if (open.isEmpty()) {
        int count = suspects > 0 ? (suspects + 1) / 2 : waiting.size();
        for (int i = 0; i < count; i++) {
          open.add(new Write<>(waiting.remove(), new ArrayList<>()));
        }
      }
      for (int i = 0; i < open.size(); i++) {
        try {
          if (!send(open.get(i))) {
            return;
          }
        } catch (SchemaRegistryException e) {
          core().abort(e, config.client().nowMs());
          return;
        } catch (RuntimeException e) {
          reject(open.remove(i).envelope(), e);
          core().abort(null, config.client().nowMs());
          return;
        }
      }
      if (!open.isEmpty()) {
        committing = true;
        core().commit(List.of(), config.client().nowMs());
      }
    }

    /** Returns false if a record has to wait for buffer space or metadata. */
    private boolean send(Write<K, V, P> write) {
      RecordSender<K, V> sender = session().sender();
      List<ProducerRecord<K, V>> records = write.envelope().records();
      while (write.sent().size() < records.size() && core().producer().hasRoom()) {
        ProducerRecord<K, V> record = records.get(write.sent().size());
        PendingProducerBatch batch =
            sender.isWaiting() ? sender.retryWaiting() : sender.take(copy(record));
        if (batch == null) {
          return false;
        }
        write.sent().add(SentRecord.placed(record, batch, noDeadLetters));
      }
      return write.sent().size() == records.size();
    }

    private void onCommitted() {
      committing = false;
      suspects = Math.max(0, suspects - open.size());
      open.forEach(write -> results.add(write.results()));
      open.clear();
      session().pump().requestPoll();
    }

    /** Brokers reject whole batches, so the envelope at fault is found by bisection. */
    private void onAborted(@Nullable RuntimeException brokerRejection) {
      committing = false;
      if (brokerRejection != null && open.size() == 1) {
        reject(open.remove(0).envelope(), brokerRejection);
      }
      suspects = brokerRejection == null ? 0 : open.size();
      while (!open.isEmpty()) {
        waiting.addFirst(open.removeLast().envelope());
      }
      startSession();
    }

    private void reject(ProducerEnvelope<K, V, P> envelope, RuntimeException cause) {
      List<SentRecord<K, V>> rejected =
          envelope.records().stream()
              .map(record -> SentRecord.rejected(record, cause, noDeadLetters))
              .toList();
      results.add(new Write<>(envelope, rejected).results());
    }

    private void servePorts() {
      if (isAvailable(out) && !results.isEmpty()) {
        push(out, results.remove());
      }
      int envelopes = waiting.size() + open.size() + results.size();
      if (isClosed(in)) {
        // An unfinished abort would block consumers until the transaction times out.
        if (envelopes == 0 && core().takesRecords()) {
          completeStage();
        }
      } else if (envelopes < ENVELOPES_MAX && !hasBeenPulled(in)) {
        pull(in);
      }
    }

    @Override
    public void onPush() {
      waiting.add(grab(in));
      session().pump().requestPoll();
      servePorts();
    }

    @Override
    public void onPull() {
      servePorts();
    }

    @Override
    public void onUpstreamFinish() {
      servePorts();
    }

    @Override
    public void postStop() {
      if (session != null) {
        var _ = session.pump().close(List.of());
      }
    }
  }
}
