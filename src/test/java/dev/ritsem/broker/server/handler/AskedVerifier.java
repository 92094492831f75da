package dev.ritsem.broker.server.handler;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.coordinator.transaction.TransactionVerifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A coordinator that records requests, and answers when a test calls it. */
public final class AskedVerifier implements TransactionVerifier {
  private final List<Question> questions = new ArrayList<>();

  /** The recorded requests. */
  public record Question(
      String transactionalId,
      long producerId,
      short producerEpoch,
      Set<TopicPartition> partitions,
      boolean verifyOnly,
      CompletableFuture<Map<TopicPartition, ErrorCode>> answer) {
    /** The same for all partitions. */
    public void answer(ErrorCode error) {
      Map<TopicPartition, ErrorCode> all = new HashMap<>();
      partitions.forEach(partition -> all.put(partition, error));
      answer.complete(all);
    }
  }

  public List<Question> questions() {
    return questions;
  }

  public Question last() {
    return questions.getLast();
  }

  @Override
  public CompletionStage<Map<TopicPartition, ErrorCode>> addOrVerify(
      String account,
      String transactionalId,
      long producerId,
      short producerEpoch,
      Set<TopicPartition> partitions,
      boolean verifyOnly) {
    Question question =
        new Question(
            transactionalId,
            producerId,
            producerEpoch,
            Set.copyOf(partitions),
            verifyOnly,
            new CompletableFuture<>());
    questions.add(question);
    return question.answer();
  }
}
