package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.log.ClosedLog;
import dev.ritsem.broker.replication.fetch.FollowedPartition;
import dev.ritsem.broker.replication.fetch.FollowerFetchListener;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.LeaderLink;
import dev.ritsem.broker.replication.role.FollowerRole;
import org.jspecify.annotations.Nullable;

/**
 * What an idle follower does: it leaves one fetch request with its leader, for the end of its
 * closed log. That keeps it in the ISR, or brings it back. It applies no response: any that would
 * change the log has the replica started, which then fetches by itself. Thread-safe.
 */
final class IdleFollower implements IdleRole, FollowerFetchListener {

  /** The records of a response are dropped, and it has one batch at least. */
  private static final int FETCH_BYTES = 1;

  private final ClosedLog log;
  private final LeaderEpoch leaderEpoch;
  private final Runnable start;
  private final IdleRoles.Timer timer;

  // Guarded by this.
  private @Nullable FollowedPartition link;
  private int failures;
  private boolean retries;
  private boolean paused;

  /**
   * @param start requests the start of the replica
   */
  IdleFollower(ClosedLog log, LeaderEpoch leaderEpoch, Runnable start, IdleRoles.Timer timer) {
    this.log = log;
    this.leaderEpoch = leaderEpoch;
    this.start = start;
    this.timer = timer;
  }

  synchronized void follow(LeaderLink leader) {
    link = leader.follow(log.id().topicId(), log.id().partition(), this);
  }

  @Override
  public LeaderEpoch leaderEpoch() {
    return leaderEpoch;
  }

  @Override
  public synchronized void linkUp() {
    failures = 0;
    fetch();
  }

  @Override
  public void linkDown() {
    // The next connection gets the request again.
  }

  private synchronized void fetch() {
    if (link != null && !paused) {
      link.fetch(
          new FollowerFetchRequest(
              log.id().topicId(),
              log.id().partition(),
              leaderEpoch.value(),
              log.logEndOffset(),
              log.epochOfLastRecord(),
              log.highWatermark(),
              FETCH_BYTES,
              log.logStartOffset(),
              FollowerFetchRequest.Purpose.REPLICATE));
    }
  }

  @Override
  public void answered(
      FollowerFetchRequest fetch, FollowerFetchResponse response, Runnable release) {
    release.run();
    if (response instanceof FollowerFetchResponse.Refused) {
      fetchLater();
    } else if (changesLog(response)) {
      start.run();
    }
  }

  private boolean changesLog(FollowerFetchResponse response) {
    return !(response instanceof FollowerFetchResponse.Records records)
        || !records.isEmpty()
        || records.logStartOffset() > log.logStartOffset();
  }

  private synchronized void fetchLater() {
    if (!paused && !retries) {
      retries = true;
      timer.after(FollowerRole.BACKOFF.pause(++failures), this::retry);
    }
  }

  private synchronized void retry() {
    retries = false;
    fetch();
  }

  @Override
  public synchronized void pause() {
    paused = true;
  }

  @Override
  public synchronized void end() {
    paused = true;
    if (link != null) {
      link.cancel();
      link = null;
    }
  }
}
