package dev.ritsem.node.internal.cluster;

/** The failure of joining a cluster that rejects this node; the message has the reason. */
public final class ClusterRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ClusterRefusedException(String message) {
    super(message);
  }
}
