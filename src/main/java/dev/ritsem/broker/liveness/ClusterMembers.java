package dev.ritsem.broker.liveness;

import akka.actor.typed.javadsl.ActorContext;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.quorum.Voter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The members of the Akka cluster, as far as this node knows them. Thread-safe. */
public interface ClusterMembers {

  /**
   * One incarnation of a node.
   *
   * @param uid never reused
   * @param up whether it has joined completely and is not leaving
   * @param voter its address if it keeps a metadata journal; otherwise null
   */
  record Node(long uid, BrokerId id, boolean up, boolean reachable, @Nullable Voter voter) {}

  /** The receiver of changes. It is called on any thread and must not block. */
  interface Listener {
    /** A member has joined, or its status or reachability has changed. */
    void changed(Node node);

    /** A member was downed or has left. */
    void removed(long uid);
  }

  /** The uid of this node. */
  long selfUid();

  /** Ends the membership of this node, which then restarts. A controller on it moves. */
  void downSelf();

  /** All members that are neither down nor removed. */
  List<Node> all();

  /** Reports changes until the calling actor stops or this node leaves the cluster. */
  void watch(ActorContext<?> owner, Listener listener);
}
