package dev.ritsem.broker.replication.hosting;

import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.topic.AlterPartitionResult;
import dev.ritsem.broker.metadata.topic.IsrProposal;
import dev.ritsem.broker.metadata.topic.TopicRequest;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterPartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportOfflineReplicas;
import dev.ritsem.broker.metadata.topic.TopicRequest.ReportOnlineReplicas;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A controller that replicas may ask for one thing: another ISR. */
@FunctionalInterface
public interface TestController {
  CompletionStage<List<AlterPartitionResult>> alterPartitions(List<IsrProposal> proposals);

  /** One that never answers. */
  static Controller silent() {
    return of(proposals -> new CompletableFuture<>());
  }

  /** Any other request is an error of the test. */
  static Controller of(TestController answers) {
    return ofRequests(request -> answers.alterPartitions(request.proposals()));
  }

  /** Like {@link #of}, for a test that looks at the whole request. */
  static Controller ofRequests(
      Function<AlterPartitions, CompletionStage<List<AlterPartitionResult>>> answers) {
    return new Controller() {
      @Override
      @SuppressWarnings("unchecked") // AlterPartitions names this type as its response
      public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
        if (request instanceof AlterPartitions proposed) {
          return (CompletionStage<R>) answers.apply(proposed);
        }
        if (request instanceof ReportOfflineReplicas
            || request instanceof ReportOnlineReplicas
            || request instanceof TopicRequest.ReportLogs
            || request instanceof TopicRequest.ReportDigests) {
          return new CompletableFuture<>();
        }
        throw new UnsupportedOperationException(request.toString());
      }
    };
  }
}
