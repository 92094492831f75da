package dev.ritsem.node.internal.cluster;

import dev.ritsem.simulation.Scheduler;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One run of {@link FormationSimulationTest}: the network, the faults and the promises. The cluster
 * has grown out of node 1, whose settings still name it as the only voter.
 */
final class FormationWorld {
  static final String CLUSTER_ID = "grown";

  /** The documented time in which a voter that can reach the first node does so. */
  private static final long CONTACT_MS = 5_000;

  private static final long FAULTS_MS = 90_000;
  private static final long HEALED_MS = 90_000;
  private static final int FAULT_GAP_MS_MAX = 15_000;
  private static final int FAULT_MS_MAX = 15_000;
  private static final int STEP_MS = 100;
  private static final int DELAY_MS_MAX = 50;
  private static final int BAD_DELAY_MS_MAX = 2_000;

  /** What has become of a first node that started on an empty disk. */
  enum Outcome {
    REJOINED,
    FOUNDED_WHILE_UNREACHABLE,
    SECOND_CLUSTER_STOPPED,
    REFUSED
  }

  /** A link that loses this share of its messages, and delays the others. */
  private record BadLink(double loss, long untilMs) {}

  private final Scheduler scheduler = new Scheduler();
  private final Random random;
  private final List<FormingNode> nodes;
  private final Map<Set<FormingNode>, BadLink> badLinks = new HashMap<>();
  private final Set<Outcome> reached = EnumSet.noneOf(Outcome.class);
  private final List<String> trace = new ArrayList<>();

  FormationWorld(Random random) {
    this.random = random;
    int voters = random.nextBoolean() ? 3 : 5;
    this.nodes =
        IntStream.rangeClosed(1, voters).mapToObj(id -> new FormingNode(this, id, voters)).toList();
  }

  Set<Outcome> run() {
    nodes.forEach(node -> node.startWithin(STEP_MS));
    scheduler.afterMs(random.nextInt(FAULT_GAP_MS_MAX), this::disturb);
    while (nowMs() < FAULTS_MS + FAULT_MS_MAX || !isHealed()) {
      if (nowMs() > FAULTS_MS + HEALED_MS) {
        throw failure("the cluster did not recover");
      }
      long stepMs = nowMs() + STEP_MS;
      while (scheduler.step(stepMs)) {}
      nodes.forEach(FormingNode::step);
    }
    return reached;
  }

  private boolean isHealed() {
    return nodes.stream().allMatch(node -> node.servesWith(nodes.size()));
  }

  private void disturb() {
    FormingNode first = nodes.get(0);
    FormingNode any = nodes.get(random.nextInt(nodes.size()));
    double loss = random.nextInt(3) > 0 ? 1 : random.nextDouble();
    BadLink link = new BadLink(loss, nowMs() + random.nextInt(FAULT_MS_MAX));
    switch (random.nextInt(8)) {
      case 0 -> restart(first, /* wipes= */ true);
      case 1, 2 -> {
        nodes.forEach(other -> spoil(first, other, link));
        restart(first, /* wipes= */ true);
      }
      case 3 -> nodes.forEach(node -> restart(node, node.equals(first) && random.nextBoolean()));
      case 4 -> nodes.forEach(other -> spoil(any, other, link));
      case 5 -> spoil(any, nodes.get(random.nextInt(nodes.size())), link);
      // A majority keeps its data.
      case 6 -> restart(nodes.getLast(), nodes.size() > 3);
      default -> restart(any, /* wipes= */ false);
    }
    long gapMs = random.nextInt(FAULT_GAP_MS_MAX);
    if (nowMs() + gapMs < FAULTS_MS) {
      scheduler.afterMs(gapMs, this::disturb);
    }
  }

  private void restart(FormingNode node, boolean wipes) {
    node.stop(/* leaves= */ random.nextBoolean());
    if (wipes) {
      node.wipe();
    }
    node.startWithin(random.nextInt(3) > 0 ? STEP_MS : FAULT_MS_MAX);
  }

  private void spoil(FormingNode one, FormingNode other, BadLink link) {
    if (!one.equals(other)) {
      note(one, "has to %s a %s".formatted(other, link));
      badLinks.put(Set.of(one, other), link);
    }
  }

  private BadLink lastTrouble(FormingNode one, FormingNode other) {
    return badLinks.getOrDefault(Set.of(one, other), new BadLink(0, 0));
  }

  /** Whether something gets through now. */
  boolean passes(FormingNode from, FormingNode to) {
    BadLink link = lastTrouble(from, to);
    return nowMs() >= link.untilMs() || random.nextDouble() >= link.loss();
  }

  void send(FormingNode from, FormingNode to, Runnable arrival) {
    if (passes(from, to)) {
      boolean isBad = nowMs() < lastTrouble(from, to).untilMs();
      scheduler.afterMs(random.nextInt(isBad ? BAD_DELAY_MS_MAX : DELAY_MS_MAX), arrival);
    }
  }

  /** Only a first node that the others cannot contact may found a cluster of its own. */
  void foundsAlone(FormingNode node) {
    if (isWithinReachSince(node, Math.max(node.startedMs(), nowMs() - CONTACT_MS))) {
      throw failure("%s founds a second cluster within reach of the first".formatted(node));
    }
    reach(node, Outcome.FOUNDED_WHILE_UNREACHABLE);
  }

  /** A second cluster stops as soon as the others reach it. */
  void acknowledges(FormingNode node, String clusterId) {
    long sinceMs = nowMs() - CONTACT_MS;
    if (!clusterId.equals(CLUSTER_ID)
        && node.equals(nodes.get(0))
        && node.startedMs() <= sinceMs
        && isWithinReachSince(node, sinceMs)) {
      throw failure("%s acknowledges writes of a second cluster".formatted(node));
    }
  }

  /** Whether a voter with the cluster's data has run all the time, with a good link to the node. */
  private boolean isWithinReachSince(FormingNode node, long sinceMs) {
    return nodes.stream()
        .anyMatch(other ->
            !other.equals(node)
                && other.hasRunWithDataSince(sinceMs)
                && lastTrouble(node, other).untilMs() <= sinceMs);
  }

  void reach(FormingNode node, Outcome outcome) {
    note(node, outcome.name());
    reached.add(outcome);
  }

  void note(FormingNode node, String what) {
    trace.add(String.format(Locale.ROOT, "%7d ms %s %s", nowMs(), node, what));
  }

  AssertionError failure(String what) {
    return new AssertionError(trace.stream().collect(Collectors.joining("\n", what + "\n", "")));
  }

  FormingNode at(NodeAddress address) {
    return nodes.stream().filter(node -> node.address().equals(address)).findAny().orElseThrow();
  }

  Scheduler scheduler() {
    return scheduler;
  }

  Random random() {
    return random;
  }

  long nowMs() {
    return scheduler.nowMs();
  }
}
