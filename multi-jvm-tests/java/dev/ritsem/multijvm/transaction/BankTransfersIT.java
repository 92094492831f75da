package dev.ritsem.multijvm.transaction;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Seed;
import dev.ritsem.multijvm.Stopwatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Money moves between accounts on several partitions while those who move it, and the nodes, are
 * killed.
 *
 * <p>{@code -Dritsem.bank.transfers=N} makes the long one longer or shorter; {@code
 * -Dritsem.test.seed=N} repeats the choices of a failure, as far as the machine lets it.
 */
@Tag("pre-merge")
class BankTransfersIT {
  private static final int TRANSFERS = Integer.getInteger("ritsem.bank.transfers", 20_000);
  private static final int TRANSFERS_PER_FAULT = 1_000;
  private static final int TRANSFERS_SHORT = 1_200;
  private static final int PARTITIONS = 4;
  private static final int CLERKS = 3;
  private static final int PAUSE_MS = 20;
  private static final int LONGEST_MS = 5_000;

  private static final Map<String, Object> CONSUMER_PROTOCOL = Map.of("group.protocol", "consumer");

  private static final Map<String, Object> CLASSIC_PROTOCOL =
      Map.of(
          "group.protocol", "classic", "session.timeout.ms", 6_000, "heartbeat.interval.ms", 500);

  private static final Duration LIMIT = Duration.ofMinutes(3);

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.of(3).with(TransactionalTopic.quick());

  @TempDir static Path directory;

  private final List<Worker> clerks = new ArrayList<>();
  private int hired;

  /** What may happen to a node. */
  private enum Fault {
    KILL,
    STOP,
    PAUSE
  }

  @BeforeAll
  static void startCluster() {
    CLUSTER.start(directory);
  }

  @AfterEach
  void restoreCluster() {
    CLUSTER.restore();
  }

  @Test
  @Timeout(600)
  void aKilledCoordinatorAndClerkKeepTheSum() {
    Bank bank = Bank.open(CLUSTER, "bank", PARTITIONS, 1);
    bank.order(TRANSFERS_SHORT);
    try {
      hire(bank, CONSUMER_PROTOCOL);
      bank.work().await(TRANSFERS_SHORT / 8, this::seen);
      CLUSTER.node(coordinator(clerks.get(1).transactionalId())).kill();
      replace(bank, CONSUMER_PROTOCOL, 0, clerks.get(0).transactionalId());
      bank.work().awaitAll(this::seen);
      CLUSTER.restore();
    } finally {
      clerks.forEach(Worker::close);
    }
    bank.audit(this::seen);
  }

  @Test
  @Timeout(600)
  void theNextCoordinatorCommitsATransaction() {
    TransactionalTopic topic = TransactionalTopic.createReplicated(CLUSTER, "next", PARTITIONS);
    try (KafkaProducer<byte[], byte[]> producer =
        TransactionalTopic.initialized(CLUSTER, "next-id")) {
      Clients.awaitAllInSync(CLUSTER, "__transaction_state", 3);
      producer.beginTransaction();
      topic.sendToAll(producer, "before");
      CLUSTER.node(coordinator("next-id")).kill();
      topic.sendToAll(producer, "after");
      producer.commitTransaction();
      topic.awaitQuiet(this::seen);
      for (int p = 0; p < PARTITIONS; p++) {
        assertThat(topic.values(p, READ_COMMITTED)).containsExactly("before", "after");
      }
    }
  }

  @Test
  @Tag("nightly")
  @Timeout(3_600)
  void allFaultsOfClerksAndNodesKeepTheSum() {
    long seed = Seed.chosen();
    System.out.println("BankTransfersIT: " + TRANSFERS + ", " + Seed.replay(getClass(), seed));
    Random random = new Random(seed);
    Bank bank = Bank.open(CLUSTER, "great-bank", PARTITIONS, seed);
    Map<String, Object> protocol = random.nextBoolean() ? CONSUMER_PROTOCOL : CLASSIC_PROTOCOL;
    try {
      hire(bank, protocol);
      for (int ordered = 0; ordered < TRANSFERS; ordered += TRANSFERS_PER_FAULT) {
        bank.order(Math.min(TRANSFERS_PER_FAULT, TRANSFERS - ordered));
        disturb(bank, protocol, random);
        System.out.println("BankTransfersIT: " + bank.work().done() + " done; " + clerks);
      }
      bank.work().awaitAll(this::seen);
    } finally {
      clerks.forEach(Worker::close);
    }
    bank.audit(this::seen);
  }

  private void hire(Bank bank, Map<String, Object> protocol) {
    for (int i = 0; i < CLERKS; i++) {
      hired++;
      clerks.add(
          Worker.start(
              bank.clerk(bank.work().group() + "-clerk-" + hired, protocol, PAUSE_MS), hired));
    }
  }

  /** A clerk dies at work; another comes for it. */
  private void replace(Bank bank, Map<String, Object> protocol, int which, String id) {
    clerks.get(which).crash();
    hired++;
    clerks.set(which, Worker.start(bank.clerk(id, protocol, PAUSE_MS), hired));
  }

  private void disturb(Bank bank, Map<String, Object> protocol, Random random) {
    int clerk = random.nextInt(clerks.size());
    String id = clerks.get(clerk).transactionalId();
    RealNode victim = CLUSTER.node(random.nextBoolean() ? coordinator(id) : 1 + random.nextInt(3));
    Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
    Duration lasting = Duration.ofMillis(random.nextInt(LONGEST_MS));
    System.out.printf("BankTransfersIT: %s %s for %s%n", fault, victim, lasting);
    Stopwatch since = Stopwatch.start();
    switch (fault) {
      case KILL -> victim.kill();
      case STOP -> victim.stop();
      case PAUSE -> victim.pause();
    }
    if (random.nextBoolean()) {
      // A producer with the same id fences the dead one; with another id its transaction must time
      // out.
      String next = random.nextBoolean() ? id : bank.work().group() + "-clerk-" + (hired + 1);
      System.out.println("BankTransfersIT:   " + id + " is replaced by " + next);
      replace(bank, protocol, clerk, next);
    }
    since.holdUntil(lasting);
    CLUSTER.restore();
  }

  /** The node that coordinates that id, which may be about to be known. */
  private int coordinator(String transactionalId) {
    AtomicInteger found = new AtomicInteger();
    try (Admin admin = Clients.admin(CLUSTER)) {
      Deadline.in(LIMIT)
          .await(
              transactionalId + " has a coordinator",
              () -> {
                found.set(TransactionAdminIT.description(admin, transactionalId).coordinatorId());
                return true;
              },
              this::seen);
    }
    return found.get();
  }

  private String seen() {
    return clerks + "\n" + CLUSTER.logTails();
  }
}
