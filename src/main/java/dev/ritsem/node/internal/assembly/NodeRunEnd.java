package dev.ritsem.node.internal.assembly;

import akka.Done;
import java.util.concurrent.CompletionStage;

/** Ends a running node. */
public interface NodeRunEnd {
  /** Stops the node in order; completes when all its resources are released. */
  CompletionStage<Done> run();

  /** Ends the node as a crash would; completes when all its resources are released. */
  CompletionStage<Done> kill();

  /** Completes when the node has ended for any reason. */
  CompletionStage<Done> finished();
}
