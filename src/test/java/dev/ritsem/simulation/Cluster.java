package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.quorum.Voter;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.simulation.invariant.Invariant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The machines, what runs on them, and how they reach each other. */
final class Cluster {
  static final String CLUSTER_ID = "5L6g3nShT-eMCtK--X86sw";

  private static final double CLOCK_DRIFT = 0.002;

  private final Random random;
  private final Scheduler scheduler = new Scheduler();
  private final Trace trace = new Trace(scheduler);
  private final SimulatedNetwork network;
  private final SimulatedTier tier;
  private final Baton baton = new Baton();
  private final ClusterObserver observer;
  private final ClusterScenario scenario;
  private final ClusterMutation mutation;
  private final IdSource ids;
  private final List<BrokerId> brokers;
  private final Map<BrokerId, Machine> machines = new TreeMap<>();
  private final Map<BrokerId, BrokerProcess> processes = new TreeMap<>();

  private final SimulatedMembership membership;

  Cluster(
      Random random,
      ClusterScenario scenario,
      ClusterMutation mutation,
      List<Invariant> invariants) {
    this.random = random;
    this.scenario = scenario;
    this.mutation = mutation;
    this.network = new SimulatedNetwork(scheduler, random);
    this.ids = IdSource.from(random);
    this.brokers = IntStream.rangeClosed(1, scenario.brokers()).mapToObj(BrokerId::new).toList();
    for (BrokerId id : brokers) {
      int offsetMs = random.nextInt(2 * scenario.clockOffsetMsMax()) - scenario.clockOffsetMsMax();
      double rate = 1 + CLOCK_DRIFT * (random.nextDouble() - 0.5);
      machines.put(id, new Machine(id, scheduler, new MachineClock(scheduler, offsetMs, rate)));
    }
    this.tier = new SimulatedTier(random, scheduler);
    this.observer = new ClusterObserver(invariants, scenario, scheduler, machines, tier, mutation);
    this.membership = new SimulatedMembership(this, random);
  }

  Scheduler scheduler() {
    return scheduler;
  }

  Trace trace() {
    return trace;
  }

  SimulatedNetwork network() {
    return network;
  }

  SimulatedTier tier() {
    return tier;
  }

  Baton baton() {
    return baton;
  }

  ClusterObserver observer() {
    return observer;
  }

  ClusterScenario scenario() {
    return scenario;
  }

  ClusterMutation mutation() {
    return mutation;
  }

  Random random() {
    return random;
  }

  /** All brokers; each is a voter too. */
  List<BrokerId> brokers() {
    return brokers;
  }

  Machine machine(BrokerId id) {
    Machine machine = machines.get(id);
    if (machine == null) {
      throw new IllegalArgumentException("there is no machine " + id);
    }
    return machine;
  }

  /** The machine whose process is the caller; null if there is none. */
  @Nullable Machine runningMachine() {
    return machines.values().stream().filter(Machine::isExecuting).findFirst().orElse(null);
  }

  SimulatedMembership membership() {
    return membership;
  }

  List<Voter> voters() {
    return brokers.stream().map(id -> new Voter(id, "localhost", 0)).toList();
  }

  /** The brokers whose processes run a controller. */
  List<BrokerId> controllers() {
    return processes.keySet().stream()
        .filter(id -> process(id).control().singleton().isRunning())
        .toList();
  }

  /** The brokers that one cannot connect to. A connection needs both directions. */
  Set<BrokerId> unreachableFrom(BrokerId self) {
    return brokers.stream()
        .filter(other -> !other.equals(self))
        .filter(other ->
            !network.isListening(other.value())
                || network.isCut(self.value(), other.value())
                || network.isCut(other.value(), self.value()))
        .collect(Collectors.toSet());
  }

  IdSource ids() {
    return ids;
  }

  // Processes.

  /** Starts a process on a machine that has none. */
  void start(BrokerId id) {
    start(id, null);
  }

  /**
   * @param first the broker's first image; null for the controller's
   */
  void start(BrokerId id, @Nullable ClusterImage first) {
    Machine machine = machine(id);
    if (!machine.isAlive()) {
      trace.fault("broker %s starts".formatted(id));
      int life = machine.started();
      membership.started(machine);
      machine.execute(
          life,
          () -> {
            BrokerProcess process = new BrokerProcess(this, machine, first);
            processes.put(id, process);
            machine.afterAction(process::afterAction);
          });
    }
  }

  /** Stops a process in order, if there is one. */
  void stop(BrokerId id, Runnable stopped) {
    int life = machine(id).life();
    trace.fault("broker %s is asked to stop".formatted(id));
    inProcess(
        id,
        process ->
            process.stop(() ->
                scheduler.afterMs(
                    0,
                    () -> {
                      if (machine(id).isAlive() && machine(id).life() == life) {
                        boolean hasUsedLogDirectories = process.hasBroker();
                        end(id, "has stopped");
                        if (hasUsedLogDirectories) {
                          observer.stopped(id);
                        }
                        stopped.run();
                      }
                    })));
  }

  BrokerProcess process(BrokerId id) {
    return Objects.requireNonNull(processes.get(id));
  }

  /** Whether a broker has started and is not about to end. */
  boolean isRunning(BrokerId id) {
    BrokerProcess process = processes.get(id);
    return process != null && process.hasBroker() && !process.isStopping();
  }

  /** Kill -9. */
  void kill(BrokerId id) {
    end(id, "is killed");
  }

  private void end(BrokerId id, String how) {
    if (machine(id).isAlive()) {
      trace.fault("broker %s %s".formatted(id, how));
      processes.remove(id);
      machine(id).killed();
      membership.ended(machine(id));
      network.processDied(id.value());
      brokers.forEach(other -> tellOfEnd(id, other));
    }
  }

  /** The dead process's kernel closes its connections, and refuses new ones until it is started. */
  private void tellOfEnd(BrokerId dead, BrokerId other) {
    if (!dead.equals(other)) {
      network.send(
          dead.value(),
          other.value(),
          () -> {
            if (!machine(dead).isAlive()) {
              inProcess(other, process -> process.control().brokerEnded(dead));
            }
          });
    }
  }

  void losePower(BrokerId id) {
    trace.fault("broker %s loses power".formatted(id));
    processes.remove(id);

    machine(id).lostPower(random);
    membership.ended(machine(id));
    network.powerLost(id.value());
  }

  /** How everything stands, for people. */
  String describe() {
    StringBuilder text = new StringBuilder("at " + scheduler.nowMs() + " ms, brokers");
    for (BrokerId id : brokers) {
      Machine machine = machine(id);
      text.append(' ')
          .append(id)
          .append(machine.isPaused() ? " still" : machine.isAlive() ? " up" : " down");
    }
    processes.forEach((id, process) ->
        text.append(", ").append(id).append(": ").append(process.control().describe()));
    BrokersImage.of(observer.image())
        .byId()
        .values()
        .forEach(broker ->
            text.append(", broker ")
                .append(broker.id())
                .append(broker.fenced() ? " fenced" : " active"));
    TopicsImage.of(observer.image())
        .all()
        .forEach(topic -> text.append(", ").append(topic.partitions()));
    return text.toString();
  }

  // Conversations.

  /**
   * Sends a request to a broker; the response goes to the process that sent it, if it still runs.
   */
  <T> void ask(
      Machine asking,
      BrokerId asked,
      BiConsumer<BrokerProcess, Consumer<T>> request,
      Consumer<T> answered) {
    int life = asking.life();
    int self = asking.id().value();
    Consumer<T> back =
        answer ->
            network.send(
                asked.value(), self, () -> asking.execute(life, () -> answered.accept(answer)));
    network.send(self, asked.value(), () -> inProcess(asked, there -> request.accept(there, back)));
  }

  /** Does something in a broker's process, if it has opened its log directories. */
  void inBroker(BrokerId id, Consumer<BrokerProcess> action) {
    inProcess(
        id,
        process -> {
          if (process.hasBroker()) {
            action.accept(process);
          }
        });
  }

  /** Passes a client's request to a broker; see {@link ClusterMutation#arrived}. */
  void deliver(BrokerId id, int client, Consumer<BrokerService> request, Runnable hangUp) {
    inBroker(
        id,
        process ->
            mutation()
                .arrived(
                    process,
                    client,
                    () -> request.accept(new BrokerService(process, client)),
                    hangUp));
  }

  /** Does something in a broker's process, if there is one. */
  void inProcess(BrokerId id, Consumer<BrokerProcess> action) {
    Machine machine = machine(id);
    BrokerProcess process = processes.get(id);
    if (process != null) {
      machine.execute(machine.life(), () -> action.accept(process));
    }
  }
}
