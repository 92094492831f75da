package dev.ritsem.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Runs one scenario once: {@code SCENARIO [key=value …]}. The broker is named by the environment:
 * BOOTSTRAP, BROKER_PID_FILE, CONTROL (its control script), LABEL and REP (for the result), OUT
 * (the file the JSON line is appended to; standard output if empty).
 */
public final class Bench {
  private static final String USAGE =
      "scenarios: produce consume e2e small rawproduce startup failover wide undelete link backup nodes topics heap groups commits transactions share tiers http schemas aggregate standby warm machine | ready | relay ROUND_TRIP_MS FROM:TO ... | charts RESULTS DIRECTORY THEIRS OURS | verdict TARGETS RESULTS [THEIRS OURS]";
  private static final int READY_LIMIT_S = 60;

  private Bench() {}

  public static void main(String[] arguments) throws Exception {
    if (arguments.length == 0) {
      System.err.println(USAGE);
      System.exit(2);
    }
    switch (arguments[0]) {
      case "verdict" ->
          System.exit(
              Verdicts.named(Arrays.copyOfRange(arguments, 3, arguments.length))
                      .print(Path.of(arguments[1]), Path.of(arguments[2]))
                  ? 0
                  : 3);
      case "charts" ->
          new Charts(
                  Results.read(Path.of(arguments[1])),
                  Path.of(arguments[2]),
                  arguments[3],
                  arguments[4])
              .draw();
      case "relay" ->
          new Relay(Integer.parseInt(arguments[1]))
              .forward(Arrays.copyOfRange(arguments, 2, arguments.length));
      case "ready" -> System.exit(isReady() ? 0 : 1);
      default -> System.exit(measure(arguments) ? 0 : 1);
    }
  }

  private static boolean measure(String[] arguments) throws Exception {
    Parameters parameters = new Parameters(arguments, 1);
    return report(arguments[0], parameters, figures -> run(arguments[0], parameters, figures));
  }

  /** Measures something. */
  @FunctionalInterface
  interface Scenario {
    void run(Measurement measurement) throws Exception;
  }

  /** Measures, and writes the result line; false if it failed. */
  static boolean report(String name, Parameters parameters, Scenario scenario) throws Exception {
    Measurement measurement = new Measurement();
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("time", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    line.put("label", Parameters.environment("LABEL", "unnamed"));
    line.put("rep", Integer.parseInt(Parameters.environment("REP", "0")));
    line.put("scenario", name);
    line.put("parameters", parameters.used());
    line.put("figures", measurement.figures());
    boolean isDone = true;
    try {
      scenario.run(measurement);
    } catch (Exception e) {
      e.printStackTrace();
      line.put("error", e.toString());
      isDone = false;
    }
    String json = new ObjectMapper().writeValueAsString(line) + "\n";
    String out = Parameters.environment("OUT", "");
    if (out.isEmpty()) {
      System.out.print(json);
    } else {
      Files.writeString(Path.of(out), json, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      System.err.println("    " + brief(measurement));
    }
    return isDone;
  }

  private static void run(String scenario, Parameters parameters, Measurement measurement)
      throws Exception {
    switch (scenario) {
      case "warm" -> WarmUpScenario.run(parameters, measurement);
      case "machine" -> MachineScenario.run(parameters, measurement);
      case "produce" -> ProduceScenario.run(parameters, measurement);
      case "consume" -> ConsumeScenario.run(parameters, measurement);
      case "e2e" -> EndToEndScenario.run(parameters, measurement);
      case "small" -> SmallRequestScenario.run(parameters, false, measurement);
      case "rawproduce" -> SmallRequestScenario.run(parameters, true, measurement);
      case "startup" -> StartupScenario.run(parameters, measurement);
      case "failover" -> FailoverScenario.run(parameters, measurement);
      case "wide" -> WideTopicScenario.run(parameters, measurement);
      case "undelete" -> UndeleteScenario.run(parameters, measurement);
      case "backup" -> BackupScenario.run(parameters, measurement);
      case "link" -> LinkScenario.run(parameters, measurement);
      case "nodes" -> ManyNodesScenario.run(parameters, measurement);
      case "topics" -> ManyTopicsScenario.run(parameters, measurement);
      case "heap" -> LargeHeapScenario.run(parameters, measurement);
      case "groups" -> GroupsScenario.run(parameters, measurement);
      case "commits" -> CommitsScenario.run(parameters, measurement);
      case "transactions" -> TransactionsScenario.run(parameters, measurement);
      case "share" -> ShareScenario.run(parameters, measurement);
      case "tiers" -> TiersScenario.run(parameters, measurement);
      case "http" -> HttpProduceScenario.run(parameters, measurement);
      case "schemas" -> SchemasScenario.run(parameters, measurement);
      case "aggregate" -> StateScenario.aggregate(parameters, measurement);
      case "delay" -> StateScenario.delay(parameters, measurement);
      case "standby" -> StateScenario.standby(parameters, measurement);
      default -> throw new IllegalArgumentException("unknown scenario " + scenario + "; " + USAGE);
    }
  }

  /** The figures that say most, for the progress line. */
  private static String brief(Measurement measurement) {
    StringBuilder text = new StringBuilder();
    for (String name :
        Arrays.asList(
            "warm_up_s",
            "stable",
            "write_mb_per_s",
            "write_cpu_s_per_gb",
            "read_mb_per_s",
            "read_cpu_s_per_gb",
            "round_trip_p99_ms",
            "mb_per_s",
            "records_per_s",
            "cpu_us_per_record",
            "records_per_cpu_s",
            "gap_before_kill_s",
            "gap_after_kill_s",
            "longest_delay_s",
            "events_per_s",
            "cpu_us_per_event",
            "recovery_p99_ms",
            MeasuredProcess.APPLICATION_COMPILER_SHARE,
            "requests_per_s",
            "e2e_p99_ms",
            "broker_cpu_s_per_gb",
            "local_mb_per_s",
            "local_broker_cpu_s_per_gb",
            "replica_in_sync_s",
            "replica_mb",
            "broker_cpu_us_per_request",
            "broker_cpu_us_per_record",
            "clean_first_produce_s",
            "killed_first_produce_s",
            "idle_rss_mb",
            "loaded_rss_mb",
            "ack_p50_ms",
            "ack_p99_ms",
            "gap_led_by_victim_s",
            "gap_elsewhere_s",
            "create_all_writable_s",
            "idle_cpu_cores",
            "restart_all_writable_s",
            "all_readable_s",
            "mirror_mb_per_s",
            "first_write_s",
            "all_writable_s",
            "create_s",
            "created_heap_mb",
            "created_idle_cpu_cores",
            "live_heap_mb",
            "pause_max_ms",
            "lost_leaderships",
            "form_stable_s",
            "join_stable_s",
            "leave_stable_s",
            "kill_stable_s",
            "broker_cpu_us_per_commit",
            "transactions_per_s",
            "commit_p99_ms",
            "register_and_read_p99_ms",
            "cached_read_p99_ms",
            "broker_cpu_us_per_transaction")) {
      Double value = measurement.figures().get(name);
      if (value != null) {
        text.append(String.format(Locale.ROOT, "%s %.2f  ", name, value));
      }
    }
    return text.toString().strip();
  }

  private static boolean isReady() throws InterruptedException {
    long start = System.nanoTime();
    while ((System.nanoTime() - start) / 1e9 < READY_LIMIT_S) {
      WireClient.Metadata metadata = WireClient.anyMetadata("bench-no-such-topic");
      if (metadata != null && !metadata.brokers().isEmpty()) {
        return true;
      }
      Thread.sleep(50);
    }
    System.err.println("the broker does not answer after " + READY_LIMIT_S + " s");
    return false;
  }
}
