package dev.ritsem.node.internal.cluster;

import akka.actor.testkit.typed.Effect;
import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import akka.cluster.MemberStatus;
import com.typesafe.config.Config;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.cluster.ClusterFormation.Answer;
import dev.ritsem.node.internal.cluster.ClusterFormation.Command;
import dev.ritsem.node.internal.cluster.ClusterFormation.Greeting;
import dev.ritsem.node.internal.cluster.ClusterSettings.VoterAddress;
import dev.ritsem.node.internal.cluster.FormationWorld.Outcome;
import dev.ritsem.testing.ManualClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A machine in a {@link FormationWorld}. Its processes run the real {@link ClusterFormation},
 * {@link GrownCluster} and {@link KnownVoters}. Membership, remoting and metadata are models.
 */
final class FormingNode {
  private static final Path DATA = Path.of("/data");

  private static final Config AKKA = BehaviorTestKit.applicationTestConfig();

  /** The silence after which a member is unreachable, in the slower profile. */
  private static final long SILENCE_MS = 2_400;

  /** A process that has just started drops messages until the next handshake. */
  private static final int HANDSHAKE_MS_MAX = 1_000;

  private static final int DOWNING_MS_MAX = 15_000;
  private static final int RESTART_MS_MAX = 2_000;
  private static final int WRITE_MS_MAX = 50;

  private final FormationWorld world;
  private final BrokerId id;
  private final List<VoterAddress> allVoters;
  private final Settings configured;
  private SimulatedDisk disk = emptyDisk();

  /** That of the log directories; null if they are empty. */
  private @Nullable String clusterId = FormationWorld.CLUSTER_ID;

  private long formattedMs;
  private @Nullable Run process;
  private int starts;

  /** An Akka cluster. All members have the same list, but each has its own reachability. */
  private record Membership(List<Run> members, int voters, String clusterId) {}

  FormingNode(FormationWorld world, int id, int voters) {
    this.world = world;
    this.id = new BrokerId(id);
    this.allVoters =
        IntStream.rangeClosed(1, voters)
            .mapToObj(one -> new VoterAddress(new BrokerId(one), address(one)))
            .toList();
    this.configured =
        NodeSettings.of(
            Map.of(
                "node.id",
                String.valueOf(id),
                "log.dirs",
                DATA.toString(),
                ClusterSettings.ADDRESS.name(),
                address(id).toString(),
                ClusterSettings.VOTERS.name(),
                allVoters.stream()
                    .limit(id == 1 ? 1 : voters)
                    .map(voter -> voter.id() + "@" + voter.address())
                    .collect(Collectors.joining(","))));
    keepVoters(configured);
  }

  private static NodeAddress address(int id) {
    return new NodeAddress("10.0.0." + id, 9093);
  }

  NodeAddress address() {
    return address(id.value());
  }

  private static SimulatedDisk emptyDisk() {
    SimulatedDisk disk = new SimulatedDisk();
    disk.createDirectories(DATA);
    return disk;
  }

  private void keepVoters(Settings settings) {
    try {
      new KnownVoters(disk, settings).write(allVoters);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Replaces an earlier plan to start. */
  void startWithin(int ms) {
    int start = ++starts;
    world
        .scheduler()
        .afterMs(
            world.random().nextInt(ms),
            () -> {
              if (start == starts) {
                start();
              }
            });
  }

  private void start() {
    try {
      process = new Run(new KnownVoters(disk, configured).settings());
      world.note(this, "starts with data of %s and %s".formatted(clusterId, process.voters.size()));
      process.settle();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * @param leaves whether the others learn of it at once, and so never find it unreachable
   */
  void stop(boolean leaves) {
    if (process != null) {
      world.note(this, leaves ? "leaves" : "ends");
      if (leaves && process.cluster != null) {
        process.cluster.members().remove(process);
      }
      process = null;
    }
  }

  private void restart() {
    stop(/* leaves= */ false);
    startWithin(RESTART_MS_MAX);
  }

  void wipe() {
    world.note(this, "loses its disk");
    disk = emptyDisk();
    clusterId = null;
  }

  /** The operator follows the troubleshooting guide. */
  private void refused() {
    restart();
    if (clusterId == null || hasData()) {
      world.note(this, "is refused by a second cluster");
    } else {
      world.reach(this, Outcome.REFUSED);
      wipe();
    }
  }

  private boolean hasData() {
    return FormationWorld.CLUSTER_ID.equals(clusterId);
  }

  long startedMs() {
    return process == null ? Long.MAX_VALUE : process.startedMs;
  }

  boolean hasRunWithDataSince(long ms) {
    return hasData() && Math.max(startedMs(), formattedMs) <= ms;
  }

  boolean servesWith(int members) {
    return hasData() && process != null && process.reachable() == members;
  }

  void step() {
    if (process != null && process.cluster != null) {
      process.step(process.cluster);
    }
  }

  @Override
  public String toString() {
    return "node " + id;
  }

  /** One process. */
  private final class Run implements FormationLinks {
    private final String incarnation = "start-" + starts;
    private final long startedMs = world.nowMs();
    private final long connectedMs = startedMs + world.random().nextInt(HANDSHAKE_MS_MAX);
    private final long downingMs = SILENCE_MS + 1_000 + world.random().nextInt(DOWNING_MS_MAX);
    private final ManualClock clock = new ManualClock(0);
    private final CompletableFuture<akka.Done> joined = new CompletableFuture<>();
    private final TestInbox<Answer> answers = TestInbox.create();
    private final Map<Object, Effect.TimerScheduled<?>> timers = new HashMap<>();
    private final Map<Run, Long> heardMs = new LinkedHashMap<>();
    private final List<Run> unreachable = new ArrayList<>();
    private final Settings settings;
    private final BehaviorTestKit<Command> actor;
    private List<VoterAddress> voters;
    private @Nullable Membership cluster;
    private boolean hasImage;
    private long clockMs = startedMs;

    Run(Settings settings) {
      this.settings = settings;
      ClusterSettings own = ClusterSettings.of(settings, id);
      this.voters = own.voters();
      this.actor =
          BehaviorTestKit.create(
              ClusterFormation.create(
                  new ClusterFormation.Parts(
                      own,
                      () -> voters,
                      KafkaMetadataEnd.NONE,
                      incarnation,
                      () -> Optional.ofNullable(clusterId),
                      clock,
                      () -> {},
                      GrownCluster.listenMs(settings, own, Optional.ofNullable(clusterId)),
                      announced -> {},
                      all -> after(world.random().nextInt(WRITE_MS_MAX), () -> rejoin(all)),
                      missing -> {}),
                  context -> this,
                  joined),
              ClusterFormation.NAME,
              AKKA);
    }

    private FormingNode node() {
      return FormingNode.this;
    }

    private boolean isAlive() {
      return equals(process);
    }

    private void after(long ms, Runnable action) {
      world.scheduler().afterMs(ms, () -> execute(action));
    }

    private void execute(Runnable action) {
      if (isAlive()) {
        clock.advanceMs(world.nowMs() - clockMs);
        clockMs = world.nowMs();
        action.run();
        settle();
      }
    }

    private void tell(Command command) {
      if (actor.isAlive()) {
        actor.run(command);
      }
    }

    /** Carries out what the actor has asked for. */
    private void settle() {
      while (actor.isAlive() && actor.selfInbox().hasMessages()) {
        actor.runOne();
      }
      for (Effect effect : actor.getAllEffects()) {
        if (effect instanceof Effect.TimerScheduled<?> timer) {
          timers.put(timer.key(), timer);
          schedule(timer);
        }
      }
      if (isAlive() && joined.isCompletedExceptionally()) {
        refused();
      }
    }

    @SuppressWarnings("ReferenceEquality") // An equal timer replaces this one.
    private void schedule(Effect.TimerScheduled<?> timer) {
      after(
          timer.delay().toMillis(),
          () -> {
            if (timers.get(timer.key()) == timer) {
              tell((Command) timer.msg());
              if (!timer.mode().equals(Effect.TimerScheduled$.MODULE$.singleMode())) {
                schedule(timer);
              }
            }
          });
    }

    private void rejoin(List<VoterAddress> all) {
      world.reach(node(), clusterId == null ? Outcome.REJOINED : Outcome.SECOND_CLUSTER_STOPPED);
      GrownCluster.rejoin(all, new KnownVoters(disk, settings), FormingNode.this::restart);
    }

    /** Reaches the process that runs there when the message arrives. */
    private void post(FormingNode to, Consumer<Run> arrival) {
      world.send(
          node(),
          to,
          () -> {
            Run there = to.process;
            if (there != null) {
              there.receive(() -> arrival.accept(there));
            }
          });
    }

    private void respond(Run asker, Runnable arrival) {
      world.send(node(), asker.node(), () -> asker.receive(arrival));
    }

    private void receive(Runnable arrival) {
      if (world.nowMs() >= connectedMs) {
        execute(arrival);
      }
    }

    @Override
    public void send(NodeAddress node, Greeting sent) {
      post(
          world.at(node),
          there -> {
            there.tell(
                new Greeting(
                    sent.from(),
                    sent.requestsVote(),
                    sent.sentMs(),
                    sent.voters(),
                    there.answers.getRef()));
            there
                .answers
                .getAllReceived()
                .forEach(answer -> there.respond(this, () -> tell(answer)));
          });
    }

    @Override
    public CompletionStage<?> probe(NodeAddress node, Duration limit) {
      CompletableFuture<NodeAddress> found = new CompletableFuture<>();
      post(world.at(node), there -> there.respond(this, () -> found.complete(node)));
      after(limit.toMillis(), () -> found.completeExceptionally(new TimeoutException()));
      return found;
    }

    @Override
    public MemberStatus status() {
      return cluster == null ? MemberStatus.removed() : MemberStatus.up();
    }

    @Override
    public List<MembershipView.Member> others() {
      return heardMs.keySet().stream()
          .map(other ->
              new MembershipView.Member(
                  other.node().id,
                  other.node().address(),
                  other.incarnation,
                  !unreachable.contains(other)))
          .toList();
    }

    @Override
    public void found() {
      world.note(node(), "founds");
      String founded = FormationWorld.CLUSTER_ID;
      if (voters.size() == 1) {
        founded = clusterId == null ? "second-" + starts : clusterId;
        if (clusterId == null) {
          world.foundsAlone(node());
        }
      }
      Membership fresh = new Membership(new ArrayList<>(), voters.size(), founded);
      after(0, () -> enter(fresh));
    }

    @Override
    public void join(NodeAddress member) {
      Run known = world.at(member).process;
      if (clusterId != null
          && known != null
          && known.hasImage
          && known.node().hasRunWithDataSince(startedMs)
          && !hasData()) {
        throw world.failure("%s joins with the data of a second cluster".formatted(node()));
      }
      post(
          world.at(member),
          there -> {
            Membership theirs = there.cluster;
            if (theirs != null) {
              there.respond(this, () -> enter(theirs));
            }
          });
    }

    private void enter(Membership joining) {
      if (cluster == null) {
        world.note(node(), "is up in " + joining.clusterId());
        cluster = joining;
        joining.members().removeIf(earlier -> earlier.node().equals(node()));
        joining.members().add(this);
        tell(new ClusterFormation.BecameUp());
      }
    }

    @Override
    public void down() {
      after(0, FormingNode.this::restart);
    }

    @Override
    public void release() {}

    private int reachable() {
      return 1 + heardMs.size() - unreachable.size();
    }

    private void step(Membership own) {
      if (!own.members().contains(this)) {
        restart();
        return;
      }
      heardMs.keySet().retainAll(own.members());
      unreachable.retainAll(own.members());
      List.copyOf(own.members()).stream()
          .filter(other -> !equals(other))
          .forEach(other -> execute(() -> watch(own, other)));
      if (isAlive() && 2 * reachable() > own.voters()) {
        serve(own);
      }
    }

    private void watch(Membership own, Run other) {
      heardMs.putIfAbsent(other, world.nowMs());
      if (other.isAlive() && world.passes(other.node(), node())) {
        heardMs.put(other, world.nowMs());
        unreachable.remove(other);
      }
      long silentMs = world.nowMs() - heardMs.getOrDefault(other, 0L);
      if (silentMs >= SILENCE_MS && !unreachable.contains(other)) {
        unreachable.add(other);
        tell(new ClusterFormation.GreetAgain());
      } else if (silentMs >= downingMs) {
        own.members().remove(2 * reachable() > own.voters() ? other : this);
      }
    }

    /** The controller has a majority, so metadata arrive and writes are acknowledged. */
    private void serve(Membership own) {
      if (clusterId != null && !clusterId.equals(own.clusterId())) {
        refused();
        return;
      }
      if (clusterId == null) {
        clusterId = own.clusterId();
        formattedMs = world.nowMs();
      }
      if (!hasImage && hasData()) {
        voters = allVoters;
        keepVoters(settings);
      }
      hasImage = true;
      world.acknowledges(node(), own.clusterId());
    }
  }
}
