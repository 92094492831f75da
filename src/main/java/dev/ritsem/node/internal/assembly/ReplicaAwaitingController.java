package dev.ritsem.node.internal.assembly;

import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreatePartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.replication.Replicas;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A controller that reports a topic or partition as created only when the replicas of this broker
 * have started. A client may produce at once after that: without a leader, records with acks=0
 * would be lost, and pipelined ones without idempotence stored out of order.
 */
public record ReplicaAwaitingController(
    Controller controller, ImagePublisher images, Replicas replicas) implements Controller {
  /** After that the response is sent without the replicas; clients have to retry. */
  private static final Duration FOLLOW_LIMIT = Duration.ofSeconds(5);

  @Override
  public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
    CompletionStage<R> response = controller.ask(request, timeout);
    boolean creates = request instanceof CreateTopics || request instanceof CreatePartitions;
    return creates ? followed(response) : response;
  }

  @Override
  public Controller onBehalfOf(String client, String account) {
    return new ReplicaAwaitingController(controller.onBehalfOf(client, account), images, replicas);
  }

  private <R> CompletionStage<R> followed(CompletionStage<R> created) {
    return created.thenCompose(response ->
        replicas
            .following(images.current().version())
            .toCompletableFuture()
            .orTimeout(FOLLOW_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
            .handle((done, late) -> response));
  }
}
