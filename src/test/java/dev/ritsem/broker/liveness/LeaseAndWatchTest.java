package dev.ritsem.broker.liveness;

import static dev.ritsem.broker.liveness.SessionFixture.MS;
import static dev.ritsem.broker.liveness.SessionFixture.broker;
import static dev.ritsem.broker.liveness.SessionFixture.clusterOf;
import static dev.ritsem.broker.liveness.SessionFixture.epoch;
import static dev.ritsem.broker.liveness.SessionFixture.fenced;
import static dev.ritsem.broker.liveness.SessionFixture.unfenced;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.liveness.BrokerFailureDetectorCore.Fence;
import dev.ritsem.broker.liveness.BrokerFailureDetectorCore.Verdict;
import dev.ritsem.broker.liveness.ClusterTimings.Profile;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.testing.Seeds;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The lease of one broker and the controller's failure detector, with network delays, late timers,
 * cut links (in one or both directions) and pauses of the process. Whenever the controller fences
 * the broker, its lease must have expired; and after the faults both must recover.
 */
@Tag("pre-merge")
class LeaseAndWatchTest {
  private static final long LATE_MAX = 150 * MS;
  private static final long DELAY_MAX = 40 * MS;
  private static final long RUN = 120_000 * MS;

  @ParameterizedTest
  @EnumSource(Profile.class)
  void aBrokerThatIsCutOffHasStoppedWhenItIsFenced(Profile profile) {
    Seeds.forEach(LeaseAndWatchTest.class, 100, seed -> new Run(profile, seed).check());
  }

  private static final class Run {
    private final ClusterTimings timings;
    private final Random random;
    private final PriorityQueue<Event> events =
        new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
    private final BrokerFailureDetectorCore watch;
    private final LeaseCore lease;
    private ClusterImage image = clusterOf(1, 2, 3);
    private long now;
    private long order;
    private long heartbeats;
    private @Nullable HeartbeatReplyToken confirmed;
    private long heardSince = -1;
    private long answered;

    private boolean toOthers = true;
    private boolean fromOthers = true;
    private boolean standing;
    private int fences;

    private record Event(long at, long order, boolean ofBroker, Runnable action) {}

    Run(Profile profile, long seed) {
      this.timings = ClusterTimings.of(profile);
      this.random = Seeds.random(seed);
      this.watch = new BrokerFailureDetectorCore(timings, 5, now);
      this.lease = new LeaseCore(List.of(broker(1), broker(2), broker(3)), timings, now);
      for (int id = 1; id <= 3; id++) {
        watch.member(id, broker(id), true);
      }
      watch.imageChanged(image, now);
    }

    void check() {
      heartbeat();
      look();
      quiet();
      while (now < RUN) {
        step();
      }
      assertThat(fences).as("the run was not idle").isPositive();
      recover();
      assertThat(lease.heldUntil(now)).isGreaterThan(now);
      assertThat(BrokersImage.of(image).isActive(broker(2))).isTrue();
    }

    private void recover() {
      events.removeIf(event -> event.order() < 0);
      toOthers = true;
      fromOthers = true;
      standing = false;
      for (long end = now + 5 * timings.session().toNanos(); now < end; ) {
        step();
      }
    }

    private void step() {
      Event event = events.remove();
      now = Math.max(now, event.at());
      if (event.ofBroker() && standing) {
        // Messages to a paused process wait until it continues.
        events.add(new Event(now + 10 * MS, order++, true, event.action()));
      } else {
        event.action().run();
      }
    }

    private void later(long delay, boolean ofBroker, Runnable action) {
      events.add(new Event(now + delay, order++, ofBroker, action));
    }

    private long delay() {
      return (long) (random.nextDouble() * DELAY_MAX);
    }

    private long late() {
      return random.nextInt(10) == 0 ? (long) (random.nextDouble() * LATE_MAX) : 0;
    }

    private void heartbeat() {
      later(timings.heartbeat().toNanos() + late(), true, this::heartbeat);
      beat();
    }

    private void beat() {
      long sentAt = now;
      long since = heardSince;
      SessionHeartbeat heartbeat = heartbeatOf(++heartbeats);
      lease.voterResponded(sentAt, statusOf(2), now);
      if (toOthers) {
        later(delay(), false, () -> heard(heartbeat, sentAt, since));
        later(delay(), false, () -> respond(sentAt));
      }
    }

    private void heard(SessionHeartbeat heartbeat, long sentAt, long since) {
      Verdict verdict = watch.received(heartbeat, now);
      if (verdict == Verdict.IGNORE) {
        return;
      }
      if (verdict == Verdict.DECIDE) {
        change(unfenced(image, 2));
      }
      long version = image.version();
      HeartbeatReplyToken token = watch.token(now);
      VoterStatus status = statusOf(1);
      if (fromOthers) {
        later(
            delay(),
            true,
            () -> {
              if (confirmed == null || token.sentAt() > confirmed.sentAt()) {
                confirmed = token;
                heardSince = sentAt;
              }
              lease.followed(version, image.controllerEpoch(), now);
              lease.voterResponded(sentAt, status, now);
              lease.controllerResponded(since, version, now);
              boolean missedSome = heartbeat.number() > answered + 1;
              answered = Math.max(answered, heartbeat.number());
              if (lease.needsController() || missedSome) {
                beat();
              }
            });
      }
    }

    /** The voter without the controller. */
    private void respond(long sentAt) {
      VoterStatus status = statusOf(3);
      if (fromOthers) {
        later(delay(), true, () -> lease.voterResponded(sentAt, status, now));
      }
    }

    private VoterStatus statusOf(int voter) {
      return VoterStatus.of(broker(voter), image, broker(2), epoch(image, 2));
    }

    private void look() {
      later(BrokerFailureDetectorCore.checkInterval(timings), false, this::look);
      for (int other : List.of(1, 3)) {
        watch.received(heartbeatOf(other, watch.token(now)), now);
      }
      for (Fence fence : watch.due(now)) {
        assertThat(fence.broker()).isEqualTo(broker(2));
        assertThat(lease.heldUntil(now) - now)
            .as("the lease when the broker is fenced, for %s", fence.reason())
            .isNotPositive();
        fences++;
        change(fenced(image, 2));
      }
    }

    /** Phases with and without faults alternate. */
    private void injected() {
      switch (random.nextInt(4)) {
        case 0 -> toOthers = false;
        case 1 -> fromOthers = false;
        case 2 -> {
          toOthers = false;
          fromOthers = false;
        }
        default -> standing = true;
      }
      schedulePhase(0, 3 * timings.session().toNanos(), this::quiet);
    }

    private void quiet() {
      toOthers = true;
      fromOthers = true;
      standing = false;
      schedulePhase(
          4 * timings.heartbeat().toNanos(), 3 * timings.session().toNanos(), this::injected);
    }

    private void schedulePhase(long min, long max, Runnable next) {
      long length = min + (long) (random.nextDouble() * (max - min));
      // A negative order marks events that are dropped at the end of the run.
      events.add(new Event(now + length, -1, false, next));
    }

    private void change(ClusterImage next) {
      image = next;
      watch.imageChanged(next, now);
    }

    private SessionHeartbeat heartbeatOf(long number) {
      return heartbeat(2, number, confirmed);
    }

    private SessionHeartbeat heartbeatOf(int id, HeartbeatReplyToken token) {
      return heartbeat(id, 0, token);
    }

    private SessionHeartbeat heartbeat(int id, long number, @Nullable HeartbeatReplyToken token) {
      return new SessionHeartbeat(
          broker(id), epoch(image, id), id, number, 0, true, false, BrokerCondition.WELL, token);
    }
  }
}
