package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.metadata.quorum.VoterFiles;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The limit of the faults in the voters' files, which is what the quorum needs: each entry that may
 * be committed remains intact on some voter, and a majority remember their votes.
 */
final class VoterBudget {
  private final Cluster cluster;

  /** The incarnations that have returned to an old copy of their state. */
  private final Set<UUID> restored = new HashSet<>();

  VoterBudget(Cluster cluster) {
    this.cluster = cluster;
  }

  boolean allows(DamageTrial damage) {
    if (!damage.changes(BrokerProcess.METADATA)) {
      return true;
    }
    BrokerId victim = damage.victim().id();
    VoterFiles before = files(victim, damage.before());
    VoterFiles after = files(victim, damage.after());
    List<VoterFiles> others =
        cluster.brokers().stream().filter(id -> !id.equals(victim)).map(this::files).toList();
    List<VoterFiles> remaining = new ArrayList<>(others);
    remaining.add(after);
    if (!before.areEntriesAmong(remaining)
        || !remaining.stream().allMatch(voter -> voter.isEndAmong(remaining))) {
      return false;
    }
    if (after.hasStateOf(before)) {
      return true;
    }
    return others.stream().filter(this::remembers).count() > cluster.brokers().size() / 2
        && !(Exclusion.UNWITNESSED_BACKUP.applies()
            && after.incarnation() != null
            && !after.hasStateOf(before)
            && !others.stream().allMatch(after::isKnownAsOldBy));
  }

  void take(DamageTrial damage) {
    if (damage.changes(BrokerProcess.METADATA)) {
      VoterFiles after = files(damage.victim().id(), damage.after());
      if (after.incarnation() != null && !after.hasStateOf(files(damage.victim().id()))) {
        restored.add(after.incarnation());
      }
    }
  }

  /** Whether a voter counts toward a majority, and has not forgotten a vote. */
  private boolean remembers(VoterFiles voter) {
    return !restored.contains(voter.incarnation())
        && cluster.brokers().stream().map(this::files).filter(voter::isMemberFor).count()
            > cluster.brokers().size() / 2;
  }

  private VoterFiles files(BrokerId voter) {
    return files(voter, cluster.machine(voter).disk());
  }

  private static VoterFiles files(BrokerId voter, SimulatedDisk disk) {
    return VoterFiles.read(voter, disk, BrokerProcess.METADATA);
  }
}
