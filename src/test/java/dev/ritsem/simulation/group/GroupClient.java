package dev.ritsem.simulation.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.offset.CommitOffsets;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets;
import dev.ritsem.broker.coordinator.group.offset.FetchOffsets.PartitionOffset;
import dev.ritsem.broker.coordinator.group.type.CommitterIdentity;
import dev.ritsem.simulation.group.Ticket.Answer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A consumer of the topic, with the common parts of both protocols. It reads its partitions from
 * the committed offsets on, and commits its progress, one commit at a time.
 */
abstract class GroupClient {
  /** How long it waits for an answer that does not have to wait for others. */
  static final int REQUEST_LIMIT_MS = 10_000;

  static final int REBALANCE_MS = 8_000;

  private static final int COMMIT_MS = 700;
  private static final int RETRY_MS = 200;
  private static final int RECORDS_MAX = 5;
  private static final long NO_RETENTION = CommitOffsets.BROKERS_RETENTION;

  private final String name;
  private final @Nullable String instanceId;
  private final GroupEnvironment environment;
  private final Wire wire;
  private final SortedSet<Integer> owned = new TreeSet<>();
  private final Map<Integer, Long> positions = new TreeMap<>();

  /** What happened while it stood still. */
  private final Deque<Runnable> held = new ArrayDeque<>();

  private int generation = -1;
  private int coordinator;
  private boolean isGone;
  private boolean isCommitting;
  private boolean isFetching;
  private boolean isStanding;
  private int stands;
  private int heartbeats;

  GroupClient(String name, @Nullable String instanceId, GroupEnvironment environment) {
    this.name = name;
    this.instanceId = instanceId;
    this.environment = environment;
    this.wire = new Wire(environment, this);
  }

  /** Begins to join. */
  abstract void join();

  /** Leaves the group and then {@link #die ends}. */
  abstract void leave();

  /** On what ground it commits. */
  abstract CommitterIdentity committer();

  /** The member epoch that it fetches offsets with; -1 if its protocol has none. */
  abstract int fetchEpoch();

  abstract String memberId();

  /** Whether it has applied its last assignment. */
  abstract boolean isSettled();

  /** The coordinator does not know the member, or has fenced it. */
  abstract void fenced(ErrorCode error);

  /** Pending responses will not arrive: retries with the coordinator that was found now. */
  abstract void tryAgain();

  final void start() {
    coordinator = environment.log.leader();
    after(COMMIT_MS, this::commitRegularly);
    join();
  }

  final String name() {
    return name;
  }

  final @Nullable String instanceId() {
    return instanceId;
  }

  final GroupEnvironment environment() {
    return environment;
  }

  final Wire wire() {
    return wire;
  }

  final int coordinator() {
    return coordinator;
  }

  /** The partitions that it regards as its own. */
  final SortedSet<Integer> owned() {
    return owned;
  }

  final int generation() {
    return generation;
  }

  /** Heartbeats of it that were answered. */
  final int heartbeats() {
    return heartbeats;
  }

  final void countHeartbeat() {
    heartbeats++;
  }

  /** Whether its process stands still at the moment. */
  final boolean isStanding() {
    return isStanding;
  }

  final boolean isGone() {
    return isGone;
  }

  /** Its process has ended. */
  final void die() {
    isGone = true;
    owned.clear();
    wire.breakDown();
  }

  /** It shuts down after its last requests. */
  final void goAway() {
    isGone = true;
    owned.clear();
  }

  /** Its process stands still; what happens meanwhile it sees afterwards. */
  final void stand(long ms) {
    int number = ++stands;
    isStanding = true;
    environment.scheduler.afterMs(
        ms,
        () -> {
          if (number == stands) {
            goOn();
          }
        });
  }

  final void goOn() {
    isStanding = false;
    while (!isStanding && !held.isEmpty()) {
      held.remove().run();
    }
  }

  /** Runs an action now, after a pause of the process, or never. */
  final void run(Runnable event) {
    if (isGone) {
      return;
    }
    if (isStanding) {
      held.add(() -> run(event));
    } else {
      event.run();
    }
  }

  final void after(long ms, Runnable event) {
    environment.scheduler.afterMs(ms, () -> run(event));
  }

  /** From now on it owns these, in that generation. */
  final void own(Collection<Integer> partitions, int inGeneration) {
    generation = inGeneration;
    owned.clear();
    owned.addAll(partitions);
    positions.keySet().retainAll(owned);
    environment.trace.note(name + " owns " + owned + " in " + generation);
    fetchPositions();
  }

  /** It gives all up; eager members do before each join. */
  final void disown() {
    owned.clear();
    positions.clear();
  }

  /** Requests the coordinator, as a client does after NOT_COORDINATOR or a timeout. */
  final void findCoordinator() {
    after(
        environment.random.nextInt(RETRY_MS),
        () -> {
          int leader = environment.log.leader();
          // The queried broker may not know the newest leader.
          coordinator =
              environment.random.nextInt(8) == 0
                  ? environment.random.nextInt(GroupScenario.BROKERS)
                  : leader;
          tryAgain();
        });
  }

  /** Whether the request must be repeated, possibly with another coordinator. */
  static boolean isAboutCoordinator(ErrorCode error) {
    return error == ErrorCode.NOT_COORDINATOR
        || error == ErrorCode.COORDINATOR_NOT_AVAILABLE
        || error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
  }

  private void commitRegularly() {
    after(COMMIT_MS, this::commitRegularly);
    if (isCommitting || positions.isEmpty()) {
      return;
    }
    List<CommitOffsets.Partition> offsets = new ArrayList<>();
    positions.replaceAll((partition, at) -> at + environment.random.nextInt(RECORDS_MAX));
    positions.forEach((partition, at) ->
        offsets.add(
            new CommitOffsets.Partition(
                GroupScenario.TOPIC, GroupEnvironment.TOPIC_ID, partition, at, -1, "")));
    CommitterIdentity committer = committer();
    isCommitting = true;
    wire.<List<ErrorCode>>ask(
        coordinator,
        "commits " + positions,
        REQUEST_LIMIT_MS,
        reply ->
            new CommitOffsets(
                GroupScenario.GROUP,
                committer,
                NO_RETENTION,
                ProducerIdAndEpoch.NONE,
                offsets,
                witnessed(offsets, reply)),
        answer -> {
          isCommitting = false;
          committed(answer, committer);
        },
        () -> {
          isCommitting = false;
          coordinator = environment.log.leader();
        });
  }

  /** A commit counts from its acknowledgement on. */
  private ResponseCallback<List<ErrorCode>> witnessed(
      List<CommitOffsets.Partition> offsets, ResponseCallback<List<ErrorCode>> reply) {
    return new ResponseCallback<>() {
      @Override
      public void send(List<ErrorCode> errors) {
        int epoch = reply instanceof Ticket<?> ticket ? ticket.coordinator().leaderEpoch() : -1;
        for (int i = 0; i < errors.size(); i++) {
          if (errors.get(i) == ErrorCode.NONE) {
            environment.observer.acknowledged(
                offsets.get(i).partition(), offsets.get(i).offset(), epoch);
          }
        }
        reply.send(errors);
      }

      @Override
      public void refuse(ErrorCode error, @Nullable String message) {
        reply.refuse(error, message);
      }
    };
  }

  private void committed(Answer<List<ErrorCode>> answer, CommitterIdentity claimed) {
    List<ErrorCode> errors = answer.response();
    ErrorCode error = errors == null || errors.isEmpty() ? answer.error() : errors.get(0);
    if (isAboutCoordinator(error)) {
      coordinator = environment.log.leader();
    } else if (claimed.equals(committer())
        && (error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.ILLEGAL_GENERATION)) {
      // It still has the identity with which it committed.
      fenced(error);
    }
  }

  /** The start offsets of its new partitions. */
  private void fetchPositions() {
    List<Integer> unknown = owned.stream().filter(p -> !positions.containsKey(p)).toList();
    if (unknown.isEmpty() || isFetching) {
      return;
    }
    isFetching = true;
    long askedMs = environment.scheduler.nowMs();
    int inGeneration = generation;
    wire.<List<FetchOffsets.TopicOffsets>>ask(
        coordinator,
        "fetches the offsets of " + unknown,
        REQUEST_LIMIT_MS,
        reply ->
            new FetchOffsets(
                GroupScenario.GROUP,
                fetchEpoch() < 0 ? null : memberId(),
                fetchEpoch(),
                false,
                List.of(
                    new FetchOffsets.Topic(
                        GroupScenario.TOPIC, GroupEnvironment.TOPIC_ID, unknown)),
                reply),
        answer -> {
          isFetching = false;
          List<FetchOffsets.TopicOffsets> offsets = answer.response();
          if (offsets != null && inGeneration == generation) {
            offsets.get(0).partitions().forEach(one -> told(one, answer.leaderEpoch(), askedMs));
          }
          after(RETRY_MS, this::fetchPositions);
        },
        () -> {
          isFetching = false;
          coordinator = environment.log.leader();
          after(RETRY_MS, this::fetchPositions);
        });
  }

  private void told(PartitionOffset one, int leaderEpoch, long askedMs) {
    environment.observer.told(one.partition(), one.offset(), leaderEpoch, askedMs);
    if (owned.contains(one.partition())) {
      positions.put(one.partition(), Math.max(0, one.offset()));
    }
  }

  @Override
  public String toString() {
    return "%s owns %s in %d%s".formatted(name, owned, generation, isSettled() ? "" : " (moving)");
  }
}
