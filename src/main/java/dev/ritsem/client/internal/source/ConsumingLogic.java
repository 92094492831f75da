package dev.ritsem.client.internal.source;

import akka.Done;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.SubscriptionWithCancelException;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.OutHandler;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.client.ConsumerMetrics;
import dev.ritsem.client.Control;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.CorePump;
import dev.ritsem.client.internal.SchemaWait;
import dev.ritsem.client.internal.StageCallbacks;
import dev.ritsem.client.internal.TraceContext;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import dev.ritsem.client.internal.commit.DeliveredOffset;
import dev.ritsem.client.internal.commit.StageCommitter;
import dev.ritsem.client.internal.consumer.FetchCore;
import dev.ritsem.client.internal.consumer.FetchedRecords;
import dev.ritsem.client.internal.consumer.SourceCore;
import dev.ritsem.client.internal.group.GroupConsumerCore;
import dev.ritsem.client.internal.metrics.StreamMetric;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.wire.record.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The common logic of the source stages: it runs a {@link SourceCore} on a transport, and executes
 * commands and commits. After a cancellation the stage continues until the delivered records are
 * committed.
 */
abstract class ConsumingLogic<K, V> extends GraphStageLogic implements OutHandler {
  final ClientConfig settings;
  final StageCommitter committer;
  final SchemaWait schemaWait = new SchemaWait(this, this::proceed);

  /** The number of emitted records. */
  long delivered;

  private final Outlet<?> out;
  private final String groupId;
  private final SourceCores cores;
  private final SourceControl control;
  private final List<CompletableFuture<Map<TopicPartition, Long>>> askedPositions =
      new ArrayList<>();
  private @Nullable CorePump<SourceCore> pump;
  private @Nullable RuntimeException failure;

  ConsumingLogic(SourceShape<?> shape, ClientConfig settings, SourceCores cores) {
    super(shape);
    this.out = shape.out();
    this.settings = settings;
    this.cores = cores;
    this.groupId = settings.get(ConsumerKeys.GROUP_ID);
    AsyncCallback<SourceControl.Command> commands = StageCallbacks.create(this, this::onCommand);
    control = new SourceControl(commands::invoke);
    committer = new StageCommitter(StageCallbacks.create(this, this::onWork), settings.clock());
    setHandler(out, this);
  }

  /** Emits what can be emitted now. */
  abstract void emit();

  /** Whether all elements of ended partitions are emitted. */
  boolean isHandedOut() {
    return true;
  }

  final Control control() {
    return control;
  }

  final SourceCore core() {
    return pump().core();
  }

  final FetchCore fetch() {
    return core().fetch();
  }

  final CorePump<SourceCore> pump() {
    return Objects.requireNonNull(pump, "the stage has not started");
  }

  final long nowMs() {
    return settings.nowMs();
  }

  @Override
  public void preStart() {
    pump =
        CorePump.open(
            settings,
            materializer().system(),
            bootstrap -> cores.create(bootstrap, nowMs()),
            StageCallbacks.create(this, this::onSignal));
    pump.addReporter(sample -> sample.add(StreamMetric.CONSUMER_RECORDS, delivered));
    setKeepGoing(true);
    pump.poll();
  }

  private void onSignal(CorePump.Signal signal) {
    pump().accept(signal);
    proceed();
  }

  /** Polls the core, and acts on its new state. */
  final void proceed() {
    SourceCore core = core();
    pump().poll();
    RuntimeException rejected = core.failure();
    if (rejected != null) {
      fail(rejected);
      return;
    }
    if (core.takeFlushWanted()) {
      var _ = committer.flush();
    }
    answerPositions();
    emit();
    completeIfDone();
  }

  final void completeIfDone() {
    if (core().isDone(nowMs()) && isHandedOut()) {
      completeStage();
    }
  }

  /** Fails the stage and everything that it feeds. */
  final void fail(RuntimeException cause) {
    failure = cause;
    failStage(cause);
  }

  /** The failure of the stage, or null. */
  final @Nullable RuntimeException failure() {
    return failure;
  }

  /**
   * The next of the fetched records, or null.
   *
   * @throws KafkaException with partition and offset, if a record is corrupt
   */
  static @Nullable LogRecord next(FetchedRecords ready) {
    try {
      return ready.next();
    } catch (WireException e) {
      throw new KafkaException(
          "%s cannot be read: %s".formatted(ready.partition(), e.getMessage()), e);
    }
  }

  /** The core of a source that commits offsets. */
  final GroupConsumerCore group() {
    if (core() instanceof GroupConsumerCore group) {
      return group;
    }
    throw new IllegalStateException("the source has no group");
  }

  /** Notes that a record is emitted; returns its offset. */
  final DeliveredOffset handOver(TopicPartition partition, LogRecord record) {
    return new DeliveredOffset(
        committer,
        group().assignment(partition).delivered(record.offset()),
        groupId,
        RecordDeserializer.sizeInBytes(record),
        TraceContext.of(record));
  }

  /** Runs a function of a committer on the core. */
  private void onWork(Consumer<GroupConsumerCore> work) {
    work.accept(group());
    pump().requestPoll();
  }

  private void onCommand(SourceControl.Command command) {
    switch (command) {
      case SourceControl.AskPositions ask -> {
        askedPositions.add(ask.answer());
        answerPositions();
      }
      case SourceControl.AskMetrics ask -> ask.answer().complete(metrics());
      case SourceControl.Pause pause -> {
        pause.partitions().forEach(fetch()::pause);
        onPaused(pause.partitions(), true);
        pause.answer().complete(Done.getInstance());
      }
      case SourceControl.Resume resume -> {
        resume.partitions().forEach(fetch()::resume);
        onPaused(resume.partitions(), false);
        resume.answer().complete(Done.getInstance());
        proceed();
      }
      case SourceControl.Seek seek -> {
        seek(seek);
        proceed();
      }
      default -> {
        complete(out);
        end(command);
      }
    }
  }

  /** Partitions were paused or resumed; the core treats paused ones as not ready. */
  void onPaused(Iterable<TopicPartition> partitions, boolean paused) {}

  private void seek(SourceControl.Seek seek) {
    boolean done;
    try {
      done = core().seek(seek.partition(), ReadPlans.start(seek.start(), settings));
    } catch (IllegalArgumentException nowhere) {
      seek.answer().completeExceptionally(nowhere);
      return;
    }
    if (done) {
      seek.answer().complete(Done.getInstance());
    } else {
      seek.answer()
          .completeExceptionally(
              new IllegalStateException(
                  "%s is not currently assigned to the source".formatted(seek.partition())));
    }
  }

  private void end(SourceControl.Command command) {
    if (command instanceof SourceControl.Drain) {
      core().drain();
    } else if (command instanceof SourceControl.Stop) {
      core().stop(nowMs());
    } else {
      core().end(nowMs());
    }
    proceed();
  }

  @Override
  public void onDownstreamFinish(Throwable cause) {
    end(new SourceControl.Stop());
    if (!(cause instanceof SubscriptionWithCancelException.NonFailureCancellation)) {
      // The rest will not be committed, but what was processed before the failure is.
      Callbacks.onSuccess(committer.flush(), () -> control.shutdown());
    }
  }

  private ConsumerMetrics metrics() {
    FetchCore fetch = fetch();
    return new ConsumerMetrics(
        delivered,
        fetch.bytesFetched(),
        fetch.fetches(),
        fetch.bufferedBytes(),
        core().lateCommits(),
        fetch.lag());
  }

  private void answerPositions() {
    if (!askedPositions.isEmpty() && core().isResolved()) {
      Map<TopicPartition, Long> positions = Map.copyOf(core().positions());
      askedPositions.forEach(answer -> answer.complete(positions));
      askedPositions.clear();
    }
  }

  @Override
  public void postStop() {
    committer.end(failure);
    if (pump == null) {
      // The settings could not be used, for example a missing file with keys.
      control.onShutdown();
      return;
    }
    OutgoingRequest leaveRequest = pump.core().leave();
    Callbacks.onComplete(
        pump.close(leaveRequest == null ? List.of() : List.of(leaveRequest)),
        (done, broken) -> control.onShutdown());
  }
}
