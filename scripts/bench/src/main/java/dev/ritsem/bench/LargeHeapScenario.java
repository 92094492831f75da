package dev.ritsem.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Pauses and lost leaderships of a broker with gigabytes of live state. Many idempotent producers
 * write one record to each partition, which fills the heap with producer state. Then they keep
 * writing, which replaces that state. Both phases run at full speed, and both are measured.
 */
final class LargeHeapScenario {
  private static final int WRITERS = 4;
  private static final int WRITE_LIMIT_MS = 60_000;
  private static final int RETRY_MS = 50;

  /** Above the IDs that the broker assigns to the producers of other scenarios. */
  private static final long FIRST_PRODUCER_ID = 1_000_000;

  private final String topic = Topics.fresh("heap");
  private final int partitions;
  private final int producers;
  private final int durationS;

  private LargeHeapScenario(Parameters parameters) {
    partitions = parameters.number("partitions", 96);
    producers = parameters.number("producers", 90_000);
    durationS = parameters.number("duration", 60);
  }

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    LargeHeapScenario scenario = new LargeHeapScenario(parameters);
    int replicas = parameters.replicationFactor();
    parameters.refuseUnused();
    scenario.measure(replicas, measurement);
  }

  private void measure(int replicas, Measurement measurement) throws Exception {
    Topics.create(topic, partitions, replicas);
    Map<Integer, WireClient.Partition> before = metadata().partitions();
    PauseLog pauses = PauseLog.start();
    double cpu = MeasuredProcess.cpuSeconds();
    long start = System.nanoTime();
    LatencyHistogram acks = write();
    double records = (double) acks.count() * partitions;
    measurement.put("records_per_s", records / ((System.nanoTime() - start) / 1e9));
    measurement.put(
        "broker_cpu_us_per_record", (MeasuredProcess.cpuSeconds() - cpu) * 1e6 / records);
    pauses.stop().into(measurement, "pause_");
    acks.into(measurement, "ack_");
    measurement.put(
        "lost_leaderships",
        metadata().partitions().entrySet().stream()
            .filter(now -> now.getValue().leaderEpoch() != before.get(now.getKey()).leaderEpoch())
            .count());
    // Last, because it stops the node for a full collection.
    MeasuredProcess.resources(measurement, "live_");
    Topics.delete(topic);
  }

  private WireClient.Metadata metadata() throws IOException {
    WireClient.Metadata metadata = WireClient.anyMetadata(topic);
    if (metadata == null) {
      throw new IOException("no node answers a metadata request");
    }
    return metadata;
  }

  /** Returns how long it took each time until all partitions had acknowledged a record. */
  private LatencyHistogram write() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    try {
      LatencyHistogram all = new LatencyHistogram();
      List<Writer> writers = IntStream.range(0, WRITERS).mapToObj(Writer::new).toList();
      for (Future<LatencyHistogram> acks : threads.invokeAll(writers)) {
        all.merge(acks.get());
      }
      return all;
    } finally {
      threads.shutdownNow();
    }
  }

  /** Writes for its share of the producers, one after another. */
  private final class Writer implements Callable<LatencyHistogram> {
    private final int index;
    private final LatencyHistogram acks = new LatencyHistogram();

    /** Empty until the leaders are known, and after a failure. */
    private final Map<WireClient, List<Integer>> leaders = new HashMap<>();

    Writer(int index) {
      this.index = index;
    }

    @Override
    public LatencyHistogram call() throws Exception {
      try {
        for (int producer = index; producer < producers; producer += WRITERS) {
          write(producer, 0);
        }
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(durationS);
        for (int sequence = 1; ; sequence++) {
          for (int producer = index; producer < producers; producer += WRITERS) {
            if (System.nanoTime() - end >= 0) {
              return acks;
            }
            write(producer, sequence);
          }
        }
      } finally {
        disconnect();
      }
    }

    /** A retry goes to all partitions again, which recognize a duplicate. */
    private void write(int producer, int sequence) throws IOException, InterruptedException {
      byte[] batch = WireBytes.batch(new byte[0], 1, FIRST_PRODUCER_ID + producer, sequence);
      long start = System.nanoTime();
      while (true) {
        try {
          send(batch);
          acks.add((System.nanoTime() - start) / 1_000);
          return;
        } catch (IOException failure) {
          if ((System.nanoTime() - start) / 1e6 > WRITE_LIMIT_MS) {
            throw failure;
          }
          disconnect();
          Thread.sleep(RETRY_MS);
        }
      }
    }

    private void send(byte[] batch) throws IOException {
      if (leaders.isEmpty()) {
        connect();
      }
      for (Map.Entry<WireClient, List<Integer>> leader : leaders.entrySet()) {
        Map<Integer, byte[]> batches =
            leader.getValue().stream().collect(Collectors.toMap(led -> led, led -> batch));
        Set<Short> errors = Set.copyOf(leader.getKey().produce(-1, topic, batches).values());
        if (!errors.equals(Set.of((short) 0))) {
          throw new IOException("the broker answered with the error codes " + errors);
        }
      }
    }

    private void connect() throws IOException {
      WireClient.Metadata metadata = metadata();
      if (!metadata.isComplete(partitions, 1)) {
        throw new IOException("a partition has no leader");
      }
      Map<Integer, List<Integer>> led = new HashMap<>();
      metadata
          .partitions()
          .forEach((partition, state) ->
              led.computeIfAbsent(state.leader(), leader -> new ArrayList<>()).add(partition));
      for (int leader : led.keySet()) {
        leaders.put(
            new WireClient(metadata.brokers().get(leader), WRITE_LIMIT_MS), led.get(leader));
      }
    }

    private void disconnect() {
      leaders.keySet().forEach(WireClient::close);
      leaders.clear();
    }
  }
}
