package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.BrokerId;

/** This broker's links to the brokers whose partitions it follows. Thread-safe. */
@FunctionalInterface
public interface PeerLinks {
  /** The links of a node that stands alone: they never connect. */
  PeerLinks NONE =
      leader ->
          (topicId, partition, listener) ->
              new FollowedPartition() {
                @Override
                public void fetch(FollowerFetchRequest fetch) {
                  // Forgotten, as by every link that does not stand.
                }

                @Override
                public void cancel() {
                  // Nothing was begun.
                }
              };

  /**
   * The link to a broker; always the same one. It connects, and reconnects, for as long as
   * something is followed through it.
   */
  LeaderLink link(BrokerId leader);
}
