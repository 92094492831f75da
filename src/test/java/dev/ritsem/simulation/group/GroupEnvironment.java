package dev.ritsem.simulation.group;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.group.GroupMeters;
import dev.ritsem.broker.coordinator.group.GroupSettings;
import dev.ritsem.broker.coordinator.group.GroupStateMachineFactory;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metrics.Metrics;
import dev.ritsem.simulation.Scheduler;
import dev.ritsem.simulation.Trace;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The environment of a simulated group: clock, random numbers, brokers, its log and its topic. */
final class GroupEnvironment {
  /** The simulation begins in 2023, so that no time is 0. */
  private static final long START_MS = 1_700_000_000_000L;

  private static final long NANOS_PER_US = 1_000L;
  static final TopicId TOPIC_ID = new TopicId(7, 7);

  final Scheduler scheduler = new Scheduler();
  final Trace trace = new Trace(scheduler);
  final Random random;
  final GroupMutation mutation;
  final GroupObserver observer;
  final Clock clock = new SimulatedClock();
  final IdSource ids;
  final OffsetsLog log;
  final GroupStateMachineFactory machines;
  private final Map<Integer, SimulatedGroupCoordinator> coordinators = new TreeMap<>();
  private final boolean[] down = new boolean[GroupScenario.BROKERS];
  private FaultRates injected = FaultRates.NONE;
  private int partitions;
  private ClusterImage image;

  /**
   * The frequencies of faults, per thousand.
   *
   * @param brokenConnections of the requests
   * @param doubledRequests of the requests
   * @param refusedAppends of the appends
   * @param slowAppends of the appends, whose result the coordinator gets too late
   */
  record FaultRates(
      int brokenConnections, int doubledRequests, int refusedAppends, int slowAppends) {
    static final FaultRates NONE = new FaultRates(0, 0, 0, 0);
  }

  GroupEnvironment(
      Random random, GroupScenario scenario, GroupMutation mutation, GroupObserver observer) {
    this.random = random;
    this.mutation = mutation;
    this.observer = observer;
    this.ids = IdSource.from(random);
    this.log = new OffsetsLog(this);
    this.machines =
        new GroupStateMachineFactory(
            GroupSettings.of(Settings.defaults()),
            this::image,
            ids,
            new GroupMeters(new Metrics()),
            (group, patterns, permissions) -> {});
    this.partitions = scenario.partitions();
    this.image =
        ClusterImage.EMPTY.apply(
            new TopicCreated(
                new TopicImage(
                    GroupScenario.TOPIC, TOPIC_ID, registrations(partitions), Map.of())));
  }

  private final class SimulatedClock implements Clock {
    @Override
    public long nowMs() {
      return START_MS + scheduler.nowMs();
    }

    @Override
    public long nanoTime() {
      return scheduler.nowUs() * NANOS_PER_US;
    }
  }

  private static List<PartitionRegistration> registrations(int count) {
    List<BrokerId> all = List.of(new BrokerId(0));
    return Collections.nCopies(count, PartitionRegistration.initial(all, all));
  }

  ClusterImage image() {
    return image;
  }

  int partitions() {
    return partitions;
  }

  FaultRates injected() {
    return injected;
  }

  void injected(FaultRates next) {
    injected = next;
  }

  boolean happens(int perThousand) {
    return random.nextInt(1_000) < perThousand;
  }

  /** The topic gets more partitions; each coordinator learns of them at another time. */
  void grow(int by) {
    image = image.apply(new PartitionsCreated(TOPIC_ID, partitions, registrations(by)));
    partitions += by;
    trace.note("the topic has " + partitions + " partitions");
    for (SimulatedGroupCoordinator coordinator : coordinators.values()) {
      scheduler.afterMs(random.nextInt(1_000), coordinator::topicsChanged);
    }
  }

  /** What hosts the group on that broker; null if nothing does. */
  @Nullable SimulatedGroupCoordinator coordinatorAt(int broker) {
    return coordinators.get(broker);
  }

  /**
   * A broker starts a coordinator for the group; its coordinator of an older leader epoch stops.
   */
  void host(SimulatedGroupCoordinator coordinator) {
    SimulatedGroupCoordinator before = coordinators.get(coordinator.broker());
    if (before != null) {
      before.resign();
    }
    coordinators.put(coordinator.broker(), coordinator);
  }

  /** A broker that has learned that it does not lead any more. */
  void hostsNoMore(SimulatedGroupCoordinator coordinator) {
    coordinators.remove(coordinator.broker(), coordinator);
  }

  boolean isDown(int broker) {
    return down[broker];
  }

  /** The process has ended. */
  void kill(int broker) {
    down[broker] = true;
    SimulatedGroupCoordinator hosted = coordinators.remove(broker);
    if (hosted != null) {
      hosted.die();
    }
  }

  void restart(int broker) {
    down[broker] = false;
  }

  /** All coordinators of the group learn that they are replaced. */
  void unloadAll() {
    List.copyOf(coordinators.values()).forEach(SimulatedGroupCoordinator::resign);
  }

  String describe() {
    StringBuilder text = new StringBuilder(log.toString());
    for (int b = 0; b < GroupScenario.BROKERS; b++) {
      text.append("; broker ")
          .append(b)
          .append(down[b] ? " is down" : " hosts " + coordinatorAt(b));
    }
    return text.toString();
  }
}
