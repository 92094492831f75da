package dev.ritsem.bench;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Requests of REST Proxy v2 with whole batches, over a few connections with one request at a time
 * each. The same batches in Kafka's protocol: {@code rawproduce conns=4 depth=1 records=100}.
 */
final class HttpProduceScenario {
  private HttpProduceScenario() {}

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    int connections = parameters.number("conns", 4);
    int records = parameters.number("records", 100);
    int size = parameters.number("size", 1024);
    int partitions = parameters.number("partitions", 6);
    int replicas = parameters.replicationFactor();
    int warmup = parameters.number("warmup", 5);
    int duration = parameters.number("duration", 8);
    String format = parameters.text("format", "json");
    parameters.refuseUnused();
    String topic = Topics.fresh("http");
    Topics.create(topic, partitions, replicas);
    byte[] request =
        HttpExchange.request(
            "POST",
            "/kafka/topics/" + topic,
            "application/vnd.kafka." + format + ".v2+json",
            body(format, records, size));
    ExecutorService threads = Executors.newFixedThreadPool(connections);
    try {
      long begin = System.nanoTime() + warmup * 1_000_000_000L;
      long end = begin + duration * 1_000_000_000L;
      List<Future<LatencyHistogram>> clients = new ArrayList<>();
      for (int i = 0; i < connections; i++) {
        clients.add(threads.submit(() -> write(request, begin, end)));
      }
      Thread.sleep(warmup * 1000L);
      MeasuredProcess.Window window = new MeasuredProcess.Window();
      LatencyHistogram latencies = new LatencyHistogram();
      for (Future<LatencyHistogram> client : clients) {
        latencies.merge(client.get());
      }
      double wall = window.close(measurement);
      double gigabytes = (double) latencies.count() * records * size / 1e9;
      measurement.put("requests_per_s", latencies.count() / wall);
      measurement.put("mb_per_s", gigabytes * 1000 / wall);
      measurement.put("broker_cpu_s_per_gb", measurement.get("broker_cpu_s") / gigabytes);
      latencies.into(measurement, "ack_");
    } finally {
      threads.shutdownNow();
      Topics.delete(topic);
    }
  }

  private static LatencyHistogram write(byte[] request, long begin, long end) throws Exception {
    LatencyHistogram latencies = new LatencyHistogram();
    try (HttpExchange connection = new HttpExchange(0)) {
      for (long sent = System.nanoTime(); sent < end; sent = System.nanoTime()) {
        String response = connection.send(request);
        if (response.contains("\"offset\":null")) {
          throw new IllegalStateException("not all records are stored: " + response);
        }
        if (sent >= begin) {
          latencies.add((System.nanoTime() - sent) / 1000);
        }
      }
    }
    return latencies;
  }

  private static String body(String format, int records, int size) {
    Random random = new Random(7);
    List<String> all = new ArrayList<>();
    for (int i = 0; i < records; i++) {
      String value = value(random, size);
      all.add(
          "{\"value\":%s}"
              .formatted(
                  format.equals("binary")
                      ? '"' + Base64.getEncoder().encodeToString(value.getBytes(ISO_8859_1)) + '"'
                      : value));
    }
    return "{\"records\":[" + String.join(",", all) + "]}";
  }

  /** An object of so many bytes, with members of a few words and numbers, as events have. */
  private static String value(Random random, int size) {
    StringBuilder json = new StringBuilder("{");
    for (int i = 0; json.length() < size - 50; i++) {
      json.append("\"member%d\":".formatted(i));
      json.append(
          i % 3 == 0
              ? Integer.toString(random.nextInt(1_000_000))
              : '"' + Long.toString(random.nextLong() >>> 20, 36) + '"');
      json.append(',');
    }
    json.append("\"rest\":\"");
    return json + "x".repeat(Math.max(0, size - json.length() - 2)) + "\"}";
  }
}
