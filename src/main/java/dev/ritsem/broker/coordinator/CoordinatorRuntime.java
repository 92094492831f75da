package dev.ritsem.broker.coordinator;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.supervision.SupervisionTree;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The coordinators of one kind on a running node. Starts and stops an actor for each partition as
 * the metadata image changes its leader. Requests find their actor without a lock.
 *
 * @param <E> events
 * @param <Q> requests
 * @param <M> the state machines
 */
public final class CoordinatorRuntime<
        E, Q extends CoordinatorRequest, M extends CoordinatorStateMachine<E, Q>>
    implements Coordinators<Q, M> {
  /** Timeout of a query to all state machines, after which no further ones are asked. */
  private static final Duration COLLECT_LIMIT = Duration.ofSeconds(10);

  private final BrokerId self;
  private final CoordinatorParts<E, Q, M> shared;
  private final CoordinatorTopic topic;
  private final ImagePublisher images;
  private final LeadershipLease lease;
  private final ConcurrentMap<Integer, CoordinatorHandle> handles;
  private final ActorRef<CoordinatorSupervisor.Command> supervisor;
  private final ImagePublisher.Subscription subscription;
  private final CompletableFuture<Done> closed = new CompletableFuture<>();

  private volatile boolean closing;

  private CoordinatorRuntime(
      BrokerId self,
      CoordinatorParts<E, Q, M> shared,
      ImagePublisher images,
      LeadershipLease lease,
      ConcurrentMap<Integer, CoordinatorHandle> handles,
      ActorRef<CoordinatorSupervisor.Command> supervisor) {
    this.self = self;
    this.shared = shared;
    this.topic = shared.settings().topic();
    this.images = images;
    this.lease = lease;
    this.handles = handles;
    this.supervisor = supervisor;
    this.subscription =
        images.subscribe(
            image -> supervisor.tell(new CoordinatorSupervisor.ImageChanged(images::current)));
  }

  /**
   * The node's services that coordinators use.
   *
   * @param lease requests are accepted and answered only while it is valid; afterwards another
   *     broker may be the coordinator
   * @param loads see {@link CoordinatorLoads#of}
   * @param dispatcher runs the actors of partitions and entities
   * @param use under which the entities are charged to the memory budget
   */
  public record Parts(
      BrokerId self,
      ImagePublisher images,
      Replicas replicas,
      LeadershipLease lease,
      Clock clock,
      LongFunction<LoadTurn> loads,
      Function<TopicIdPartition, DispatcherSelector> dispatcher,
      MemoryBudget memory,
      MemoryUse use) {}

  /**
   * Starts to follow the metadata image.
   *
   * @param contents plural noun for what the topic stores: "groups", "transactional ids"
   */
  public static <E, Q extends CoordinatorRequest, M extends CoordinatorStateMachine<E, Q>>
      CoordinatorRuntime<E, Q, M> start(
          ActorSystem<?> system,
          String contents,
          Parts parts,
          CoordinatorSettings settings,
          CoordinatorEventFormat<E> format,
          StateMachineFactories<M> factories) {
    CoordinatorParts<E, Q, M> shared =
        new CoordinatorParts<>(
            settings,
            format,
            factories,
            parts.clock(),
            parts.lease(),
            parts.loads(),
            parts.memory(),
            parts.use(),
            new AppendBacklog(parts.memory().limit()),
            new WritePacing(() -> parts.memory().used(parts.use())),
            new ConcurrentHashMap<>());
    ConcurrentMap<Integer, CoordinatorHandle> handles = new ConcurrentHashMap<>();
    UndeliveredMessages.listen(system);
    ActorRef<CoordinatorSupervisor.Command> supervisor =
        SupervisionTree.of(system)
            .spawn(
                CoordinatorSupervisor.create(
                    new CoordinatorSupervisor.Parts(
                        parts.self(),
                        settings.topic().name(),
                        contents,
                        parts.clock(),
                        parts.replicas(),
                        leadership -> PartitionLoading.<E, Q, M>create(shared, leadership),
                        parts.dispatcher(),
                        handles)),
                settings.topic().name() + "-coordinators");
    return new CoordinatorRuntime<>(
        parts.self(), shared, parts.images(), parts.lease(), handles, supervisor);
  }

  @Override
  public void tell(Q request) {
    if (closing) {
      request.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE, "The node is stopping");
      return;
    }
    int partition = partitionFor(request.entityId());
    CoordinatorHandle found = handles.get(partition);
    ActorRef<PartitionCoordinator.Command> actor = found == null ? null : found.actor();
    if (found == null || actor == null || !lease.held()) {
      request.refuse(unavailableError(partition), null);
      return;
    }
    PartitionCoordinator.Request message = new PartitionCoordinator.Request(request, found);
    if (found.enter(message.account())) {
      send(found, actor, message);
    } else {
      request.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE, "Too many pending requests");
    }
  }

  /**
   * Sends a message, and fails it if the coordinator is stopping. Akka reports no dead letter for a
   * message that is enqueued just after the mailbox was drained. A coordinator deactivates its
   * handle before that, so the check after sending detects every such message.
   *
   * @param message must tolerate {@link Undeliverable#undelivered} even if it is delivered
   */
  private static <T extends PartitionCoordinator.Command & Undeliverable> void send(
      CoordinatorHandle handle, ActorRef<PartitionCoordinator.Command> actor, T message) {
    actor.tell(message);
    if (handle.actor() == null) {
      message.undelivered();
    }
  }

  /**
   * The error for a partition without a coordinator. Its actor may not have seen the newest image.
   */
  private ErrorCode unavailableError(int partition) {
    TopicImage image = topicImage();
    return image != null && leads(image, partition) && lease.held()
        ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
        : ErrorCode.NOT_COORDINATOR;
  }

  private boolean leads(TopicImage image, int partition) {
    PartitionRegistration registration = image.partition(partition);
    return registration != null && registration.isLedBy(self);
  }

  @Override
  public int partitionFor(String entityId) {
    TopicImage image = topicImage();
    return CoordinatorTopic.partitionOf(
        entityId, image == null ? topic.partitions() : image.partitions().size());
  }

  @Override
  public <T> CompletionStage<List<T>> collect(Function<? super M, ? extends @Nullable T> view) {
    StateMachineQuery<M, T> query = new StateMachineQuery<>(view);
    if (closing) {
      query.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE, "The node is stopping");
      return query.done();
    }
    TopicImage image = topicImage();
    List<ActorRef<PartitionCoordinator.Command>> actors = new ArrayList<>();
    for (int partition = 0; image != null && partition < image.partitions().size(); partition++) {
      if (!leads(image, partition)) {
        continue;
      }
      CoordinatorHandle one = handles.get(partition);
      ActorRef<PartitionCoordinator.Command> actor = one == null ? null : one.active();
      if (actor == null) {
        query.fail(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "A partition is being loaded");
        return query.done();
      }
      actors.add(actor);
    }
    // Only now: a refused client can ask again at once, and nothing would bound what it has queued.
    for (ActorRef<PartitionCoordinator.Command> actor : actors) {
      query.expect();
      actor.tell(new PartitionCoordinator.RunQuery(query));
    }
    query.answered();
    return query.done().orTimeout(COLLECT_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * The entities with state in a log of the topic, up to its high watermark, if a tombstone deletes
   * a whole entity. May include some whose first records were deleted. Blocks.
   */
  public Set<String> storedIn(LogView log) {
    return new PartitionLoader<>(
            shared.format(),
            shared.factories().inEpoch(0),
            shared.settings().loadBufferBytes(),
            () -> false)
        .entityIds(log);
  }

  @Override
  public CompletionStage<ErrorCode> endTransaction(int partition, TransactionEnd end) {
    CompletableFuture<ErrorCode> done = new CompletableFuture<>();
    CoordinatorHandle found = closing ? null : handles.get(partition);
    ActorRef<PartitionCoordinator.Command> actor = found == null ? null : found.active();
    if (found != null && actor != null) {
      send(found, actor, new PartitionCoordinator.EndTransaction(end, done));
    } else {
      done.complete(
          closing || unavailableError(partition) != ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
              ? ErrorCode.NOT_LEADER_OR_FOLLOWER
              : ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    }
    return done;
  }

  /** Stops all coordinators and fails waiting requests. Close the replicas after it. */
  public CompletionStage<Done> close() {
    closing = true;
    subscription.cancel();
    supervisor.tell(new CoordinatorSupervisor.Shutdown(closed));
    return closed.copy();
  }

  private @Nullable TopicImage topicImage() {
    return TopicsImage.of(images.current()).find(topic.name());
  }
}
