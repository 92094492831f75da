package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.LeaderEpoch;

/** What an idle replica does for the other replicas in one leader epoch. Thread-safe. */
sealed interface IdleRole permits IdleFollower, IdleLeader {
  LeaderEpoch leaderEpoch();

  /** The replica starts: nothing new is sent, and what was sent stays valid for its role. */
  void pause();

  /** Withdraws from everything. */
  void end();
}
