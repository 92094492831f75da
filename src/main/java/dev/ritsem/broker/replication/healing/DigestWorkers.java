package dev.ritsem.broker.replication.healing;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.limit.MemoryArea;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.log.DigestReading;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.log.digest.DigestScope;
import dev.ritsem.broker.log.digest.LogDigest;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.fetch.DigestRequest;
import dev.ritsem.broker.replication.fetch.DigestRequest.Occasion;
import dev.ritsem.broker.replication.replica.IdleState;
import dev.ritsem.broker.replication.replica.LogWorkers;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaStatus;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes the digests that this broker and others request of its replicas, a few at a time for
 * each {@link Occasion}. Each connection has at most one request per partition, and one that is
 * withdrawn or replaced leaves its queue, which bounds the queues.
 *
 * <p>A log is not compacted once its reading has begun. The slow readings of a scrub therefore
 * begin only when they leave the queue. All others begin at once, so that no compaction makes them
 * fail.
 */
final class DigestWorkers extends AbstractBehavior<DigestWorkers.Command> {
  private static final Logger logger = LoggerFactory.getLogger(DigestWorkers.class);

  /** What a follower and its leader read before the follower joins the ISR. */
  static final long REJOIN_BYTES = 8 << 20;

  /** The digests that can run at once. Together they take as much memory as a compaction. */
  private static final int RUNNING_MAX =
      Arrays.stream(Occasion.values()).mapToInt(Occasion::runningMax).sum();

  private static final DigestRequest REJOIN_OFFER =
      new DigestRequest(Occasion.REJOIN, DigestScope.NOTHING);

  sealed interface Command {}

  /** See {@link dev.ritsem.broker.replication.replica.ReplicaComparer#digest}. */
  record Compute(
      TopicIdPartition id,
      int leaderEpoch,
      DigestRequest request,
      CompletableFuture<Optional<LogDigest>> reply)
      implements Command, DeadLetterSuppression {}

  private record Begun(Compute job, ReplicaHandle replica, @Nullable DigestReading reading)
      implements Command, DeadLetterSuppression {}

  private record FilesChecked(Compute job, ReplicaHandle replica, boolean areInPlace)
      implements Command, DeadLetterSuppression {}

  private record Ended(Compute job, @Nullable LogDigest digest, @Nullable Throwable fault)
      implements Command, DeadLetterSuppression {}

  private record Opened(TopicIdPartition id) implements Command, DeadLetterSuppression {}

  /** The reply of a job is complete, so it must not wait any longer. */
  private record Settled(Compute job) implements Command, DeadLetterSuppression {}

  /**
   * @param reading null if it begins when the job leaves the queue
   */
  private record Waiting(Compute job, ReplicaHandle replica, @Nullable DigestReading reading) {}

  /** The work of one occasion. */
  private static final class Queue {
    final LogWorkers workers;
    final Map<Compute, Waiting> waiting = Shrinking.linkedMap();
    int running;

    Queue(LogWorkers workers) {
      this.workers = workers;
    }
  }

  private final SelfHealing.Parts parts;
  private final Consumer<TopicIdPartition> onComputed;
  private final Map<Occasion, Queue> queues = new EnumMap<>(Occasion.class);

  /** The jobs that wait for the start of an idle replica. */
  private final Map<TopicIdPartition, Set<Compute>> opening = Shrinking.map();

  private DigestWorkers(
      ActorContext<Command> context,
      SelfHealing.Parts parts,
      Consumer<TopicIdPartition> onComputed) {
    super(context);
    this.parts = parts;
    this.onComputed = onComputed;
  }

  /** A failure restarts the node, because its readings keep logs from being compacted. */
  static Behavior<Command> create(SelfHealing.Parts parts, Consumer<TopicIdPartition> onComputed) {
    return Behaviors.setup(context -> new DigestWorkers(context, parts, onComputed));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Compute.class, this::onCompute)
        .onMessage(FilesChecked.class, this::onFilesChecked)
        .onMessage(Opened.class, this::onOpened)
        .onMessage(Settled.class, this::onSettled)
        .onMessage(Begun.class, this::onBegun)
        .onMessage(Ended.class, this::onEnded)
        .build();
  }

  private Behavior<Command> onCompute(Compute job) {
    ReplicaHandle replica = parts.replica(job.id());
    DigestScope scope = job.request().scope();
    IdleState idle = replica == null ? null : replica.idle();
    if (replica == null || job.reply().isDone()) {
      job.reply().complete(Optional.empty());
    } else if (replica.isUnwritten()) {
      job.reply()
          .complete(
              Optional.of(LogDigest.UNWRITTEN).filter(empty -> scope.equals(DigestScope.NOTHING)));
    } else if (idle != null && !idle.isNeeded() && job.request().equals(REJOIN_OFFER)) {
      // Nothing was written while it was away, and a rolling restart must not open every log.
      job.reply().complete(Optional.of(LogDigest.IDLE));
    } else if (idle != null) {
      awaitOpen(job, idle);
    } else if (replica.status().leaderEpoch().value() != job.leaderEpoch()) {
      job.reply().complete(Optional.empty());
    } else if (scope.equals(DigestScope.NOTHING)
        && job.request().occasion() == Occasion.VERIFICATION) {
      checkFiles(job, replica);
    } else if (scope.equals(DigestScope.NOTHING)) {
      job.reply().complete(offer(replica, job.request().occasion()));
    } else if (job.request().occasion() == Occasion.SCRUB) {
      enqueue(new Waiting(job, replica, null));
    } else {
      getContext()
          .pipeToSelf(
              begin(job, replica),
              (begun, fault) -> new Begun(job, replica, begun == null ? null : begun.orElse(null)));
    }
    return this;
  }

  private void awaitOpen(Compute job, IdleState idle) {
    TopicIdPartition id = job.id();
    if (!opening.containsKey(id)) {
      getContext().pipeToSelf(idle.whenOpen(), (open, fault) -> new Opened(id));
    }
    opening.computeIfAbsent(id, first -> new LinkedHashSet<>()).add(job);
    watch(job);
  }

  private Behavior<Command> onOpened(Opened opened) {
    Objects.requireNonNull(opening.remove(opened.id())).forEach(this::onCompute);
    return this;
  }

  private void watch(Compute job) {
    ActorRef<Command> self = getContext().getSelf();
    Callbacks.onSuccess(job.reply(), () -> self.tell(new Settled(job)));
  }

  private Behavior<Command> onSettled(Settled settled) {
    Compute job = settled.job();
    Set<Compute> awaitingStart = opening.get(job.id());
    if (awaitingStart != null) {
      awaitingStart.remove(job);
    }
    Queue queue = queues.get(job.request().occasion());
    Waiting withdrawn = queue == null ? null : queue.waiting.remove(job);
    if (withdrawn != null && withdrawn.reading() != null) {
      withdrawn.reading().abandon();
      onComputed.accept(job.id());
    }
    return this;
  }

  /** Without records in common no file is read, and a reassignment would keep a removed log. */
  private void checkFiles(Compute job, ReplicaHandle replica) {
    getContext()
        .pipeToSelf(
            replica.checkFiles(),
            (inPlace, fault) -> new FilesChecked(job, replica, Boolean.TRUE.equals(inPlace)));
  }

  private Behavior<Command> onFilesChecked(FilesChecked checked) {
    Compute job = checked.job();
    ReplicaHandle replica = checked.replica();
    boolean mayOffer =
        checked.areInPlace() && replica.status().leaderEpoch().value() == job.leaderEpoch();
    job.reply().complete(mayOffer ? offer(replica, job.request().occasion()) : Optional.empty());
    return this;
  }

  private CompletionStage<Optional<DigestReading>> begin(Compute job, ReplicaHandle replica) {
    boolean readsAllKeys = job.request().occasion() != Occasion.SCRUB;
    long memoryBytes = MemoryArea.COMPACTION.bytes(parts.settings().get()) / RUNNING_MAX;
    return replica
        .runOnLog(
            "a digest",
            log -> log.digests().begin(job.request().scope(), readsAllKeys, memoryBytes))
        .thenApply(begun -> begun.flatMap(reading -> reading));
  }

  /**
   * What a replica can compare. A leader's offer reaches beyond all records that were ever
   * committed, so no replica has compacted further, even while its own high watermark is still
   * behind (KIP-207).
   */
  private Optional<LogDigest> offer(ReplicaHandle replica, Occasion occasion) {
    ReplicaStatus status = replica.status();
    Log log = status.log();
    if (log == null || log.integrity().isSuspect()) {
      return Optional.empty();
    }
    LogView view = log.view();
    if (view.highWatermark() < status.epochStart() && !hasIsrTruncated(replica)) {
      return Optional.empty();
    }
    long end = Math.max(view.highWatermark(), status.epochStart());
    long start =
        occasion == Occasion.REJOIN
            ? log.digests().startOfLast(REJOIN_BYTES, view.logEndOffset())
            : view.localLogStartOffset();
    return Optional.of(
        LogDigest.offer(
            new OffsetRange(Math.min(start, end), end),
            log.copyMark().from(),
            log.config().compacts()));
  }

  /** Until it has fetched from a new leader, a follower may have the records of a deposed one. */
  private boolean hasIsrTruncated(ReplicaHandle leader) {
    PartitionRegistration partition = parts.registration(leader.id());
    return partition != null
        && partition.isr().stream()
            .allMatch(id -> id.equals(parts.self()) || leader.followerEnd(id).isPresent());
  }

  private Behavior<Command> onBegun(Begun begun) {
    Compute job = begun.job();
    DigestReading reading = begun.reading();
    if (reading == null) {
      job.reply().complete(Optional.empty());
    } else {
      enqueue(new Waiting(job, begun.replica(), reading));
    }
    return this;
  }

  private void enqueue(Waiting waiting) {
    Compute job = waiting.job();
    Queue queue = queues.computeIfAbsent(job.request().occasion(), this::newQueue);
    queue.waiting.put(job, waiting);
    watch(job);
    startWaiting(job.request().occasion(), queue);
  }

  private Queue newQueue(Occasion occasion) {
    return new Queue(
        new LogWorkers(
            getContext(),
            parts.blockingIo(),
            parts.clock(),
            () ->
                occasion == Occasion.SCRUB
                    ? parts.settings().get().get(LogSettings.SCRUB_BYTES_PER_SECOND)
                    : Double.MAX_VALUE));
  }

  private void startWaiting(Occasion occasion, Queue queue) {
    while (queue.running < occasion.runningMax() && !queue.waiting.isEmpty()) {
      queue.running++;
      Waiting next = queue.waiting.values().iterator().next();
      queue.waiting.remove(next.job());
      CompletionStage<Optional<DigestReading>> reading =
          next.reading() == null
              ? begin(next.job(), next.replica())
              : CompletableFuture.completedStage(Optional.of(next.reading()));
      await(next.job(), queue.workers.start(next.replica(), reading));
    }
  }

  private void await(Compute job, LogWorkers.Started<DigestReading> work) {
    Callbacks.onSuccess(job.reply(), work::cancel);
    getContext()
        .pipeToSelf(
            work.end()
                .thenApply(done -> done.map(DigestReading::result).orElse(null))
                .handle((digest, fault) -> new Ended(job, digest, fault)),
            (ended, fault) -> ended);
  }

  private Behavior<Command> onEnded(Ended ended) {
    Compute job = ended.job();
    if (ended.fault() != null) {
      logger.warn("{}: cannot compute a digest", job.id().topicPartition(), ended.fault());
    }
    job.reply()
        .complete(Optional.ofNullable(isTooLate(ended) ? LogDigest.TOO_LATE : ended.digest()));
    onComputed.accept(job.id());
    Queue queue = Objects.requireNonNull(queues.get(job.request().occasion()));
    queue.running--;
    startWaiting(job.request().occasion(), queue);
    return this;
  }

  private boolean isTooLate(Ended ended) {
    DigestRequest request = ended.job().request();
    ReplicaHandle replica = parts.replica(ended.job().id());
    Log log = replica == null ? null : replica.log();
    return request.occasion() == Occasion.SCRUB
        && ended.digest() == null
        && ended.fault() == null
        && log != null
        && log.digests().hasMovedPast(request.scope());
  }
}
