package dev.ritsem.node.internal.feature;

import akka.actor.typed.ActorRef;
import dev.ritsem.broker.metadata.history.HistoryRecorder;
import dev.ritsem.broker.supervision.SupervisionTree;

/** The history of the cluster's changes, which the node with the controller records. */
public final class HistoryFeature implements Feature {
  @Override
  public void start(NodeContext node) {
    HistoryRecorder recorder =
        new HistoryRecorder(
            node.nodeId(), node.clock(), node.configuration().effective().dynamic());
    ActorRef<HistoryActor.Command> actor =
        SupervisionTree.of(node.system())
            .spawn(HistoryActor.create(recorder, node.images(), node.controller()), "history");
    var subscription =
        node.images().subscribe(image -> actor.tell(new HistoryActor.Published(image)));
    node.shutdown().onEnd(subscription::cancel);
    node.shutdown().onEnd(() -> actor.tell(new HistoryActor.Stop()));
  }
}
