package dev.ritsem.client.internal.sink;

import akka.stream.Inlet;
import akka.stream.Shape;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.InHandler;
import dev.ritsem.client.internal.CorePump;
import dev.ritsem.client.internal.SchemaWait;
import dev.ritsem.client.internal.StageCallbacks;
import dev.ritsem.client.internal.producer.PendingProducerBatch;
import dev.ritsem.client.internal.producer.ProducerCore;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * The common logic of the producing stages: it takes elements while the buffer has room, sends
 * their records in order, and completes when all are acknowledged. The first failure that the
 * rejection policy does not cover fails the stage.
 *
 * @param <E> type of the elements
 */
abstract class ProducingLogic<K, V, E> extends GraphStageLogic implements InHandler {
  private final Inlet<E> in;
  private final ProducerConfig<K, V> config;
  private final Rejections<K, V> rejections;
  private final SchemaWait schemaWait = new SchemaWait(this, () -> running().pump().requestPoll());
  private @Nullable Running<K, V> running;

  /** The element whose records are being taken. */
  private @Nullable E current;

  private int taken;

  /** Whether the record that waits in the sender is a dead letter. */
  private boolean letterWaits;

  private @Nullable Throwable upstreamFailure;

  /** The parts that exist while the stage runs. */
  private record Running<K, V>(RecordSender<K, V> sender, CorePump<ProducerCore> pump) {}

  ProducingLogic(Shape shape, Inlet<E> in, ProducerConfig<K, V> config) {
    super(shape);
    this.in = in;
    this.config = config;
    this.rejections = new Rejections<>(config.rejectionPolicy());
    setHandler(in, this);
  }

  /** The number of records of an element. */
  abstract int recordCount(E element);

  abstract ProducerRecord<K, V> record(E element, int index);

  /** A record of the element was added to this batch, as its last one. */
  void onTaken(E element, int index, PendingProducerBatch batch) {}

  /** A record of the element was rejected, and the stream continues. */
  void onRejected(E element, int index, SentRecord<K, V> rejected) {}

  /** All records of the element are taken. */
  void onWhole(E element) {}

  /** Records may have been acknowledged or rejected. */
  void onProgress() {}

  /** Whether another element can be taken, apart from its bytes. */
  boolean hasRoom() {
    return true;
  }

  /** Whether all results are emitted. */
  boolean isDrained() {
    return true;
  }

  /** All records are acknowledged or rejected. */
  void complete() {}

  /** The stage is about to fail. */
  void onFailure(Throwable cause) {}

  final Rejections<K, V> rejections() {
    return rejections;
  }

  @Override
  public void preStart() {
    CorePump<ProducerCore> pump;
    try {
      pump =
          CorePump.open(
              config.client(),
              materializer().system(),
              bootstrap ->
                  new ProducerCore(
                      bootstrap,
                      config.limits(),
                      config.partitioner(),
                      new SplittableRandom(),
                      config.client().nowMs()),
              StageCallbacks.create(this, this::onSignal));
    } catch (RuntimeException e) {
      // The settings cannot be used, for example a missing file with keys.
      fail(e);
      return;
    }
    pump.addReporter(rejections::report);
    if (config.rejectionPolicy() != null) {
      pump.core().tolerate(rejections);
    }
    running = new Running<>(new RecordSender<>(config, pump.core(), schemaWait), pump);
    // The end of the upstream does not end the stage while something is out.
    setKeepGoing(true);
    pump.poll();
    pull(in);
  }

  private Running<K, V> running() {
    return Objects.requireNonNull(running, "the stage has not started");
  }

  @Override
  public void onPush() {
    current = grab(in);
    taken = 0;
    try {
      take();
    } catch (RuntimeException e) {
      fail(e);
      return;
    }
    if (running().pump().core().isPollDue()) {
      running().pump().requestPoll();
    } else {
      running().pump().arm();
    }
    pullIfRoom();
  }

  /** Takes dead letters first, then the remaining records of the element. */
  private void take() {
    RecordSender<K, V> sender = running().sender();
    while (!sender.isWaiting() || retryWaiting(sender)) {
      DeadLetter letter = rejections.next();
      E element = current;
      if (letter != null) {
        PendingProducerBatch batch = sender.take(letter);
        letterWaits = batch == null;
        if (batch != null) {
          rejections.onSent(batch);
        }
      } else if (element == null) {
        return;
      } else if (taken == recordCount(element)) {
        current = null;
        onWhole(element);
      } else {
        takeRecord(sender, element);
      }
    }
  }

  private void takeRecord(RecordSender<K, V> sender, E element) {
    try {
      placed(element, sender.take(record(element, taken)));
    } catch (RuntimeException e) {
      reject(element, e);
    }
  }

  /**
   * Retries the record that waits for a schema or for the metadata of its topic.
   *
   * @return whether it was taken or rejected
   */
  private boolean retryWaiting(RecordSender<K, V> sender) {
    // Checked first: a failure of the registry must not reach the rejection policy.
    if (schemaWait.isPending()) {
      return false;
    }
    E element = current;
    if (letterWaits || element == null) {
      PendingProducerBatch batch = sender.retryWaiting();
      if (batch != null) {
        letterWaits = false;
        rejections.onSent(batch);
      }
      return batch != null;
    }
    try {
      return placed(element, sender.retryWaiting());
    } catch (RuntimeException e) {
      reject(element, e);
      return true;
    }
  }

  private boolean placed(E element, @Nullable PendingProducerBatch batch) {
    if (batch != null) {
      onTaken(element, taken, batch);
      taken++;
    }
    return batch != null;
  }

  private void reject(E element, RuntimeException cause) {
    SentRecord<K, V> rejected =
        rejections.reject(record(element, taken), cause, running().sender());
    if (rejected == null) {
      throw cause;
    }
    onRejected(element, taken, rejected);
    taken++;
  }

  @Override
  public void onUpstreamFinish() {
    running().pump().core().flush(true);
    running().pump().requestPoll();
    completeIfDone();
  }

  private void onSignal(CorePump.Signal signal) {
    try {
      running().pump().accept(signal);
      rejections.onProgress();
      take();
    } catch (RuntimeException e) {
      fail(e);
      return;
    }
    running().pump().poll();
    RuntimeException failure = running().pump().core().failure();
    if (failure != null) {
      fail(failure);
      return;
    }
    onProgress();
    pullIfRoom();
    completeIfDone();
  }

  private void fail(Throwable cause) {
    Throwable first = upstreamFailure != null ? upstreamFailure : cause;
    onFailure(first);
    failStage(first);
  }

  /** Sends what was taken before the failure. */
  @Override
  public void onUpstreamFailure(Throwable cause) {
    upstreamFailure = cause;
    onUpstreamFinish();
  }

  final void pullIfRoom() {
    if (current == null
        && !isClosed(in)
        && !hasBeenPulled(in)
        && running().pump().core().hasRoom()
        && hasRoom()) {
      pull(in);
    }
  }

  final void completeIfDone() {
    if (isClosed(in)
        && current == null
        && running().pump().core().isIdle()
        && rejections.isEmpty()) {
      if (upstreamFailure != null) {
        fail(upstreamFailure);
      } else if (isDrained()) {
        complete();
        completeStage();
      }
    }
  }

  /** Closes the connections, if there were any. */
  final CompletionStage<Void> closeTransport() {
    return running == null
        ? CompletableFuture.completedFuture(null)
        : running.pump().close(List.of());
  }
}
