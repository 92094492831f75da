package dev.ritsem.broker.replication.role;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import java.util.List;

/**
 * A leader's belief that it has no successor. Any successor comes from the witnesses, so the belief
 * was true if all of them still follow in this epoch afterwards.
 *
 * @param witnesses the followers in the maximal ISR
 */
public record LeaderClaim(TopicIdPartition partition, int leaderEpoch, List<BrokerId> witnesses) {}
