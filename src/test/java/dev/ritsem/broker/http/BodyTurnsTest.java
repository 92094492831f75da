package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BodyTurnsTest {
  private final BodyTurns turns = new BodyTurns(100);

  @Test
  void aUsersBodiesWaitInOrderAndOtherUsersDoNot() {
    BodyTurns.Turn huge = turns.enter("eve", 500);
    BodyTurns.Turn second = turns.enter("eve", 60);
    BodyTurns.Turn third = turns.enter("eve", 60);
    BodyTurns.Turn tiny = turns.enter("eve", 1);
    assertThat(huge.begun()).isCompleted();
    assertThat(turns.enter("bob", 60).begun()).isCompleted();

    huge.end();

    assertThat(second.begun()).isCompleted();
    assertThat(third.begun()).isNotDone();
    assertThat(tiny.begun()).isNotDone();
  }

  @Test
  void aSmallBodyDoesNotWaitForLargeOnes() {
    assertThat(turns.enter("eve", 1_000_000).begun()).isCompleted();

    assertThat(turns.enter("eve", 50).begun()).isCompleted();
  }

  @Test
  void aClientThatLeavesFreesOnlyAPlaceInTheQueue() {
    BodyTurns.Turn running = turns.enter("eve", 100);
    BodyTurns.Turn waiting = turns.enter("eve", 100);
    BodyTurns.Turn last = turns.enter("eve", 100);

    running.abandon(HttpException.disconnected());
    waiting.abandon(HttpException.disconnected());
    waiting.end();

    assertThat(waiting.begun()).isCompletedExceptionally();
    assertThat(last.begun()).isNotDone();
    running.end();
    assertThat(last.begun()).isCompleted();
  }
}
