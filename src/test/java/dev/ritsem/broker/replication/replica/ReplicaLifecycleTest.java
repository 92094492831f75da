package dev.ritsem.broker.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import akka.actor.testkit.typed.javadsl.TestInbox;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.manifest.OpenState;
import dev.ritsem.broker.replication.role.VerificationGuards;
import dev.ritsem.testing.ManualClock;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaLifecycleTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new TopicId(7, 7), "topic", 0);
  private static final LogConfig CONFIG = LogConfig.defaults();
  private static final LeaderEpoch EPOCH = new LeaderEpoch(4);
  private static final List<String> EVENTS =
      List.of("start", "open", "lead", "follow", "standDown", "repair", "idle", "close", "fail");

  private final Log log =
      Log.open(
          new SimulatedDisk(),
          Path.of("/data/topic-0"),
          ID,
          CONFIG,
          new ManualClock(0),
          OpenState.UNKNOWN);

  /**
   * A row has the events that lead to a phase, and the phase after each of {@link #EVENTS}; a dash
   * if it is refused.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          idle              | OPENING -       -       -         -       -       -    -       OFFLINE
          start             | OPENING STANDBY -       -         -       -       -    CLOSING OFFLINE
          start open        | -       -       LEADING FOLLOWING STANDBY OPENING -    CLOSING OFFLINE
          start open lead   | -       -       LEADING FOLLOWING STANDBY -       IDLE CLOSING OFFLINE
          start open follow | -       -       LEADING FOLLOWING STANDBY -       IDLE CLOSING OFFLINE
          start close       | -       -       -       -         -       -       -    -       OFFLINE
          start fail        | -       -       -       -         -       -       -    CLOSING OFFLINE
          """)
  void onlyTheTransitionsOfTheTableAreAllowed(String events, String outcomes) {
    ReplicaLifecycle before = after(events);
    List<String> expected = List.of(outcomes.split(" +"));

    for (String event : EVENTS) {
      String phase = expected.get(EVENTS.indexOf(event));
      if (phase.equals("-")) {
        assertThatIllegalStateException().as(event).isThrownBy(() -> apply(before, event));
      } else {
        assertThat(apply(before, event).phase()).as(event).hasToString(phase);
      }
    }
  }

  @Test
  void aReplicaThatStartsFromIdleKeepsAnsweringUntilItHasARole() {
    ReplicaLifecycle opened = after("idle start open");

    assertThat(opened.status().idle()).isNotNull();
    assertThat(opened.closedLog()).isNull();
    assertThat(apply(opened, "lead").status().idle()).isNull();
  }

  @Test
  void aFailedReplicaRefusesRequestsButKeepsItsEpochAndItsLog() {
    ReplicaLifecycle failed = after("start open lead fail");

    assertThat(failed.owner()).isNull();
    assertThat(failed.status().offlineReason()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    assertThat(failed.status().leaderEpoch()).isEqualTo(EPOCH);
    assertThat(failed.log()).isSameAs(log);
  }

  private ReplicaLifecycle after(String events) {
    ReplicaLifecycle state = ReplicaLifecycle.initial(CONFIG);
    for (String event : List.of(events.split(" "))) {
      state = apply(state, event);
    }
    return state;
  }

  private ReplicaLifecycle apply(ReplicaLifecycle state, String event) {
    return switch (event) {
      case "start" -> state.started(TestInbox.<LogOwnerCommand>create().getRef());
      case "open" -> state.opened(log);
      case "lead" ->
          state.inRole(
              ReplicaStatus.leading(EPOCH, log, CONFIG, List.of(), 0, new VerificationGuards()));
      case "follow" -> state.inRole(ReplicaStatus.following(EPOCH, log, CONFIG));
      case "standDown" ->
          state.inRole(ReplicaStatus.offline(EPOCH, CONFIG, ErrorCode.NOT_LEADER_OR_FOLLOWER));
      case "repair" -> state.repairing();
      case "idle" -> state.idle(new IdleState(ClosedLog.unwritten(ID), () -> {}));
      case "close" -> state.closing(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      case "fail" -> state.offline(ErrorCode.KAFKA_STORAGE_ERROR);
      default -> throw new IllegalArgumentException(event);
    };
  }
}
