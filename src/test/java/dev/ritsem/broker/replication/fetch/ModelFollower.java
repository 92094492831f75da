package dev.ritsem.broker.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.replication.fetch.FollowerFetchRequest.Purpose;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Follows a {@link ModelPartition}, sometimes slowly, and checks all received data. */
final class ModelFollower implements FollowerFetchListener {
  private final SimulatedReplication world;
  private final ModelPartition leader;
  private @Nullable FollowedPartition following;

  /** Distinguishes restarts of this follower: a response to an earlier one is an error. */
  private int life;

  private int leaderEpoch;
  private long logEnd;
  private long highWatermark;
  private long logStart;
  private boolean fetching;

  /** Whether the leader sends records without waiting for the next request. */
  private boolean streaming;

  private long confirmedEnd;
  private int maxBytes;
  private boolean linked;

  ModelFollower(SimulatedReplication world, ModelPartition leader) {
    this.world = world;
    this.leader = leader;
    world.loop.execute(this::follow);
  }

  private void follow() {
    life++;
    leaderEpoch = leader.leaderEpoch;
    linked = false;
    fetching = false;
    streaming = false;
    following = world.link().follow(leader.topicId, 0, listenerOf(life));
  }

  private FollowerFetchListener listenerOf(int thisLife) {
    return new FollowerFetchListener() {
      @Override
      public void answered(
          FollowerFetchRequest fetch, FollowerFetchResponse answer, Runnable release) {
        assertThat(thisLife).isEqualTo(life);
        ModelFollower.this.answered(fetch, answer, release);
      }

      @Override
      public void linkUp() {
        assertThat(thisLife).isEqualTo(life);
        ModelFollower.this.linkUp();
      }

      @Override
      public void linkDown() {
        assertThat(thisLife).isEqualTo(life);
        ModelFollower.this.linkDown();
      }
    };
  }

  /** Stops and starts again, immediately or later. */
  void restart() {
    if (following != null) {
      following.cancel();
      following = null;
      life++;
      world.loop.after(world.random.nextInt(50), this::follow);
    }
  }

  @Override
  public void answered(FollowerFetchRequest fetch, FollowerFetchResponse answer, Runnable release) {
    assertThat(fetching).as("an answer without a fetch").isTrue();
    fetching = !answer.endsFetch();
    streaming = fetching && (streaming || answer.payload().sizeInBytes() > 0);
    if (answer instanceof FollowerFetchResponse.Records records) {
      world.framesAhead += !records.isEmpty() && logEnd > confirmedEnd ? 1 : 0;
      append(records);
      assertThat((logEnd - confirmedEnd) * ModelPartition.WORD)
          .as("unconfirmed bytes")
          .isLessThan(fetch.maxBytes() + ModelPartition.WORD);
      int bytes = records.records().sizeInBytes();
      if (bytes > 0) {
        world.handedOut(bytes);
        world.loop.after(
            world.random.nextInt(4) == 0 ? world.random.nextInt(300) : 0,
            () -> {
              world.gaveBack(bytes);
              release.run();
            });
        fetchLater();
      } else {
        release.run();
      }
    } else if (answer instanceof FollowerFetchResponse.StreamEnded) {
      release.run();
      fetchLater();
    } else {
      release.run();
      assertThat(answer)
          .as("logs never part here")
          .isInstanceOf(FollowerFetchResponse.Refused.class);
      restart();
    }
  }

  private void append(FollowerFetchResponse.Records records) {
    ByteBuffer words;
    try {
      words = records.records().toByteBuffer();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    while (words.hasRemaining()) {
      long word = words.getLong();
      if (word != ModelPartition.word(leader.topicId, logEnd)) {
        throw new AssertionError("at %d comes %x".formatted(logEnd, word));
      }
      logEnd++;
    }
    assertThat(records.highWatermark()).isLessThanOrEqualTo(leader.highWatermark());
    highWatermark = Math.max(highWatermark, Math.min(records.highWatermark(), logEnd));
    logStart = Math.max(logStart, records.logStartOffset());
  }

  private void fetchLater() {
    int thisLife = life;
    world.loop.after(
        world.random.nextInt(3) == 0 ? world.random.nextInt(30) : 0,
        () -> {
          if (thisLife == life && linked && (!fetching || (streaming && logEnd > confirmedEnd))) {
            fetch();
          }
        });
  }

  private void fetch() {
    fetching = true;
    confirmedEnd = logEnd;
    maxBytes = streaming ? maxBytes : 1 + world.random.nextInt(8_000);
    if (following != null) {
      following.fetch(
          new FollowerFetchRequest(
              leader.topicId,
              0,
              leaderEpoch,
              logEnd,
              logEnd == 0 ? -1 : leaderEpoch,
              highWatermark,
              maxBytes,
              FollowerFetchRequest.UNREPORTED,
              streaming ? Purpose.CONFIRM : Purpose.REPLICATE));
    }
  }

  @Override
  public void linkUp() {
    assertThat(linked).isFalse();
    linked = true;
    fetch();
  }

  @Override
  public void linkDown() {
    assertThat(linked).isTrue();
    linked = false;
    fetching = false;
    streaming = false;
  }

  long logEnd() {
    return logEnd;
  }

  void expectEverything() {
    assertThat(logEnd).as("log end").isEqualTo(leader.logEnd);
    assertThat(highWatermark).as("high watermark").isEqualTo(leader.highWatermark());
    assertThat(highWatermark).isEqualTo(leader.logEnd);
    assertThat(logStart).as("log start").isEqualTo(leader.logStart);
  }
}
