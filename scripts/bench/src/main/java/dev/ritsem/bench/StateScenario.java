package dev.ritsem.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The cost and the failover of a windowed aggregation. Each instance runs the command in
 * APPLICATION, which has one word per line, and keeps its state below APPLICATION_DATA.
 */
final class StateScenario implements AutoCloseable {
  private static final int LIMIT_S = 120;
  private static final int TICKS_PER_S = 20;
  private static final Duration TICK = Duration.ofSeconds(1).dividedBy(TICKS_PER_S);

  private final String application = Topics.fresh("revenue");
  private final List<Process> instances = new ArrayList<>();
  private final String store;
  private final int commitMs;
  private final String repartition;
  private final RevenueLoad load;

  private StateScenario(Parameters parameters) throws Exception {
    store = parameters.text("store", "heap");
    commitMs = parameters.number("commit_ms", 100);
    repartition = parameters.text("repartition", "false");
    int partitions = parameters.number("partitions", 4);
    int keys = parameters.number("keys", 10_000);
    parameters.refuseUnused();
    if (!List.of("heap", "rocksdb").contains(store)) {
      throw new IllegalArgumentException("the store is heap or rocksdb, not " + store);
    }
    load = new RevenueLoad(application, partitions, keys);
  }

  /**
   * One instance works through backlogs: short ones until its code is compiled, then the measured
   * one.
   */
  static void aggregate(Parameters parameters, Measurement measurement) throws Exception {
    int windowRecords = parameters.number("window_records", 200_000);
    int windows = parameters.number("windows", 10);
    int warmup = parameters.number("warmup", 35);
    try (StateScenario scenario = new StateScenario(parameters)) {
      Process instance = scenario.start();
      long start = System.nanoTime();
      do {
        scenario.backlog(instance, Math.max(1, windows / 5), windowRecords, new Measurement());
      } while ((System.nanoTime() - start) / 1e9 < warmup);
      scenario.backlog(instance, windows, windowRecords, measurement);
    }
  }

  private void backlog(Process instance, int windows, int windowRecords, Measurement measurement)
      throws Exception {
    for (int i = 0; i < windows; i++) {
      load.writeWindow(windowRecords);
    }
    var measured = new MeasuredProcess.ApplicationWindow(instance.toHandle());
    load.commit();
    awaitResults();
    double records = (double) windows * windowRecords;
    measurement.put("records_per_s", records / measured.close(measurement));
    measurement.put("records_per_cpu_s", records / measurement.get("application_cpu_s"));
    measurement.put("records_per_total_cpu_s", records / measurement.get("total_cpu_s"));
  }

  /** The time from the commit of the record that closes a window to its last result. */
  static void delay(Parameters parameters, Measurement measurement) throws Exception {
    int rate = parameters.number("rate", 1000);
    int before = parameters.number("before_s", 15);
    try (StateScenario scenario = new StateScenario(parameters)) {
      scenario.start();
      scenario.steady(rate, 1);
      scenario.awaitResults();
      scenario.steady(rate, before);
      scenario.load.takeLongestDelaySeconds();
      scenario.steady(rate, before);
      scenario.awaitResults();
      measurement.put("longest_delay_s", scenario.load.takeLongestDelaySeconds());
    }
  }

  /** Two instances are each other's standby, and one is killed under a steady load. */
  static void standby(Parameters parameters, Measurement measurement) throws Exception {
    int rate = parameters.number("rate", 1000);
    int before = parameters.number("before_s", 8);
    try (StateScenario scenario = new StateScenario(parameters)) {
      scenario.startPair();
      scenario.steady(rate, before);
      scenario.load.takeLongestGapSeconds();
      scenario.steady(rate, 1);
      measurement.put("gap_before_kill_s", scenario.load.takeLongestGapSeconds());
      scenario.instances.remove(0).destroyForcibly();
      scenario.steady(rate, 3);
      scenario.awaitResults();
      measurement.put("gap_after_kill_s", scenario.load.takeLongestGapSeconds());
    }
  }

  private void startPair() throws Exception {
    try (Admin admin = Topics.admin()) {
      // Ritsem's instances heartbeat this often by default. Kafka Streams follows its group.
      List<AlterConfigOp> changes =
          List.of(
              set("streams.num.standby.replicas", "1"),
              set("streams.heartbeat.interval.ms", "500"));
      ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, application);
      admin.incrementalAlterConfigs(Map.of(group, changes)).all().get(LIMIT_S, TimeUnit.SECONDS);
      start();
      start();
      load.writeWindow(1);
      load.commit();
      awaitResults();
      await("active and standby tasks on both instances", () -> isPaired(admin));
      load.writeWindow(1);
      load.commit();
      awaitResults();
    }
  }

  private static AlterConfigOp set(String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
  }

  private boolean isPaired(Admin admin) throws Exception {
    Collection<StreamsGroupMemberDescription> members =
        admin
            .describeStreamsGroups(List.of(application))
            .all()
            .get(LIMIT_S, TimeUnit.SECONDS)
            .get(application)
            .members();
    return members.size() == 2
        && members.stream()
            .allMatch(member ->
                member.assignment().equals(member.targetAssignment())
                    && !member.assignment().activeTasks().isEmpty()
                    && !member.assignment().standbyTasks().isEmpty());
  }

  /** Every tick closes a window in every partition. */
  private void steady(int rate, int seconds) {
    long due = System.nanoTime();
    for (int tick = 0; tick < seconds * TICKS_PER_S; tick++) {
      load.writeWindow(rate / TICKS_PER_S);
      load.commit();
      due += TICK.toNanos();
      do {
        load.poll(Duration.ofNanos(Math.max(0, due - System.nanoTime())).plusMillis(1));
      } while (due - System.nanoTime() > 0);
    }
  }

  private void awaitResults() throws Exception {
    await("the results of all closed windows", () -> load.outstanding() == 0);
  }

  private void await(String what, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      if (!instances.stream().allMatch(Process::isAlive)) {
        throw new IllegalStateException("an instance has exited");
      }
      if ((System.nanoTime() - start) / 1e9 > LIMIT_S) {
        throw new IllegalStateException("timed out after " + LIMIT_S + " s waiting for " + what);
      }
      load.poll(TICK);
    }
  }

  private Process start() throws IOException {
    List<String> command = new ArrayList<>(System.getenv("APPLICATION").lines().toList());
    Path data = Path.of(System.getenv("APPLICATION_DATA"), application + "-" + instances.size());
    command.addAll(
        List.of(application, store, data.toString(), Integer.toString(commitMs), repartition));
    Process instance =
        new ProcessBuilder(command).inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE).start();
    instances.add(instance);
    return instance;
  }

  /** An instance exits when its standard input ends, which lets a profiler write its recording. */
  @Override
  public void close() throws IOException, InterruptedException {
    for (Process instance : instances) {
      instance.getOutputStream().close();
      if (!instance.waitFor(LIMIT_S, TimeUnit.SECONDS)) {
        instance.destroyForcibly();
      }
    }
    load.close();
  }
}
