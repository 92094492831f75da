package dev.ritsem.multijvm.transaction;

import static dev.ritsem.client.state.RevenueService.PARTITIONS;
import static dev.ritsem.multijvm.transaction.RevenueInstance.SERVICE;

import dev.ritsem.client.state.RevenueModel;
import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import dev.ritsem.multijvm.RunningProgram;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two processes of a stateful application, with RocksDB and standbys, get {@code kill -9} and
 * {@code SIGSTOP} during open transactions. Their results must equal a model.
 */
@Tag("nightly")
@Timeout(900)
class StatefulProcessesIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int ROUNDS = 2;

  @RegisterExtension final RealNodes nodes = new RealNodes();
  @TempDir Path directory;

  private final List<RunningProgram> instances = new ArrayList<>();
  private RealNode node;

  @BeforeEach
  void startNode() {
    node =
        nodes.start(
            directory,
            NodeOptions.defaults()
                // The orders have timestamps of 1970.
                .with("log.retention.ms", "-1")
                .with("group.streams.num.standby.replicas", "1")
                .with("group.streams.min.heartbeat.interval.ms", "500")
                .with("group.streams.heartbeat.interval.ms", "500")
                .with("group.streams.min.session.timeout.ms", "4000")
                .with("group.streams.session.timeout.ms", "4000"));
    SERVICE
        .topics()
        .forEach(topic -> Clients.createTopic(node, new NewTopic(topic, PARTITIONS, (short) 1)));
  }

  @Test
  void sumsSurviveKilledAndStoppedProcesses() {
    try (RevenueModel model = new RevenueModel(SERVICE, node.bootstrap(), 1);
        Admin admin = Clients.admin(node)) {
      start(0);
      start(1);
      awaitBalance(model);
      // After an orderly stop the store is on disk, so a later kill leaves an outdated copy.
      instances.get(0).finish();
      restart(0, model);
      for (int round = 0; round < ROUNDS; round++) {
        int killed = round % 2;
        int stopped = 1 - killed;
        pauseInTransaction(instances.get(killed), model, admin);
        restart(killed, model);

        pauseInTransaction(instances.get(stopped), model, admin);
        sendUntil(
            model, "the stopped process loses its tasks", () -> running(killed) == PARTITIONS);
        instances.get(stopped).resume();
        awaitBalance(model);
      }
      model.closeWindows();
      instances.forEach(RunningProgram::finish);
      model.verify();
    } finally {
      instances.forEach(RunningProgram::kill);
    }
  }

  /** Stops the process again and again, until one of its transactions stays open. */
  private void pauseInTransaction(RunningProgram victim, RevenueModel model, Admin admin) {
    ListTransactionsOptions open =
        new ListTransactionsOptions().filterStates(List.of(TransactionState.ONGOING));
    ListTransactionsOptions stalled =
        new ListTransactionsOptions().filterStates(open.filteredStates()).filterOnDuration(1_000);
    Predicate<ListTransactionsOptions> exists =
        filter -> !Clients.answer(admin.listTransactions(filter).all()).isEmpty();
    sendUntil(
        model,
        "a process is stopped in a transaction",
        () -> {
          victim.pause();
          Deadline.in(LIMIT)
              .await(
                  "the transactions end or stall",
                  () -> !exists.test(open) || exists.test(stalled),
                  this::output);
          if (exists.test(stalled)) {
            return true;
          }
          victim.resume();
          return false;
        });
  }

  private void restart(int number, RevenueModel model) {
    instances.remove(number).kill();
    start(number);
    awaitBalance(model);
  }

  private void start(int number) {
    instances.add(
        number,
        ExternalProgram.start(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            // A killed process leaves its copy of RocksDB's native library behind.
            "-Djava.io.tmpdir=" + directory,
            "-cp",
            System.getProperty("java.class.path"),
            RevenueInstance.class.getName(),
            node.bootstrap(),
            directory.resolve("state-" + number).toString()));
  }

  private void awaitBalance(RevenueModel model) {
    sendUntil(
        model,
        "both processes share the tasks",
        () -> {
          int first = running(0);
          int second = running(1);
          return first > 0 && second > 0 && first + second == PARTITIONS;
        });
  }

  private int running(int number) {
    return Integer.parseInt(instances.get(number).ask("tasks", RevenueInstance.ANSWER, LIMIT));
  }

  private void sendUntil(RevenueModel model, String event, BooleanSupplier happened) {
    Deadline.in(LIMIT)
        .await(
            event,
            () -> {
              model.sendOrders();
              return happened.getAsBoolean();
            },
            this::output);
  }

  private String output() {
    return instances.stream()
        .flatMap(instance -> instance.said().lines())
        .filter(line -> !line.startsWith(RevenueInstance.ANSWER))
        .collect(Collectors.joining("\n"));
  }
}
