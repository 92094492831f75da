package dev.ritsem.broker.coordinator.transaction;

import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.NEW;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.OLD;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.TIMEOUT_MS;
import static dev.ritsem.broker.coordinator.transaction.TransactionDriver.t;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.testing.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random requests of producers, results of appends and changes of the coordinator: a transaction
 * has one outcome, each of its partitions receives it, a fenced producer changes nothing, and in
 * the end no transaction is open.
 */
@Tag("pre-merge")
class TransactionPropertyTest {
  private static final int SEEDS = 2_000;
  private static final int STEPS = 300;
  private static final int PARTITIONS = 4;
  private static final int CLIENTS = 3;
  private static final int SETTLING_ROUNDS = 20;

  private static final Comparator<ProducerIdAndEpoch> BY_AGE =
      Comparator.comparingLong(ProducerIdAndEpoch::producerId)
          .thenComparingInt(ProducerIdAndEpoch::producerEpoch);

  @Test
  void transactionsKeepTheirInvariants() {
    Seeds.forEach(getClass(), SEEDS, seed -> new Run(Seeds.random(seed)).all());
  }

  /** A producer as it sees itself. The last of them is an older client. */
  private static final class Client {
    private final int version;
    private ProducerIdAndEpoch identity = ProducerIdAndEpoch.NONE;

    Client(int version) {
      this.version = version;
    }
  }

  private enum Kind {
    INIT,
    GO_ON,
    ADD,
    COMMIT,
    ABORT
  }

  /** A request and its answer, which may come later or, with its coordinator, never. */
  private record Asked(
      Kind kind,
      Client client,
      ProducerIdAndEpoch by,
      Set<TopicPartition> partitions,
      Answer<?> answer,
      ProducerIdAndEpoch fencedBelow) {}

  private static final class Run {
    private final Random random;
    private final TransactionDriver id = new TransactionDriver();
    private final List<Client> clients = new ArrayList<>();
    private final List<Asked> open = new ArrayList<>();

    /** The identities that were given to a producer that begins: no other has them. */
    private final Set<ProducerIdAndEpoch> begun = new HashSet<>();

    /** Producers with an older epoch are fenced. */
    private ProducerIdAndEpoch youngest = ProducerIdAndEpoch.NONE;

    /** The confirmed partitions of the transaction of each producer epoch. */
    private final Map<ProducerIdAndEpoch, Set<TopicPartition>> added = new HashMap<>();

    /** The outcome that the producer received for its transaction in an epoch. */
    private final Map<ProducerIdAndEpoch, Boolean> promised = new HashMap<>();

    /** The markers that partitions received, by the producer in the marker. */
    private final Map<ProducerIdAndEpoch, Set<TopicPartition>> told = new HashMap<>();

    private final Map<ProducerIdAndEpoch, Boolean> result = new HashMap<>();

    Run(Random random) {
      this.random = random;
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(new Client(i == CLIENTS - 1 ? OLD : NEW));
      }
    }

    void all() {
      for (int step = 0; step < STEPS; step++) {
        step();
        look();
      }
      settle();
      check();
    }

    private void step() {
      Client client = clients.get(random.nextInt(CLIENTS));
      switch (random.nextInt(20)) {
        case 0 -> ask(Kind.INIT, client, Set.of(), id.init());
        case 1 -> {
          if (client.identity.isPresent()) {
            ask(Kind.GO_ON, client, Set.of(), id.init(client.identity));
          }
        }
        case 2, 3, 4, 5, 6, 7 -> {
          Set<TopicPartition> partitions =
              t(random.nextInt(PARTITIONS), random.nextInt(PARTITIONS));
          ask(Kind.ADD, client, partitions, id.add(client.identity, partitions, client.version));
        }
        case 8, 9, 10 -> {
          boolean commits = random.nextInt(3) > 0;
          ask(
              commits ? Kind.COMMIT : Kind.ABORT,
              client,
              Set.of(),
              id.end(client.identity, commits, client.version));
        }
        case 11, 12, 13 -> writeMarkers();
        case 14 -> id.driver.holdAppends();
        case 15 -> id.driver.releaseAppends();
        case 16 -> logAnswers();
        case 17 -> id.driver.advanceMs(random.nextInt(TIMEOUT_MS / 4));
        case 18 -> {
          if (random.nextInt(4) == 0) {
            failOver();
          }
        }
        default -> id.driver.advanceMs(random.nextInt(200));
      }
    }

    private void ask(Kind kind, Client client, Set<TopicPartition> partitions, Answer<?> answer) {
      open.add(new Asked(kind, client, client.identity, partitions, answer, youngest));
    }

    private void logAnswers() {
      if (id.driver.heldAppends() > 0) {
        switch (random.nextInt(3)) {
          case 0 -> id.driver.commitNext();
          case 1 -> id.driver.unknownNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
          default -> id.driver.refuseNext(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        }
      }
    }

    private void failOver() {
      if (random.nextBoolean()) {
        id.reload();
      } else {
        look();
        if (random.nextBoolean()) {
          id.crash();
        } else {
          id.crashLosingUnknown();
        }
        open.clear();
      }
    }

    private void writeMarkers() {
      if (id.sent.isEmpty()) {
        return;
      }
      PendingMarkers markers = id.sentMarkers();
      Set<TopicPartition> some = new HashSet<>(markers.partitions());
      some.removeIf(partition -> random.nextInt(4) == 0);
      tell(markers, some);
      id.markersWritten(markers, some);
    }

    /** Partitions accept the markers; a marker may be repeated. */
    private void tell(PendingMarkers markers, Set<TopicPartition> partitions) {
      ProducerIdAndEpoch key =
          new ProducerIdAndEpoch(markers.producerId(), markers.producerEpoch());
      if (markers.transactionVersion() == NEW) {
        Boolean before = result.put(key, markers.committed());
        assertThat(before).as("result of %s", key).isIn(null, markers.committed());
      }
      told.computeIfAbsent(key, first -> new HashSet<>()).addAll(partitions);
    }

    /** Takes note of the answers that have come. */
    private void look() {
      for (Asked asked : List.copyOf(open)) {
        if (!asked.answer().isOpen()) {
          open.remove(asked);
          if (asked.answer().refusal() == null) {
            accepted(asked);
          }
        }
      }
    }

    private void accepted(Asked asked) {
      if (asked.kind() != Kind.INIT) {
        assertThat(BY_AGE.compare(asked.by(), asked.fencedBelow()))
            .as("%s after %s had begun", asked, asked.fencedBelow())
            .isNotNegative();
      }
      switch (asked.kind()) {
        case INIT -> begins(asked.client(), given(asked.answer()));
        case GO_ON -> asked.client().identity = given(asked.answer());
        case ADD ->
            added.computeIfAbsent(asked.by(), first -> new HashSet<>()).addAll(asked.partitions());
        case COMMIT, ABORT -> {
          if (asked.client().version == NEW) {
            boolean commits = asked.kind() == Kind.COMMIT;
            assertThat(promised.put(asked.by(), commits))
                .as("end of %s", asked.by())
                .isIn(null, commits);
          }
          if (asked.client().identity.equals(asked.by())) {
            asked.client().identity = given(asked.answer());
          }
        }
      }
    }

    private void begins(Client client, ProducerIdAndEpoch identity) {
      assertThat(begun.add(identity)).as("%s is given once", identity).isTrue();
      client.identity = identity;
      if (BY_AGE.compare(identity, youngest) > 0) {
        youngest = identity;
      }
    }

    private static ProducerIdAndEpoch given(Answer<?> answer) {
      return answer.response() instanceof InitTransactionResult init
          ? TransactionDriver.producer(init)
          : TransactionDriver.producer((EndTransactionResult) answer.response());
    }

    /** Appends succeed, markers are written, and producers send no more requests. */
    private void settle() {
      id.driver.releaseAppends();
      for (int round = 0; round < SETTLING_ROUNDS; round++) {
        id.driver.advanceMs(TIMEOUT_MS / 2);
        if (!id.sent.isEmpty()) {
          PendingMarkers markers = id.sentMarkers();
          tell(markers, markers.partitions());
          id.markersWritten();
        }
      }
      look();
    }

    private void check() {
      assertThat(open).as("requests without an answer").isEmpty();
      TransactionListing listing = id.driver.machine().listing();
      if (listing != null) {
        assertThat(listing.state().isClosed()).as("%s", listing.state()).isTrue();
      }
      added.forEach((producer, partitions) -> {
        ProducerIdAndEpoch raised =
            new ProducerIdAndEpoch(producer.producerId(), (short) (producer.producerEpoch() + 1));
        Set<TopicPartition> all = new HashSet<>(told.getOrDefault(raised, Set.of()));
        all.addAll(told.getOrDefault(producer, Set.of()));
        assertThat(all).as("told of %s", producer).containsAll(partitions);
        Boolean promise = promised.get(producer);
        if (promise != null) {
          assertThat(result.get(raised)).as("end of %s", producer).isEqualTo(promise);
        }
      });
    }
  }
}
