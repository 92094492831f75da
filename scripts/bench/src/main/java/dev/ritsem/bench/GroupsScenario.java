package dev.ritsem.bench;

/**
 * How long a consumer group needs until it is stable: from the first join of a new group of many
 * members, and again after one joins, one leaves, and the process of one is killed. Stable is when
 * every partition is owned once, evenly spread; the moment counts at which that became so for good.
 */
final class GroupsScenario {
  private static final int LIMIT_S = 180;

  private final BenchGroup group;
  private final double holdS;
  private final Measurement measurement;

  private GroupsScenario(BenchGroup group, double holdS, Measurement measurement) {
    this.group = group;
    this.holdS = holdS;
    this.measurement = measurement;
  }

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    String protocol = parameters.text("protocol", "classic");
    int members = parameters.number("members", 10);
    int partitions = parameters.number("partitions", 100);
    int hold = parameters.number("hold_s", 8);
    boolean isKilled = parameters.number("kill", 1) == 1;
    int replicas = parameters.replicationFactor();
    parameters.refuseUnused();
    String topic = Topics.fresh("groups");
    Topics.create(topic, partitions, replicas);
    // The first group of a broker makes it create and load the topic of all groups.
    try (BenchGroup warm = new BenchGroup(topic + "-warm", topic, partitions, protocol)) {
      warm.begin(1);
      warm.awaitStable(0, LIMIT_S, System.nanoTime());
    }
    try (BenchGroup group = new BenchGroup(topic, topic, partitions, protocol)) {
      GroupsScenario scenario = new GroupsScenario(group, hold, measurement);
      MeasuredProcess.Window window = new MeasuredProcess.Window();
      group.prepareMortal();
      scenario.measure(
          "form",
          () -> {
            group.begin(members - 1);
            group.beginMortal();
          });
      scenario.measure("join", () -> group.begin(1));
      scenario.measure("leave", group::leave);
      if (isKilled) {
        scenario.measure("kill", group::kill);
      }
      window.close(measurement);
    }
    Topics.delete(topic);
  }

  private void measure(String event, Runnable change) throws InterruptedException {
    long start = System.nanoTime();
    change.run();
    measurement.put(event + "_stable_s", group.awaitStable(holdS, LIMIT_S, start));
    measurement.put(event + "_moves", group.takeMoves());
  }
}
