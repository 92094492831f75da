package dev.ritsem.node.internal.feature;

import akka.Done;
import akka.actor.typed.ActorRef;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The phases in which a node stops, in order. The steps of one phase run at the same time; a failed
 * step is logged and does not delay the others.
 */
public interface StopOrder {
  /** First: leaderships move to other brokers while this one still serves requests. */
  void onHandOver(String what, Supplier<CompletionStage<Done>> stop);

  /** Then: connections are no longer accepted, and the requests received are answered. */
  void onUnbind(String what, Supplier<CompletionStage<Done>> stop);

  /** Then: logs are closed, which nothing uses any more. */
  void onServiceStop(String what, Supplier<CompletionStage<Done>> stop);

  /**
   * Then, only if the actor system outlives the node: actors that hold threads or files stop, one
   * after the other, the last registered first.
   */
  void onSystemLeft(Supplier<List<ActorRef<?>>> actors);

  /** Last, also after a crash that skipped the phases; must not block. */
  void onEnd(Runnable release);
}
