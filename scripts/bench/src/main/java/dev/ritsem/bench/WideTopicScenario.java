package dev.ritsem.bench;

/**
 * One topic of many partitions: from the request that creates it until every partition has
 * acknowledged a record, what it costs while nothing happens, and a restart of all nodes with it.
 */
final class WideTopicScenario {
  private static final double WRITABLE_LIMIT_S = 120;

  private WideTopicScenario() {}

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    int partitions = parameters.number("partitions", 1000);
    int replicas = parameters.replicationFactor();
    int settle = parameters.number("settle_s", 5);
    int idle = parameters.number("idle_s", 10);
    parameters.refuseUnused();
    String topic = Topics.fresh("wide");
    MeasuredProcess.memory(measurement, "before_");
    double cpu = MeasuredProcess.cpuSeconds();
    long start = Topics.begin(topic, partitions, replicas);
    measurement.put("create_answer_s", (System.nanoTime() - start) / 1e9);
    Writability writable = Writability.await(topic, partitions, start, WRITABLE_LIMIT_S);
    measurement.put("create_first_produce_s", writable.firstS());
    measurement.put("create_all_writable_s", writable.allS());
    measurement.put("create_cpu_s", MeasuredProcess.cpuSeconds() - cpu);
    Topics.awaitLeaders(topic, partitions, replicas);
    Thread.sleep(settle * 1000L);
    MeasuredProcess.memory(measurement, "created_");
    double before = MeasuredProcess.cpuSeconds();
    Thread.sleep(idle * 1000L);
    measurement.put("idle_cpu_cores", (MeasuredProcess.cpuSeconds() - before) / idle);
    StartupScenario.restart("restart_", "stop", topic, partitions, measurement);
    Topics.awaitLeaders(topic, partitions, replicas);
    MeasuredProcess.memory(measurement, "restarted_");
    Topics.delete(topic);
  }
}
