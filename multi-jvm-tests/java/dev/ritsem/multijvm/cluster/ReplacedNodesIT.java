package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.NumberedLoad;
import dev.ritsem.multijvm.PortRow;
import dev.ritsem.multijvm.Reachable;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of three nodes grows to five, and shrinks to three while a producer writes at a steady
 * rate, until none of the first nodes is left. They were the voters, too.
 */
@Tag("nightly")
@Timeout(600)
class ReplacedNodesIT {
  private static final String TOPIC = "rides";
  private static final int PARTITIONS = 6;
  private static final int PER_SECOND = 500;
  private static final int FIRST_NODES = 3;

  /** For six nodes, their connections to each other, and a few in between. */
  private static final int PORTS = 24;

  /** The client's request timeout: no request stays without a response. */
  private static final Duration GAP_MAX = Duration.ofSeconds(2);

  private static final Duration CLIENT_START_LIMIT = Duration.ofSeconds(30);

  /** With the time of their start. */
  private final List<String> commands = new ArrayList<>();

  @Test
  void noAcknowledgedRecordIsLostWhenAllNodesAreReplaced(@TempDir Path directory) {
    int port = PortRow.first(PORTS);
    // Nodes that join choose the first free ports from 9092 on, so they get theirs here.
    Reachable nodes =
        () ->
            IntStream.rangeClosed(0, 5)
                .mapToObj(i -> "localhost:" + (port + i))
                .collect(Collectors.joining(","));
    run(
        directory,
        "cluster up --nodes %d --port %d --cluster-port %d"
            .formatted(FIRST_NODES, port, port + 10));
    try {
      Clients.createTopic(
          nodes,
          new NewTopic(TOPIC, PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2")));
      try (NumberedLoad load =
          NumberedLoad.steady("replaced", nodes, TOPIC, PARTITIONS, PER_SECOND)) {
        Deadline.in(CLIENT_START_LIMIT)
            .await(
                "each partition has acknowledged records",
                () -> Arrays.stream(load.acknowledgedByPartition()).allMatch(count -> count > 0));
        load.gaps().restart();
        join(directory, port, 4);
        join(directory, port, 5);
        leave(directory, 1);
        leave(directory, 2);
        join(directory, port, 6);
        leave(directory, 3);
        load.drain(() -> "");
        // The check below takes seconds without acknowledgements.
        Duration gap = load.gaps().longest(IntStream.range(0, PARTITIONS).boxed().toList());

        assertThat(load.failure()).as("what the producer gave up on").isNull();
        load.check(
            IntStream.range(0, PARTITIONS)
                .mapToObj(p -> Clients.readAll(nodes, new TopicPartition(TOPIC, p)))
                .toList());
        assertThat(gap)
            .as(
                "the longest time without an acknowledgement; acknowledged again at\n%s\nafter the commands\n%s\n",
                load.gaps().moments(), String.join("\n", commands))
            .isLessThan(GAP_MAX);
      }
      assertThat(run(directory, "voters").lines().filter(line -> line.contains(" voter")))
          .extracting(line -> line.substring(0, 1))
          .isEqualTo(List.of("4", "5", "6"));
    } finally {
      run(directory, "stop");
    }
  }

  private void join(Path directory, int port, int id) {
    run(
        directory,
        "join localhost:%d --set listeners=PLAINTEXT://localhost:%d --set ritsem.cluster.address=localhost:%d"
            .formatted(port + (id == 6 ? 3 : 0), port + id - 1, port + 10 + id));
  }

  private void leave(Path directory, int id) {
    run(directory, "leave " + id);
  }

  private String run(Path directory, String command) {
    commands.add(
        LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " " + command);
    return ExternalProgram.command(
            "",
            "bash",
            "-ec",
            "cd '%s'; '%s/scripts/ritsem' %s".formatted(directory, Checkout.root(), command))
        .mustSucceed()
        .out();
  }
}
