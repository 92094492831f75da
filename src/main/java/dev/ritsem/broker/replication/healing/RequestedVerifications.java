package dev.ritsem.broker.replication.healing;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.log.read.RemoteLogState;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.PartitionView;
import dev.ritsem.broker.replication.RepairMetrics;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.fetch.DigestRequest;
import dev.ritsem.broker.replication.healing.ReplicaVerification.Result;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import dev.ritsem.broker.replication.replica.ReplicaRegistry;
import dev.ritsem.broker.supervision.Supervised;
import dev.ritsem.wire.calls.VerificationStatus;
import dev.ritsem.wire.calls.VerificationStatus.Comparison;
import dev.ritsem.wire.calls.VerificationStatus.Finding;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The verifications that operators request with {@code ritsem verify}: one {@link
 * ReplicaVerification} at a time, followed by the comparison of the replicas. A <em>round</em>
 * lasts until no replica waits, and verifies each replica at most once, so further requests join it
 * instead of adding work.
 */
public final class RequestedVerifications extends AbstractBehavior<RequestedVerifications.Command> {
  private static final int FINDINGS_MAX = 1_000;

  public sealed interface Command {}

  /** See {@link dev.ritsem.broker.replication.Replicas#verify}. */
  public record Request(
      @Nullable String topic, boolean start, CompletableFuture<VerificationStatus> reply)
      implements Command {
    boolean includes(TopicIdPartition id) {
      return topic == null || topic.equals(id.topic());
    }
  }

  /** The broker stops: no more logs may be opened. */
  public record Close() implements Command, DeadLetterSuppression {}

  private record LocalVerified(Check check, Result result)
      implements Command, DeadLetterSuppression {}

  private record Compared(Check check, ReplicaComparison.Result result)
      implements Command, DeadLetterSuppression {}

  private record RemoteVerified(Check check, Result result)
      implements Command, DeadLetterSuppression {}

  /** The latest requested verification of a replica. */
  private static final class Check {
    final TopicIdPartition id;
    final long round;
    final long requestedMs;
    final long totalBytes;
    final AtomicLong verifiedBytes = new AtomicLong();

    /** Whether the replica led at the request. Its successor may be verified before it leads. */
    final boolean led;

    Result local = Result.INTACT;
    Result remote = Result.INTACT;
    ReplicaComparison.Result compared = ReplicaComparison.Result.EQUAL;
    boolean done;

    Check(TopicIdPartition id, long round, long requestedMs, long totalBytes, boolean led) {
      this.requestedMs = requestedMs;
      this.led = led;
      this.id = id;
      this.round = round;
      this.totalBytes = totalBytes;
    }
  }

  private final ReplicaRegistry registry;
  private final Supplier<ClusterImage> image;
  private final Clock clock;
  private final Executor blockingIo;
  private final Consumer<ReplicaComparisons.Request> comparer;
  private final long sinceMs;
  private final Map<TopicIdPartition, Check> checks = new HashMap<>();

  /** The first one is being verified. */
  private final Deque<Check> waiting = new ArrayDeque<>();

  private long round;
  private boolean closed;

  private RequestedVerifications(
      ActorContext<Command> context,
      ReplicaRegistry registry,
      Supplier<ClusterImage> image,
      Clock clock,
      Executor blockingIo,
      Consumer<ReplicaComparisons.Request> comparer) {
    super(context);
    this.comparer = comparer;
    this.registry = registry;
    this.image = image;
    this.clock = clock;
    this.blockingIo = blockingIo;
    this.sinceMs = clock.nowMs();
  }

  public static Behavior<Command> create(
      ReplicaRegistry registry,
      Supplier<ClusterImage> image,
      Clock clock,
      Executor blockingIo,
      Consumer<ReplicaComparisons.Request> comparer) {
    return Supervised.restarting(
        "verifications",
        Behaviors.setup(context ->
            new RequestedVerifications(context, registry, image, clock, blockingIo, comparer)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Request.class, this::onRequest)
        .onMessage(LocalVerified.class, step -> isRunning(step.check()), this::onLocalVerified)
        .onMessage(RemoteVerified.class, step -> isRunning(step.check()), this::onRemoteVerified)
        .onMessage(Compared.class, step -> isRunning(step.check()), this::onCompared)
        .onMessage(Close.class, message -> onClose())
        .build();
  }

  /** False for a check from before a restart of this actor. */
  private boolean isRunning(Check check) {
    return check.equals(waiting.peek());
  }

  private Behavior<Command> onRequest(Request request) {
    if (closed) {
      request
          .reply()
          .completeExceptionally(
              new WireException(ErrorCode.BROKER_NOT_AVAILABLE, "the node is stopping"));
      return this;
    }
    if (request.start()) {
      enqueue(request);
    }
    request.reply().complete(status(request));
    return this;
  }

  private void enqueue(Request request) {
    boolean begins = waiting.isEmpty();
    if (begins) {
      round++;
      checks.keySet().removeIf(id -> replica(id) == null);
    }
    for (ReplicaHandle replica : registry.all()) {
      Check last = checks.get(replica.id());
      if (request.includes(replica.id()) && (last == null || last.round != round)) {
        PartitionView view = replica.view();
        LogView log = view.log();
        long bytes = log == null ? 0 : log.sizeInBytes() + log.remote().state().bytes();
        Check check =
            new Check(replica.id(), round, clock.nowMs(), bytes, view.role() == Role.LEADER);
        checks.put(check.id, check);
        waiting.add(check);
      }
    }
    if (begins) {
      verifyNext();
    }
  }

  private void verifyNext() {
    Check check = waiting.peek();
    if (check == null || closed) {
      return;
    }
    CompletableFuture<Result> result = new CompletableFuture<>();
    getContext()
        .spawnAnonymous(
            ReplicaVerification.create(
                new ReplicaVerification.Parts(
                    check.id,
                    registry,
                    clock,
                    blockingIo,
                    () -> Double.MAX_VALUE,
                    bytes -> count(check, bytes),
                    result)));
    getContext().pipeToSelf(result, (local, fault) -> new LocalVerified(check, local));
  }

  /** On any thread. */
  private void count(Check check, long bytes) {
    check.verifiedBytes.addAndGet(bytes);
    registry.repairMetrics().verified(bytes);
  }

  private Behavior<Command> onLocalVerified(LocalVerified verified) {
    Check check = verified.check();
    check.local = verified.result();
    getContext()
        .pipeToSelf(
            verifyRemote(check),
            (result, fault) ->
                new RemoteVerified(
                    check, fault == null ? result : new Result(List.of(), Result.reason(fault))));
    return this;
  }

  /** The leader verifies the objects in the remote storage. */
  private CompletionStage<Result> verifyRemote(Check check) {
    ReplicaHandle replica = replica(check.id);
    TopicImage topic = TopicsImage.of(image.get()).find(check.id.topicId());
    PartitionRegistration partition = topic == null ? null : topic.partition(check.id.partition());
    if (closed
        || replica == null
        || replica.isUnwritten()
        || partition == null
        || !TopicImage.isTiered(topic)) {
      return CompletableFuture.completedStage(Result.INTACT);
    }
    PartitionView view = replica.view();
    if (view.role() == Role.FOLLOWER && !check.led && partition.leader() != null) {
      return CompletableFuture.completedStage(Result.INTACT);
    }
    LogView log = view.log();
    if (log == null) {
      return CompletableFuture.completedStage(
          new Result(List.of(), "the replica is offline, or the partition has no leader"));
    }
    return log.remote()
        .verify()
        .thenApply(found -> {
          count(check, found.bytes());
          return new Result(found.damaged(), null);
        });
  }

  private Behavior<Command> onRemoteVerified(RemoteVerified verified) {
    Check check = verified.check();
    check.remote = verified.result();
    CompletableFuture<ReplicaComparison.Result> result = new CompletableFuture<>();
    comparer.accept(
        new ReplicaComparisons.Request(
            check.id, DigestRequest.Occasion.VERIFICATION, /* portion= */ null, result));
    getContext().pipeToSelf(result, (compared, fault) -> new Compared(check, compared));
    return this;
  }

  private Behavior<Command> onCompared(Compared compared) {
    compared.check().compared = compared.result();
    compared.check().done = true;
    waiting.remove();
    verifyNext();
    return this;
  }

  private Behavior<Command> onClose() {
    closed = true;
    getContext().getChildren().forEach(getContext()::stop);
    return this;
  }

  private VerificationStatus status(Request request) {
    List<Check> included =
        checks.values().stream().filter(check -> request.includes(check.id)).toList();
    List<Finding> findings = new ArrayList<>();
    included.forEach(check -> addFindings(check, findings));
    findings.sort(Comparator.comparing(Finding::resolved).thenComparing(Finding::partition));
    List<Comparison> comparisons =
        included.stream()
            .filter(check -> check.done && !check.compared.areAllEqual())
            .filter(check -> replica(check.id) != null)
            .map(this::comparison)
            .sorted(Comparator.comparing(Comparison::partition))
            .toList();
    return new VerificationStatus(
        sinceMs,
        (int) included.stream().filter(check -> !check.done).count(),
        included.stream().mapToLong(check -> check.totalBytes).sum(),
        included.stream().mapToLong(check -> check.verifiedBytes.get()).sum(),
        findings.subList(0, Math.min(findings.size(), FINDINGS_MAX)),
        comparisons.subList(0, Math.min(comparisons.size(), FINDINGS_MAX)),
        Math.max(0, findings.size() - FINDINGS_MAX)
            + Math.max(0, comparisons.size() - FINDINGS_MAX));
  }

  private Comparison comparison(Check check) {
    PartitionRegistration now = TopicsImage.of(image.get()).partition(check.id.topicPartition());
    return new Comparison(
        check.id.topicPartition().toString(),
        check.compared.differing().stream().map(BrokerId::value).toList(),
        now != null && now.recovery().difference() != null,
        check.compared.failure());
  }

  private void addFindings(Check check, List<Finding> findings) {
    ReplicaHandle replica = replica(check.id);
    Result local = check.local;
    if (replica == null || !check.done) {
      return;
    }
    String name = check.id.topicPartition().toString();
    Log log = replica.log();
    List<OffsetRange> remaining = log == null ? List.of() : log.integrity().damage();
    List<OffsetRange> found = local.damaged().isEmpty() ? repairedSince(check) : local.damaged();
    if (!found.isEmpty()
        || !remaining.isEmpty()
        || local.rebuiltFiles() > 0
        || local.failure() != null) {
      findings.add(
          new Finding(
              name, /* remote= */ false, found, remaining, local.rebuiltFiles(), local.failure()));
    }
    Result remote = check.remote;
    if (!remote.equals(Result.INTACT)) {
      // Only a leader knows whether the records were uploaded again.
      LogView view = replica.view().log();
      RemoteLogState now = view == null ? RemoteLogState.NONE : view.remote().state();
      findings.add(
          new Finding(
              name,
              /* remote= */ true,
              remote.damaged(),
              now.equals(RemoteLogState.NONE) ? remote.damaged() : now.damaged(),
              remote.rebuiltFiles(),
              remote.failure()));
    }
  }

  /** Another broker's comparison may have found the damage before this replica's turn. */
  private List<OffsetRange> repairedSince(Check check) {
    return registry.repairMetrics().recent(clock.nowMs()).stream()
        .filter(one -> one.timeMs() > check.requestedMs)
        .filter(one -> one.partition().equals(check.id.topicPartition()))
        .map(RepairMetrics.Repair::offsets)
        .toList();
  }

  private @Nullable ReplicaHandle replica(TopicIdPartition id) {
    return registry.find(id.topicId(), id.partition());
  }
}
