package dev.ritsem.client.admin;

import java.util.List;

/**
 * The health of a cluster, as {@code ritsem health} shows it.
 *
 * @param status the severity of the worst problem
 * @param summary one sentence about the worst problem, or that there is none
 * @param problems the worst first
 * @param topics the number of topics
 * @param partitions the number of partitions
 * @param controller the id of the active controller's node; -1 if there is none
 */
public record Health(
    Status status,
    String summary,
    List<Problem> problems,
    List<Node> nodes,
    int topics,
    int partitions,
    int controller) {
  /** The severity of a problem, in ascending order. */
  public enum Status {
    /** Everything works. A problem with this severity is only a note. */
    HEALTHY,

    /** No problem is known, but some part of the cluster could not be checked. */
    UNKNOWN,

    /** Everything is served, but one more failure could change that. */
    DEGRADED,

    /** Some records cannot be written or read. */
    FAILING
  }

  /**
   * A problem of the cluster.
   *
   * @param kind a stable name for programs, for example {@code offline-partitions}
   * @param count the number of affected partitions, nodes or groups
   * @param text the problem in one sentence
   * @param examples the names of up to ten affected partitions, nodes or groups
   * @param next what an operator should do
   */
  public record Problem(
      Status severity, String kind, int count, String text, List<String> examples, String next) {}

  /**
   * A node of the cluster.
   *
   * @param address its listener, as {@code host:port}
   * @param controller whether it runs the active controller
   * @param leads the number of partitions that it leads
   * @param replicas the number of replicas that it hosts
   * @param restart whether it can be restarted now
   */
  public record Node(
      int id,
      String address,
      boolean up,
      boolean controller,
      int leads,
      int replicas,
      RestartCheck restart) {}
}
