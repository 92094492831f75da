package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.internal.share.AcquiredRecord;
import dev.ritsem.client.internal.share.HeldRecord;
import dev.ritsem.client.internal.share.ShareConsumerCore;
import dev.ritsem.client.internal.share.ShareConsumerLimits;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.BatchBuilder;
import dev.ritsem.wire.record.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Members of a share group: what they acquire, hold and acknowledge, whatever is lost. */
class ShareConsumerSimulationTest {
  private static final long STEPS_MAX = 60_000;
  private static final String TOPIC = "t";
  private static final int MAX_RECORDS = 16;

  @Test
  void everyRecordIsAcceptedOnce() {
    Seeds.forEach(
        ShareConsumerSimulationTest.class,
        10,
        seed -> {
          Run run = new Run(seed, 2, 150);
          run.until(() -> run.confirmed.size() == run.records);
          assertThat(run.isAccepted()).isTrue();
        });
  }

  @Test
  void lostMessagesSessionsAndLeadersLoseNoRecords() {
    Seeds.forEach(
        ShareConsumerSimulationTest.class,
        15,
        seed -> {
          Run run = new Run(seed, 3, 100);
          run.cluster.loss = 0.03;
          run.hasFault = true;
          run.until(run::isAccepted);
        });
  }

  @Test
  void nothingIsAcquiredWithoutDemand() {
    Run run = new Run(1, 1, 100);
    Member member = run.members.get(0);
    run.isWorking = false;
    run.pass(5_000);
    assertThat(run.shares.fetches).isZero();

    assertThat(member.core.next(run.cluster.nowMs())).isNull();
    run.until(() -> !member.core.ready().isEmpty());
    run.pass(100);

    // One partition, and a stream that has taken nothing yet: one record.
    assertThat(run.shares.acquired).isOne();
  }

  @Test
  void oneLateAcknowledgementDoesNotSpoilTheOthers() {
    Run run = new Run(3, 1, 8);
    Member member = run.members.get(0);
    run.isWorking = false;
    List<HeldRecord> held = run.takeAll(member, 8);
    HeldRecord late = held.get(5);
    run.shares.state(late.partition().topicPartition(), late.offset()).holder = "another";

    List<Object> outcomes = new ArrayList<>();
    for (HeldRecord record : held) {
      member.core.acknowledge(
          record,
          AcknowledgeType.ACCEPT.id,
          failure -> outcomes.add(failure == null ? "accepted" : failure),
          run.cluster.nowMs());
    }
    run.until(() -> outcomes.size() == held.size());

    assertThat(outcomes).as("%s", outcomes).filteredOn("accepted"::equals).hasSize(7);
    assertThat(outcomes)
        .filteredOn(outcome -> !outcome.equals("accepted"))
        .singleElement()
        .isInstanceOf(InvalidRecordStateException.class);
  }

  @Test
  void aRecordWhoseLockRanOutIsNotEmittedAndCannotBeAccepted() {
    Run run = new Run(4, 1, 8);
    Member member = run.members.get(0);
    run.isWorking = false;
    HeldRecord held = run.takeAll(member, 1).get(0);

    run.pass(run.shares.lockMs + 1_000);

    List<Object> outcomes = new ArrayList<>();
    member.core.acknowledge(held, AcknowledgeType.ACCEPT.id, outcomes::add, run.cluster.nowMs());
    assertThat(outcomes).singleElement().isInstanceOf(InvalidRecordStateException.class);
  }

  @Test
  void aRenewedRecordIsHeldLonger() {
    Run run = new Run(5, 1, 1);
    Member member = run.members.get(0);
    run.isWorking = false;
    HeldRecord held = run.takeAll(member, 1).get(0);
    for (int i = 0; i < 5; i++) {
      List<@Nullable Object> renewals = new ArrayList<>();
      member.core.acknowledge(held, AcknowledgeType.RENEW.id, renewals::add, run.cluster.nowMs());
      run.until(() -> !renewals.isEmpty());
      assertThat(renewals).containsOnlyNulls();
      run.pass(run.shares.lockMs / 2);
    }

    List<@Nullable Object> outcomes = new ArrayList<>();
    member.core.acknowledge(held, AcknowledgeType.ACCEPT.id, outcomes::add, run.cluster.nowMs());
    run.until(() -> !outcomes.isEmpty());

    assertThat(outcomes).containsOnlyNulls();
    assertThat(run.isAccepted()).isTrue();
  }

  @Test
  void whatASlowStreamDoesNotTakeIsReleased() {
    Run run = new Run(6, 1, 100);
    Member member = run.members.get(0);
    run.isWorking = false;
    run.shares.lockMs = 30_000;
    run.takeAll(member, 20);
    run.until(() -> !member.core.ready().isEmpty());

    run.until(() -> member.core.ready().isEmpty());

    assertThat(run.cluster.nowMs() - run.startMs).isLessThan(run.shares.lockMs);
  }

  private static final class Member {
    final String id;
    final ShareConsumerCore core;
    final List<HeldRecord> inHand = new ArrayList<>();

    Member(String id, ShareConsumerCore core) {
      this.id = id;
      this.core = core;
    }
  }

  private static final class Run {
    private final Random random;
    private final SimulatedCluster cluster;
    private final SimulatedShareGroup shares;
    private final List<Member> members = new ArrayList<>();
    private final Set<String> confirmed = new HashSet<>();
    private final int records;
    private final long startMs;
    private boolean isWorking = true;
    private boolean hasFault;

    Run(long seed, int brokers, int records) {
      random = Seeds.random(seed);
      cluster = new SimulatedCluster(random, brokers);
      cluster.createTopic(TOPIC, brokers);
      shares = new SimulatedShareGroup(cluster, TOPIC);
      cluster.shares = shares;
      this.records = records;
      startMs = cluster.nowMs();
      int left = records;
      while (left > 0) {
        int count = Math.min(left, 1 + random.nextInt(10));
        append(new TopicPartition(TOPIC, random.nextInt(brokers)), count);
        left -= count;
      }
      for (int i = 0; i < (records > 100 ? 3 : 1); i++) {
        members.add(member("member-" + i));
      }
    }

    private void append(TopicPartition name, int count) {
      SimulatedPartition partition = cluster.partition(name);
      BatchBuilder batch = new BatchBuilder(Compression.NONE);
      for (int i = 0; i < count; i++) {
        batch.append(partition.endOffset() + i, null, ByteBuffer.allocate(20), List.of());
      }
      partition.append(batch.build(), Integer.MAX_VALUE, false);
    }

    private Member member(String id) {
      return new Member(
          id,
          new ShareConsumerCore(
              cluster.bootstrap(),
              new ShareConsumerLimits(
                  "g",
                  Set.of(TOPIC),
                  Optional.empty(),
                  MAX_RECORDS,
                  1,
                  100_000,
                  50,
                  true,
                  1_000,
                  10,
                  200,
                  ProducerLimitsForTests.metadata()),
              id,
              random,
              cluster.nowMs()));
    }

    /** Takes this many records out of the core. */
    List<HeldRecord> takeAll(Member member, int count) {
      List<HeldRecord> taken = new ArrayList<>();
      until(() -> {
        AcquiredRecord next = null;
        do {
          next = taken.size() < count ? member.core.next(cluster.nowMs()) : null;
          if (next != null) {
            taken.add(next.held());
          }
        } while (next != null);
        poll(member);
        return taken.size() == count;
      });
      return taken;
    }

    /** A stage polls its core after each call. */
    private void poll(Member member) {
      member.core.poll(cluster.nowMs(), request -> cluster.deliver(member.core, request));
    }

    void pass(long ms) {
      long end = cluster.nowMs() + ms;
      cluster.at(ms, () -> {});
      until(() -> cluster.nowMs() >= end);
    }

    void until(BooleanSupplier condition) {
      for (long step = 0; step < STEPS_MAX && !condition.getAsBoolean(); step++) {
        if (isWorking) {
          members.forEach(this::work);
        }
        if (hasFault && random.nextInt(300) == 0) {
          injected();
        }
        cluster.step(members.stream().map(member -> member.core).toList());
        for (Member member : members) {
          if (member.core.failure() != null) {
            throw new AssertionError(member.id + " failed", member.core.failure());
          }
        }
      }
      assertThat(condition.getAsBoolean()).as("it came to be").isTrue();
    }

    private void injected() {
      if (random.nextBoolean()) {
        shares.endSessions();
      } else {
        TopicPartition moved = new TopicPartition(TOPIC, random.nextInt(cluster.brokers.size()));
        cluster.moveLeader(moved);
      }
    }

    private void work(Member member) {
      if (member.core.ready().size() > 2 * MAX_RECORDS) {
        throw new AssertionError(member.core.ready().size() + " records wait");
      }
      while (member.inHand.size() < 8 && random.nextInt(3) != 0) {
        AcquiredRecord next = member.core.next(cluster.nowMs());
        if (next == null) {
          break;
        }
        member.inHand.add(next.held());
      }
      poll(member);
      while (!member.inHand.isEmpty() && random.nextInt(3) == 0) {
        finish(member, member.inHand.remove(random.nextInt(member.inHand.size())));
      }
    }

    private void finish(Member member, HeldRecord record) {
      int kind = random.nextInt(10);
      if (kind == 0) {
        // Forgotten: its lock runs out.
        return;
      }
      AcknowledgeType type =
          kind == 1
              ? AcknowledgeType.RELEASE
              : kind == 2 ? AcknowledgeType.RENEW : AcknowledgeType.ACCEPT;
      TopicPartition partition = record.partition().topicPartition();
      member.core.acknowledge(
          record,
          type.id,
          failure -> {
            if (failure == null && type == AcknowledgeType.ACCEPT) {
              assertThat(shares.state(partition, record.offset()).end)
                  .isEqualTo(SimulatedShareGroup.ACCEPT);
              assertThat(confirmed.add(partition + "@" + record.offset())).isTrue();
            }
          },
          cluster.nowMs());
      if (type == AcknowledgeType.RENEW) {
        member.inHand.add(record);
      }
    }

    boolean isAccepted() {
      return shares.ended == records;
    }
  }
}
