package dev.ritsem.broker.coordinator;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.coordinator.Counters.Action;
import dev.ritsem.broker.coordinator.Counters.Added;
import dev.ritsem.broker.coordinator.Counters.Counter;
import dev.ritsem.broker.coordinator.Counters.Request;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.testing.ReplicasInMemory;
import dev.ritsem.wire.record.Compression;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A broker with coordinators of {@link Counters} over partitions in memory. A test decides who
 * leads, by the image and in the replica each, and when a load may run.
 */
final class CoordinatorFixture {
  static final BrokerId SELF = new BrokerId(1);
  static final BrokerId OTHER = new BrokerId(2);
  static final int PARTITIONS = 2;

  private static final TopicId TOPIC_ID = new TopicId(1, 2);

  final List<FakePartition> partitions = new ArrayList<>();
  final MemoryBudget memory = new MemoryBudget(1_000_000);
  final AtomicBoolean lease = new AtomicBoolean(true);

  /** In which leader epochs coordinators began, of all partitions. */
  final Queue<Integer> leaderEpochs = new ConcurrentLinkedQueue<>();

  final AtomicInteger createdMachines = new AtomicInteger();
  final CoordinatorRuntime<Added, Request, Counter> runtime;

  private final CoordinatorTopic topic;
  private final ImagePublisher images = new ImagePublisher();
  private final Loads loads = new Loads();

  private ClusterImage image = ClusterImage.EMPTY;

  CoordinatorFixture(ActorSystem<?> system) {
    this(system, SystemTopics.CONSUMER_OFFSETS);
  }

  /**
   * @param name of the topic; clients may write to it if it is not one of Kafka's internal ones
   */
  CoordinatorFixture(ActorSystem<?> system, String name) {
    topic = new CoordinatorTopic(name, PARTITIONS, 1, Map.of());
    for (int i = 0; i < PARTITIONS; i++) {
      partitions.add(new FakePartition(new TopicIdPartition(TOPIC_ID, topic.name(), i)));
    }
    runtime =
        CoordinatorRuntime.start(
            system,
            "counters",
            new CoordinatorRuntime.Parts(
                SELF,
                images,
                new ReplicasInMemory(partitions),
                lease::get,
                SystemClock.INSTANCE,
                bytes -> loads,
                id -> DispatcherSelector.defaultDispatcher(),
                memory,
                MemoryUse.GROUPS),
            new CoordinatorSettings(topic, Compression.NONE, 1024, 5_000),
            Counters.FORMAT,
            leaderEpoch -> {
              leaderEpochs.add(leaderEpoch);
              return entityId -> {
                createdMachines.incrementAndGet();
                return new Counter(entityId);
              };
            });
  }

  /** Runs loads at once, on the caller's thread, or keeps them until they may run. */
  private static final class Loads implements LoadTurn {
    private final Queue<String> asking = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> kept = new ArrayDeque<>();
    private boolean keeps;

    @Override
    public void execute(Runnable load) {
      synchronized (this) {
        if (keeps) {
          kept.add(load);
          return;
        }
      }
      load.run();
    }

    @Override
    public void askedBy(String account) {
      asking.add(account);
    }
  }

  /** The accounts that have given their turns to loads. */
  List<String> askingForLoads() {
    return List.copyOf(loads.asking);
  }

  void keepLoads() {
    synchronized (loads) {
      loads.keeps = true;
    }
  }

  int keptLoads() {
    synchronized (loads) {
      return loads.kept.size();
    }
  }

  /** Lets the loads run that were kept. */
  void runLoads() {
    List<Runnable> due;
    synchronized (loads) {
      loads.keeps = false;
      due = List.copyOf(loads.kept);
      loads.kept.clear();
    }
    due.forEach(Runnable::run);
  }

  void createTopic() {
    createTopic(topic.name(), TOPIC_ID);
  }

  /** Creates a topic that the coordinators do not use. */
  void createTopic(String name) {
    createTopic(name, new TopicId(3, 4));
  }

  private void createTopic(String name, TopicId id) {
    List<PartitionRegistration> registrations = new ArrayList<>();
    for (int i = 0; i < PARTITIONS; i++) {
      registrations.add(PartitionRegistration.initial(List.of(OTHER, SELF), List.of(OTHER, SELF)));
    }
    publish(new TopicEvent.TopicCreated(new TopicImage(name, id, registrations, Map.of())));
  }

  /** The controller has made a broker the leader of a partition. */
  void elect(int partition, BrokerId leader, int leaderEpoch) {
    publish(
        new TopicEvent.PartitionsChanged(
            List.of(
                new TopicEvent.PartitionChange(
                    TOPIC_ID,
                    partition,
                    new PartitionRegistration(
                        List.of(OTHER, SELF),
                        List.of(OTHER, SELF),
                        leader,
                        leaderEpoch,
                        leaderEpoch)))));
  }

  /** This broker leads a partition, and everybody knows. */
  void lead(int partition, int leaderEpoch) {
    partitions.get(partition).lead(leaderEpoch);
    elect(partition, SELF, leaderEpoch);
  }

  ClusterImage image() {
    return image;
  }

  void publish(MetadataEvent event) {
    image = image.apply(event);
    images.publish(image);
  }

  AwaitedReply<Long> tell(String entityId, Action action, long amount) {
    AwaitedReply<Long> reply = new AwaitedReply<>();
    runtime.tell(new Request(entityId, action, amount, reply));
    return reply;
  }

  /** Retries while the partition is being loaded, or the leadership is not known yet. */
  String askUntilServed(String entityId, Action action, long amount) {
    for (int i = 0; i < 10_000; i++) {
      String answer = tell(entityId, action, amount).await();
      if (!answer.equals("COORDINATOR_LOAD_IN_PROGRESS") && !answer.equals("NOT_COORDINATOR")) {
        return answer;
      }
      LockSupport.parkNanos(1_000_000L);
    }
    throw new AssertionError(entityId + " is not served");
  }

  /** An entity of a partition. */
  static String entityOf(int partition) {
    for (int i = 0; ; i++) {
      if (CoordinatorTopic.partitionOf("entity-" + i, PARTITIONS) == partition) {
        return "entity-" + i;
      }
    }
  }
}
