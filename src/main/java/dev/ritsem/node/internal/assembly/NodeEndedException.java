package dev.ritsem.node.internal.assembly;

/** The actor system ended during the start: the node was stopped, or downed by its cluster. */
public final class NodeEndedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  NodeEndedException() {
    super("the node was stopped during startup");
  }
}
