package dev.ritsem.node.feature;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import dev.ritsem.metadata.history.HistoryRecorder;

/** The history of the cluster's changes, which the node with the controller records. */
public final class HistoryFeature implements Feature {
  @Override
  public void start(NodeContext node) {
    HistoryRecorder recorder =
        new HistoryRecorder(
            node.nodeId(), node.clock(), node.configuration().effective().dynamic());
    ActorRef<HistoryActor.Command> actor =
        node.system()
            .systemActorOf(
                HistoryActor.create(recorder, node.images(), node.controller()),
                "history",
                Props.empty());
    var subscription =
        node.images().subscribe(image -> actor.tell(new HistoryActor.Published(image)));
    node.shutdown().onEnd(subscription::cancel);
    node.shutdown().onEnd(() -> actor.tell(new HistoryActor.Stop()));
  }
}
