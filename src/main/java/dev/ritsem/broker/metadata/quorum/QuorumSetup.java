package dev.ritsem.broker.metadata.quorum;

import akka.actor.ActorSystem;
import akka.actor.setup.Setup;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.disk.Disk;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The configuration of an actor system's quorum. Akka creates journal plugins by reflection, so
 * they get their dependencies from this {@link Setup} instead of a constructor.
 */
public final class QuorumSetup extends Setup {
  private final BrokerId self;
  private final List<Voter> voters;
  private final QuorumRemoting remoting;
  private final Disk disk;
  private final Path directory;
  private final Clock clock;
  private final IdSource ids;
  private final RandomGenerator random;

  /**
   * @param self this node; one of the voters, or a node that may become one
   * @param voters the same on every node, in any order, until others are named
   * @param directory of this voter's files; created if missing. A voter whose directory was lost
   *     starts empty and is added again as a new voter
   */
  public QuorumSetup(
      BrokerId self,
      List<Voter> voters,
      QuorumRemoting remoting,
      Disk disk,
      Path directory,
      Clock clock,
      IdSource ids,
      RandomGenerator random) {
    this.self = self;
    this.voters = List.copyOf(voters);
    this.remoting = remoting;
    this.disk = disk;
    this.directory = directory;
    this.clock = clock;
    this.ids = ids;
    this.random = random;
  }

  static QuorumSetup of(ActorSystem system) {
    return system
        .settings()
        .setup()
        .get(QuorumSetup.class)
        .orElseThrow(() ->
            new IllegalStateException(
                "an actor system with the quorum journal needs a QuorumSetup"));
  }

  BrokerId self() {
    return self;
  }

  List<Voter> voters() {
    return voters;
  }

  List<BrokerId> voterIds() {
    return voters.stream().map(Voter::id).sorted().toList();
  }

  QuorumRemoting remoting() {
    return remoting;
  }

  Disk disk() {
    return disk;
  }

  Path directory() {
    return directory;
  }

  Clock clock() {
    return clock;
  }

  IdSource ids() {
    return ids;
  }

  RandomGenerator random() {
    return random;
  }
}
