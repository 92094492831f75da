package dev.ritsem.replication.role;

import dev.ritsem.model.BrokerId;
import dev.ritsem.model.TopicIdPartition;
import java.util.List;

/**
 * A leader's belief that it has no successor. Any successor comes from the witnesses, so the belief
 * was true if all of them still follow in this epoch afterwards.
 *
 * @param witnesses the followers in the maximal ISR
 */
public record LeaderClaim(TopicIdPartition partition, int leaderEpoch, List<BrokerId> witnesses) {}
