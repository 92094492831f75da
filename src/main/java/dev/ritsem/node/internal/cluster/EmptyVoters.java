package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The voters that have greeted this node without any data, while it has metadata. They are
 * forgotten with the next change of the metadata, which proves a quorum. Thread-safe.
 */
final class EmptyVoters {
  private final Supplier<List<BrokerId>> voters;
  private final LongSupplier imageVersion;
  private final BooleanSupplier hasData;

  /** Guarded by this, like the version at which they greeted. */
  private final Set<BrokerId> empty = new TreeSet<>();

  private long version;

  EmptyVoters(Supplier<List<BrokerId>> voters, LongSupplier imageVersion, BooleanSupplier hasData) {
    this.hasData = hasData;
    this.voters = voters;
    this.imageVersion = imageVersion;
  }

  synchronized void announced(NodeAnnouncement node) {
    forgetIfOutdated();
    if (node.clusterId() == null && hasData.getAsBoolean()) {
      empty.add(node.id());
    } else {
      empty.remove(node.id());
    }
  }

  /** The empty voters if the others are no majority; otherwise none. */
  synchronized List<BrokerId> ifTooMany() {
    forgetIfOutdated();
    List<BrokerId> all = voters.get();
    List<BrokerId> lost = empty.stream().filter(all::contains).toList();
    return all.size() - lost.size() > all.size() / 2 ? List.of() : lost;
  }

  private void forgetIfOutdated() {
    long now = imageVersion.getAsLong();
    // The first image comes from this node's own file.
    if (version > 0 && version != now) {
      empty.clear();
    }
    version = now;
  }
}
