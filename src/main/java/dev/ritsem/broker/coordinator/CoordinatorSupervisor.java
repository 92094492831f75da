package dev.ritsem.broker.coordinator;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.supervision.Supervised;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The supervisor of a topic's coordinators. Runs one {@link PartitionCoordinator} for each
 * partition that this broker leads in the metadata image. Starts the next one only after the one
 * before has stopped, and after a pause if it failed.
 */
final class CoordinatorSupervisor extends AbstractBehavior<CoordinatorSupervisor.Command> {
  private static final Logger logger = LoggerFactory.getLogger(CoordinatorSupervisor.class);

  /** After failures of a partition's coordinator. */
  private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(250), Duration.ofSeconds(30));

  sealed interface Command {}

  record ImageChanged(Supplier<ClusterImage> newest) implements Command {}

  /** The node stops: stops all coordinators. */
  record Shutdown(CompletableFuture<Done> done) implements Command {}

  private record CoordinatorStopped(int partition) implements Command {}

  private record PartitionLoaded(int partition, int entityCount, long recordCount)
      implements Command {}

  private record PauseOver(int partition) implements Command {}

  /**
   * @param contents plural noun for what the topic stores, for the log
   * @param coordinator creates the behavior of a coordinator
   * @param dispatcher runs the coordinators
   * @param handles by partition, for other threads; only this actor writes it
   */
  record Parts(
      BrokerId self,
      String topic,
      String contents,
      Clock clock,
      Replicas replicas,
      CoordinatorFactory coordinator,
      Function<TopicIdPartition, DispatcherSelector> dispatcher,
      ConcurrentMap<Integer, CoordinatorHandle> handles) {}

  /** Creates the behavior of a partition's coordinator. */
  @FunctionalInterface
  interface CoordinatorFactory {
    Behavior<PartitionCoordinator.Command> create(PartitionLeadership leadership);
  }

  /** A partition that this broker leads, with its leader epoch. */
  private record Leadership(TopicIdPartition id, int leaderEpoch) {
    /** Whether this broker led without a break from the other leadership to this one. */
    boolean continues(Leadership other) {
      return id.equals(other.id)
          && (leaderEpoch == other.leaderEpoch || leaderEpoch == other.leaderEpoch + 1);
    }
  }

  /** A coordinator that runs or is stopping. */
  private static final class Running {
    private final ActorRef<PartitionCoordinator.Command> actor;
    private final CoordinatorHandle handle;
    private Leadership leadership;
    private boolean stopping;

    Running(
        ActorRef<PartitionCoordinator.Command> actor,
        CoordinatorHandle handle,
        Leadership leadership) {
      this.actor = actor;
      this.handle = handle;
      this.leadership = leadership;
    }

    void leadOn(Leadership next) {
      if (!next.equals(leadership)) {
        leadership = next;
        actor.tell(new PartitionCoordinator.LeadsOn(next.leaderEpoch()));
      }
    }

    void stop(boolean nodeStops) {
      if (!stopping || nodeStops) {
        stopping = true;
        handle.deactivate();
        actor.tell(new PartitionCoordinator.Stop(nodeStops));
      }
    }
  }

  private final Parts parts;
  private final TimerScheduler<Command> timers;
  private final Map<Integer, Running> running = new HashMap<>();
  private final Map<Integer, Integer> failures = new HashMap<>();

  /** Partitions whose coordinator failed and waits to be started again. */
  private final Set<Integer> paused = new HashSet<>();

  /** The partitions that this broker leads in the newest image. */
  private Map<Integer, Leadership> led = Map.of();

  private final LoadSummary loads;

  /**
   * The image for all coordinators. Were it passed to each, each could keep another one. Entities
   * do, until their next step, so it has nothing but the {@link TopicsImage#outline}.
   */
  private volatile ClusterImage shown = ClusterImage.EMPTY;

  private ClusterImage image = ClusterImage.EMPTY;
  private @Nullable CompletableFuture<Done> shutdown;

  private CoordinatorSupervisor(
      ActorContext<Command> context, TimerScheduler<Command> timers, Parts parts) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.loads = new LoadSummary(parts.topic(), parts.contents(), parts.clock());
  }

  /** A failure restarts the node, because requests wait in its coordinators. */
  static Behavior<Command> create(Parts parts) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new CoordinatorSupervisor(context, timers, parts)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(ImageChanged.class, this::onImageChanged)
        .onMessage(CoordinatorStopped.class, this::onCoordinatorStopped)
        .onMessage(PartitionLoaded.class, this::onPartitionLoaded)
        .onMessage(PauseOver.class, this::onPauseOver)
        .onMessage(Shutdown.class, this::onShutdown)
        .build();
  }

  private Behavior<Command> onImageChanged(ImageChanged changed) {
    if (shutdown != null) {
      return this;
    }
    TopicsImage before = TopicsImage.of(image);
    image = changed.newest().get();
    boolean haveChanged = !areSame(before, TopicsImage.of(image));
    if (haveChanged || !areSame(DeletedTopicsImage.of(shown), DeletedTopicsImage.of(image))) {
      showTopics();
    }
    if (haveChanged) {
      led = leaderships();
      follow();
    }
    return this;
  }

  private void showTopics() {
    TopicsImage before = TopicsImage.of(shown);
    TopicsImage outline = TopicsImage.of(image).outline(before);
    DeletedTopicsImage deleted = DeletedTopicsImage.of(image);
    if (!areSame(before, outline) || !areSame(DeletedTopicsImage.of(shown), deleted)) {
      shown = image.withOnly(TopicsImage.PART, outline).with(DeletedTopicsImage.PART, deleted);
      running.values().forEach(one -> one.actor.tell(new PartitionCoordinator.TopicsChanged()));
    }
  }

  private Map<Integer, Leadership> leaderships() {
    TopicImage topic = TopicsImage.of(image).find(parts.topic());
    Map<Integer, Leadership> now = new HashMap<>();
    if (topic != null) {
      for (int partition = 0; partition < topic.partitions().size(); partition++) {
        PartitionRegistration registration = topic.partitions().get(partition);
        if (registration.isLedBy(parts.self())) {
          now.put(
              partition,
              new Leadership(
                  new TopicIdPartition(topic.id(), topic.name(), partition),
                  registration.leaderEpoch()));
        }
      }
    }
    return now;
  }

  private void follow() {
    for (Map.Entry<Integer, Running> entry : running.entrySet()) {
      Running one = entry.getValue();
      Leadership now = led.get(entry.getKey());
      if (now != null && now.continues(one.leadership)) {
        one.leadOn(now);
      } else {
        one.stop(false);
      }
    }
    parts.handles().keySet().removeIf(partition -> !led.containsKey(partition));
    for (int partition : led.keySet()) {
      start(partition);
    }
  }

  private void start(int partition) {
    Leadership leadership = led.get(partition);
    if (leadership == null || shutdown != null) {
      return;
    }
    // A new handle for each leadership, so that an old coordinator cannot clear the new one's.
    Running before = running.get(partition);
    if (before != null || paused.contains(partition)) {
      parts.handles().computeIfAbsent(partition, missing -> new CoordinatorHandle());
      return;
    }
    CoordinatorHandle handle = new CoordinatorHandle();
    parts.handles().put(partition, handle);
    TopicIdPartition id = leadership.id();
    ActorRef<Command> self = getContext().getSelf();
    ActorRef<PartitionCoordinator.Command> actor =
        getContext()
            .spawnAnonymous(
                Supervised.replaceable(
                    parts.topic() + "-coordinator",
                    parts
                        .coordinator()
                        .create(
                            new PartitionLeadership(
                                id,
                                new LedEpochs(leadership.leaderEpoch()),
                                () -> parts.replicas().find(id.topicId(), id.partition()),
                                handle,
                                (entityCount, recordCount) ->
                                    self.tell(
                                        new PartitionLoaded(partition, entityCount, recordCount)),
                                () -> shown))),
                parts.dispatcher().apply(id));

    getContext().watchWith(actor, new CoordinatorStopped(partition));
    running.put(partition, new Running(actor, handle, leadership));
    loads.started(partition);
  }

  private void logLoads() {
    String line = loads.takeLine();
    if (line != null) {
      logger.info(line);
    }
  }

  private Behavior<Command> onPartitionLoaded(PartitionLoaded loaded) {
    loads.loaded(loaded.partition(), loaded.entityCount(), loaded.recordCount());
    logLoads();
    return this;
  }

  private Behavior<Command> onCoordinatorStopped(CoordinatorStopped stopped) {
    int partition = stopped.partition();
    Running ended = running.remove(partition);
    loads.stopped(partition);
    if (ended == null || ended.stopping) {
      failures.remove(partition);
      start(partition);
    } else {
      // It had been loaded, so the pause starts from the minimum again.
      int count = ended.handle.wasLoaded() ? 1 : failures.getOrDefault(partition, 0) + 1;
      failures.put(partition, count);
      paused.add(partition);
      timers.startSingleTimer("pause-" + partition, new PauseOver(partition), BACKOFF.pause(count));
    }
    logLoads();
    completeShutdown();
    return this;
  }

  private Behavior<Command> onPauseOver(PauseOver over) {
    paused.remove(over.partition());
    start(over.partition());
    return this;
  }

  private Behavior<Command> onShutdown(Shutdown request) {
    shutdown = request.done();
    timers.cancelAll();
    led = Map.of();
    parts.handles().clear();
    running.values().forEach(one -> one.stop(true));
    completeShutdown();
    return this;
  }

  private void completeShutdown() {
    if (shutdown != null && running.isEmpty()) {
      shutdown.complete(Done.getInstance());
    }
  }

  // Compares references: images share the parts that did not change.
  @SuppressWarnings("ReferenceEquality")
  private static boolean areSame(Record one, Record other) {
    return one == other;
  }
}
