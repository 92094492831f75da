package dev.ritsem.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;

/**
 * The warm-up of a new broker: rounds of writes and reads, until the CPU time per GB written has
 * stopped falling. The first round gives the {@code cold_} figures, and the mean of the last rounds
 * gives the {@code warm_} figures. {@code stable} is 0 if the time limit came first.
 */
final class WarmUpScenario {
  private static final int PARTITIONS = 6;
  private static final int WRITE_S = 6;
  private static final String CPU = "broker_cpu_s_per_gb";

  /** Rounds are averaged in groups. The size is even, because fast and slow rounds alternate. */
  private static final int GROUP = 4;

  private static final double TOLERANCE = 0.1;

  /** A busy JIT compiler has a steady cost, which would look like a stable broker. */
  private static final double COMPILER_SHARE_MAX = 0.1;

  private WarmUpScenario() {}

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    int limitS = parameters.number("limit_s", 900);
    int replicas = parameters.replicationFactor();
    Properties producer = parameters.producer();
    parameters.refuseUnused();
    List<Measurement> rounds = new ArrayList<>();
    long start = System.nanoTime();
    double elapsedS;
    do {
      rounds.add(round(producer, replicas));
      elapsedS = (System.nanoTime() - start) / 1e9;
    } while (!isStable(rounds) && elapsedS < limitS);
    rounds.get(0).figures().forEach((name, value) -> measurement.put("cold_" + name, value));
    for (String name : rounds.get(0).figures().keySet()) {
      measurement.put("warm_" + name, meanOfLastGroup(rounds, name));
    }
    measurement.put(
        "other_cores",
        Math.max(measurement.get("cold_other_cores"), measurement.get("warm_other_cores")));
    measurement.put("warm_up_s", elapsedS);
    measurement.put("stable", isStable(rounds) ? 1 : 0);
  }

  private static Measurement round(Properties producer, int replicas) throws Exception {
    Measurement round = new Measurement();
    String topic = Topics.fresh("warm");
    Topics.create(topic, PARTITIONS, replicas);
    try {
      ProduceScenario.drive(producer, topic, 1024, 1, WRITE_S, round);
      ConsumeScenario.full(topic, PARTITIONS, 0, 1, new Measurement());
    } finally {
      Topics.delete(topic);
    }
    System.err.printf(
        Locale.ROOT,
        "    %.0f MB/s, %.2f CPU s/GB, JIT compiler %.0f %%%n",
        round.get("mb_per_s"),
        round.get(CPU),
        100 * round.get(MeasuredProcess.COMPILER_SHARE));
    return round;
  }

  private static boolean isStable(List<Measurement> rounds) {
    if (rounds.size() < 2 * GROUP) {
      return false;
    }
    List<Measurement> earlier = rounds.subList(0, rounds.size() - GROUP);
    double before = meanOfLastGroup(earlier, CPU);
    return Math.abs(meanOfLastGroup(rounds, CPU) - before) <= TOLERANCE * before
        && meanOfLastGroup(earlier, MeasuredProcess.COMPILER_SHARE) <= COMPILER_SHARE_MAX
        && meanOfLastGroup(rounds, MeasuredProcess.COMPILER_SHARE) <= COMPILER_SHARE_MAX;
  }

  private static double meanOfLastGroup(List<Measurement> rounds, String figure) {
    return rounds.stream()
        .skip(Math.max(0, rounds.size() - GROUP))
        .mapToDouble(round -> round.get(figure))
        .average()
        .orElseThrow();
  }
}
