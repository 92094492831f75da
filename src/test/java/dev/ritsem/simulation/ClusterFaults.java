package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Injects the {@linkplain Fault faults} of a scenario at random times, besides lost and duplicated
 * messages. Each fault ends after a while, and all end before the final checks.
 */
final class ClusterFaults {
  private static final int CLIENTS_FROM = Workload.FIRST_ADDRESS;
  private static final int PAUSE_MS_MIN = 1_000;
  private static final int PAUSE_MS_MAX = 4_000;

  private static final int OUTAGE_SPREAD_MS = 600;
  private static final int DISK_CHANGES_MAX = 60;
  private static final int FREE_BYTES_MAX = 5_000;
  private static final int STARTING_MS = 100;
  private static final int DOWN_MS = 4_000;
  private static final int STILL_MS = 5_000;
  private static final int CUT_MS = 5_000;
  private static final int LATE_MS = 8_000;
  private static final int ONE_IN_CORRELATED = 4;

  private final Cluster cluster;
  private final Random random;
  private final FaultBudget budget;
  private final DiskDamage damage;
  private final List<Fault> faults;
  private final List<Fault> damages;
  private final int clients;
  private final int pauseMsMax;

  /** The brokers whose disk is full, with the process that has met the fault. */
  private final Map<BrokerId, Integer> full = new TreeMap<>();

  private boolean over;

  ClusterFaults(Cluster cluster, FaultBudget budget) {
    this.cluster = cluster;
    this.random = cluster.random();
    this.budget = budget;
    // One kind of fault at one broker at a time leaves room for progress at the highest rate.
    this.pauseMsMax =
        cluster.scenario().faults().size() == 1
                && !cluster.scenario().faults().contains(Fault.OUTAGE)
            ? PAUSE_MS_MIN
            : random.nextInt(PAUSE_MS_MIN, PAUSE_MS_MAX);
    this.damage = new DiskDamage(cluster, budget);
    this.faults = List.copyOf(cluster.scenario().faults());
    this.damages = faults.stream().filter(Fault::isDamage).toList();
    this.clients = Workload.CLIENTS_PER_PARTITION * cluster.scenario().partitions();
  }

  /** How often a disk was damaged. */
  int damages() {
    return damage.injected();
  }

  void start() {
    cluster.network().reliability(random.nextInt(30), random.nextInt(30));
    cluster.membership().err();
    later();
  }

  private void later() {
    cluster
        .scheduler()
        .afterMs(
            random.nextInt(pauseMsMax),
            () -> {
              if (!over && !faults.isEmpty()) {
                happen(any(faults), victim());
                later();
              }
            });
  }

  private void happen(Fault fault, BrokerId victim) {
    backUpSometimes(any());
    switch (fault) {
      case KILL, KILL_WHILE_WRITING, POWER_LOSS, CLEAN_STOP ->
          end(victim, fault, () -> damageSometimes(victim));
      case OLD_IMAGE ->
          end(victim, faults.contains(Fault.POWER_LOSS) ? Fault.POWER_LOSS : Fault.KILL, () -> {});
      case OUTAGE -> outage();
      case FAILED_ACTOR -> cluster.inProcess(victim, BrokerProcess::failAnyActor);
      case PAUSE -> standStill(victim);
      case NETWORK_CUT -> cut(victim);
      case NO_FILE_HANDLES -> exhaustHandles(victim);
      case FULL_DISK -> failWrites(victim);
      case TIER_FAILURE -> failTier();
      case DAMAGED_OBJECT -> damageObjects();
      default -> damage(victim, fault);
    }
  }

  private void damage(BrokerId victim, Fault fault) {
    switch (cluster.scenario().aim().moment()) {
      case ANY -> damage(victim, fault, /* mayStop= */ true);
      case WHILE_RUNNING -> damage(victim, fault, /* mayStop= */ false);
      case WHILE_IDLE -> damageBeforeNextBurst(victim, fault);
      case AFTER_CRASH_OF_ALL -> {
        if (isHealthy()) {
          cluster.brokers().forEach(broker -> end(broker, Fault.KILL, () -> {}));
          damage.injectEverywhere(fault);
          damageAll();
        }
      }
      case LATE -> {
        if (cluster.scheduler().nowMs() >= LATE_MS) {
          damage(victim, fault, /* mayStop= */ true);
        }
      }
    }
  }

  private void damageBeforeNextBurst(BrokerId victim, Fault fault) {
    Scheduler scheduler = cluster.scheduler();
    scheduler.afterMs(
        cluster.scenario().msUntilBurst(scheduler.nowMs()) - 1,
        () -> {
          if (!over) {
            damage(victim, fault, /* mayStop= */ false);
          }
        });
  }

  /** To one broker or to all, running or down. */
  private void damage(BrokerId victim, Fault fault, boolean mayStop) {
    if (random.nextInt(ONE_IN_CORRELATED) == 0) {
      damage.injectEverywhere(fault);
    } else if (!mayStop || !cluster.machine(victim).isAlive() || random.nextBoolean()) {
      damage.inject(fault, victim);
    } else {
      end(
          victim,
          random.nextBoolean() ? Fault.KILL : Fault.CLEAN_STOP,
          () -> damage.inject(fault, victim));
    }
  }

  private boolean isHealthy() {
    return cluster.brokers().stream().allMatch(cluster::isRunning)
        && cluster.observer().partitions().stream()
            .map(cluster.observer()::registration)
            .allMatch(one -> one.isr().containsAll(one.replicas()));
  }

  private void damageSometimes(BrokerId victim) {
    while (!damages.isEmpty() && random.nextInt(3) == 0) {
      damage.inject(any(damages), victim);
    }
  }

  /** After all brokers have crashed at the same moment. */
  private void damageAll() {
    if (!over && !damages.isEmpty()) {
      do {
        damage.injectEverywhere(any(damages));
      } while (random.nextBoolean());
    }
  }

  private void backUpSometimes(BrokerId broker) {
    if ((faults.contains(Fault.RESTORED_BACKUP) || faults.contains(Fault.LOST_WRITE))
        && random.nextBoolean()) {
      damage.backUp(broker);
    }
  }

  /** Ends a process, and starts another one later. */
  private void end(BrokerId victim, Fault how, Runnable whileDown) {
    Machine machine = cluster.machine(victim);
    Runnable ended =
        () -> {
          if (!over) {
            whileDown.run();
            backUpSometimes(victim);
          }
          startLater(victim);
        };
    switch (how) {
      case CLEAN_STOP -> cluster.stop(victim, ended);
      case KILL_WHILE_WRITING ->
          machine.dieAfter(
              random.nextInt(DISK_CHANGES_MAX),
              () ->
                  end(
                      victim,
                      faults.contains(Fault.POWER_LOSS) && !over ? Fault.POWER_LOSS : Fault.KILL,
                      whileDown));
      default -> {
        if (how == Fault.POWER_LOSS && budget.takePowerLoss(victim)) {
          cluster.losePower(victim);
        } else {
          cluster.kill(victim);
        }
        ended.run();
      }
    }
  }

  private void outage() {
    boolean onlyCleanStops =
        faults.contains(Fault.CLEAN_STOP)
            && !faults.contains(Fault.KILL)
            && !faults.contains(Fault.POWER_LOSS);
    Fault how =
        onlyCleanStops
            ? Fault.CLEAN_STOP
            : any(
                List.of(
                    Fault.KILL,
                    Fault.CLEAN_STOP,
                    faults.contains(Fault.POWER_LOSS) ? Fault.POWER_LOSS : Fault.KILL));
    int spreadMs = random.nextBoolean() ? 1 : OUTAGE_SPREAD_MS;
    if (spreadMs == 1) {
      cluster.scheduler().afterMs(spreadMs, this::damageAll);
    }
    for (BrokerId broker : cluster.brokers()) {
      cluster
          .scheduler()
          .afterMs(
              random.nextInt(spreadMs),
              () -> {
                if (!over) {
                  end(broker, how, () -> damageSometimes(broker));
                }
              });
    }
  }

  private void startLater(BrokerId broker) {
    cluster
        .scheduler()
        .afterMs(
            over ? 0 : 50 + random.nextInt(random.nextBoolean() ? DOWN_MS : DOWN_MS / 8),
            () -> {
              if (!over
                  && faults.contains(Fault.OLD_IMAGE)
                  && !cluster.machine(broker).isAlive()
                  && random.nextBoolean()) {
                startWithOldImage(broker);
              } else {
                cluster.start(broker);
              }
            });
  }

  /** Each earlier set of topics is equally likely, however briefly it has existed. */
  private void startWithOldImage(BrokerId broker) {
    Map<List<TopicId>, ClusterImage> byTopics = new LinkedHashMap<>();
    for (ClusterImage image : cluster.observer().earlierImages()) {
      byTopics.put(TopicsImage.of(image).all().stream().map(TopicImage::id).toList(), image);
    }
    ClusterImage old = any(List.copyOf(byTopics.values()));
    cluster
        .trace()
        .fault("broker %s gets the image of version %d".formatted(broker, old.version()));
    for (TopicImage topic : TopicsImage.of(old).all()) {
      if (DeletedTopicsImage.findUnpurged(cluster.observer().image(), topic.id()) == null) {
        cluster.observer().report(invariant -> invariant.startsWithPurged(broker, topic.name()));
      }
    }
    cluster.start(broker, old);
    if (random.nextBoolean()) {
      cutOff(broker, false);
      cluster
          .scheduler()
          .afterMs(random.nextInt(STARTING_MS), () -> end(broker, Fault.CLEAN_STOP, () -> {}));
    }
  }

  private void exhaustHandles(BrokerId victim) {
    Machine machine = cluster.machine(victim);
    if (machine.isAlive()) {
      int ms = random.nextInt(DOWN_MS / 2);
      cluster.trace().fault("broker %s has no file handles for %d ms".formatted(victim, ms));
      machine.disk().refuseOpen(true);
      cluster.scheduler().afterMs(ms, () -> machine.disk().refuseOpen(false));
    }
  }

  /** A broker leaves the cluster, and later a new machine joins with its id. */
  void replace(BrokerId broker, Runnable unregister) {
    end(
        broker,
        Fault.CLEAN_STOP,
        () -> {
          unregister.run();
          damage.inject(Fault.WIPED_DISK, broker);
        });
  }

  private void failWrites(BrokerId victim) {
    if (random.nextBoolean()) {
      fill(victim);
      return;
    }
    Predicate<Path> files =
        random.nextBoolean() ? SegmentScanner::isSegment : SparedFiles::mayHaveIoErrors;
    cluster.trace().fault("a flush of broker %s is going to fail".formatted(victim));
    cluster.machine(victim).disk().failNextFlush(files);
  }

  private void fill(BrokerId victim) {
    Machine machine = cluster.machine(victim);
    if (machine.isAlive()) {
      cluster.trace().fault("broker %s has a disk that is almost full".formatted(victim));
      machine.disk().fullAfter(random.nextInt(FREE_BYTES_MAX));
      full.put(victim, machine.life());
      cluster.scheduler().afterMs(random.nextInt(DOWN_MS), () -> free(victim));
    }
  }

  private void free(BrokerId broker) {
    Machine machine = cluster.machine(broker);
    if (full.remove(broker, machine.life())) {
      machine.disk().emptied();
      if (Exclusion.FAILED_DIRECTORY.applies()) {
        end(broker, random.nextBoolean() ? Fault.KILL : Fault.CLEAN_STOP, () -> {});
      }
    }
  }

  /** Few objects qualify at a time, so this fault lasts until the end. */
  private void damageObjects() {
    if (!over) {
      ObjectDamage.inject(cluster, budget);
      cluster.scheduler().afterMs(random.nextInt(PAUSE_MS_MAX), this::damageObjects);
    }
  }

  private void failTier() {
    boolean outage = random.nextBoolean();
    cluster.trace().fault(outage ? "the tier is not available" : "the tier damages uploads");
    cluster.tier().setAvailable(!outage);
    cluster.tier().setDamagesUploads(!outage);
    cluster
        .scheduler()
        .afterMs(
            random.nextInt(DOWN_MS),
            () -> {
              cluster.tier().setAvailable(true);
              cluster.tier().setDamagesUploads(false);
            });
  }

  /** Cuts a leader off from its followers just before it gets a request that it must replicate. */
  void isolateSometimes(BrokerId leader) {
    if (faults.contains(Fault.NETWORK_CUT) && random.nextBoolean()) {
      cutOff(leader, false);
    }
  }

  /** Damages a replica that is to remain, just before a reassignment removes others. */
  void damageRemainingSometimes(ObservedPartition partition, List<BrokerId> remaining) {
    if (!damages.isEmpty() && random.nextBoolean()) {
      damage.inject(any(damages), any(remaining), partition);
    }
  }

  private void cut(BrokerId victim) {
    switch (random.nextInt(4)) {
      case 0 -> cutOff(victim, true);
      case 1 -> cutOff(victim, false);
      case 2 -> cutOneWay(victim);
      default -> cutLink(victim, any());
    }
  }

  private void standStill(BrokerId victim) {
    Machine machine = cluster.machine(victim);
    int life = machine.life();
    int still = 50 + random.nextInt(STILL_MS);
    cluster.trace().fault("broker %s stands still for %d ms".formatted(victim, still));
    machine.paused();
    if (still > SimulatedNetwork.SILENCE_MAX_MS) {
      cluster
          .scheduler()
          .afterMs(
              SimulatedNetwork.SILENCE_MAX_MS,
              () -> {
                if (machine.isPaused() && machine.life() == life) {
                  cluster.network().fellSilent(victim.value());
                }
              });
    }
    cluster.scheduler().afterMs(still, machine::resumed);
  }

  /** From its peers, and perhaps from the clients too. */
  private void cutOff(BrokerId victim, boolean fromClients) {
    for (BrokerId other : cluster.brokers()) {
      cutFor(victim.value(), other.value(), true);
    }
    for (int client = 0; fromClients && client < clients; client++) {
      cutFor(victim.value(), CLIENTS_FROM + client, true);
    }
  }

  /** Nothing gets out any more, or nothing in. */
  private void cutOneWay(BrokerId victim) {
    boolean out = random.nextBoolean();
    for (BrokerId other : cluster.brokers()) {
      if (out) {
        cutFor(victim.value(), other.value(), false);
      } else {
        cutFor(other.value(), victim.value(), false);
      }
    }
  }

  private void cutLink(BrokerId one, BrokerId other) {
    cutFor(one.value(), other.value(), random.nextBoolean());
  }

  private void cutFor(int from, int to, boolean bothWays) {
    if (from == to) {
      return;
    }
    int ms = 100 + random.nextInt(CUT_MS);
    cluster
        .trace()
        .fault("%d %s %d is cut for %d ms".formatted(from, bothWays ? "<->" : "->", to, ms));
    SimulatedNetwork network = cluster.network();
    network.cut(from, to);
    if (bothWays) {
      network.cut(to, from);
    }
    cluster
        .scheduler()
        .afterMs(
            ms,
            () -> {
              network.repair(from, to);
              if (bothWays) {
                network.repair(to, from);
              }
            });
  }

  /** Faults of leaders have the most consequences, so these are chosen more often. */
  private BrokerId victim() {
    List<BrokerId> leaders =
        cluster.observer().partitions().stream()
            .map(partition -> cluster.observer().registration(partition).leader())
            .filter(Objects::nonNull)
            .toList();
    return leaders.isEmpty() || random.nextBoolean() ? any() : any(leaders);
  }

  private BrokerId any() {
    return any(cluster.brokers());
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** A single failed flush is enough if it hits the probe of the directory. */
  private boolean hasFailedDirectory(BrokerId broker) {
    return cluster.isRunning(broker)
        && cluster.scenario().logDirectories().stream()
            .anyMatch(cluster.process(broker).replicas()::isOffline);
  }

  /** Nothing goes wrong any more, and everything is there. */
  void repair() {
    over = true;
    cluster.trace().fault("all faults have ended");
    cluster.network().reliability(0, 0);
    cluster.network().repairAll();
    for (BrokerId broker : cluster.brokers()) {
      cluster.machine(broker).spare();
      cluster.machine(broker).resumed();
      cluster.machine(broker).disk().failNextFlush(file -> false);
      free(broker);
      if (Exclusion.FAILED_DIRECTORY.applies() && hasFailedDirectory(broker)) {
        cluster.kill(broker);
      }
      cluster.start(broker);
    }
    cluster.membership().heal();
    cluster.observer().partitions().forEach(ObservedPartition::acceptMovedBatches);
  }
}
