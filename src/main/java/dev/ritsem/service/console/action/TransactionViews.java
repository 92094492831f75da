package dev.ritsem.service.console.action;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.client.Admin;
import dev.ritsem.wire.protocol.PartitionOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The transactional IDs that a user may describe. */
final class TransactionViews {
  /** Each row costs a request to its coordinator. */
  private static final int ROWS_MAX = 50;

  /** A transaction may have a hundred thousand partitions with long names. */
  private static final int PARTITIONS_MAX = 100;

  private static final int COORDINATOR_TIMEOUT_S = 5;

  private TransactionViews() {}

  /**
   * @param morePartitions how many are left out of {@code partitions}
   */
  record TransactionRow(
      String id,
      String state,
      int coordinator,
      long producerId,
      int producerEpoch,
      long timeoutMs,
      @Nullable Long startMs,
      List<String> partitions,
      int morePartitions) {
    static TransactionRow of(String id, TransactionDescription found) {
      long startMs = found.transactionStartTimeMs().orElse(-1);
      return new TransactionRow(
          id,
          found.state().toString(),
          found.coordinatorId(),
          found.producerId(),
          found.producerEpoch(),
          found.transactionTimeoutMs(),
          startMs < 0 ? null : startMs,
          found.topicPartitions().stream()
              .sorted(PartitionOrder.BY_NAME)
              .limit(PARTITIONS_MAX)
              .map(TopicPartition::toString)
              .toList(),
          Math.max(0, found.topicPartitions().size() - PARTITIONS_MAX));
    }
  }

  /**
   * @param missing the nodes and transactional IDs that could not be read
   */
  private record TransactionList(int total, List<TransactionRow> rows, Set<String> missing) {}

  /** Lists open transactions first. */
  static CompletionStage<?> list(HttpCall call, UserCluster cluster) {
    Admin admin = cluster.admin();
    ListTransactionsOptions options = new ListTransactionsOptions();
    call.parameter("search")
        .ifPresent(
            text -> options.filterOnTransactionalIdPattern("(?is).*" + Pattern.quote(text) + ".*"));
    Set<String> missing = new ConcurrentSkipListSet<>();
    return admin
        .listTransactionsByBroker(options)
        .thenCompose(byNode -> gather(byNode, "node ", missing))
        .thenApply(lists ->
            lists.stream()
                .flatMap(List::stream)
                .sorted(
                    Comparator.comparing(
                            (TransactionListing one) -> one.state() != TransactionState.ONGOING)
                        .thenComparing(TransactionListing::transactionalId))
                .map(TransactionListing::transactionalId)
                .toList())
        .thenCompose(ids -> describe(admin, ids, missing));
  }

  private static CompletionStage<TransactionList> describe(
      Admin admin, List<String> ids, Set<String> missing) {
    Map<String, CompletionStage<TransactionRow>> rows = new LinkedHashMap<>();
    for (String id : ids.subList(0, Math.min(ROWS_MAX, ids.size()))) {
      rows.put(id, admin.describeTransaction(id).thenApply(found -> TransactionRow.of(id, found)));
    }
    return gather(rows, "transactional ID ", missing)
        .thenApply(found -> new TransactionList(ids.size(), found, missing));
  }

  /**
   * Collects the results that arrive in time, and reports the rest in {@code missing}. The whole
   * fails if there is no memory for one.
   */
  private static <T> CompletionStage<List<T>> gather(
      Map<?, CompletionStage<T>> requests, String kind, Set<String> missing) {
    CompletionStage<List<T>> all = CompletableFuture.completedFuture(new ArrayList<>());
    for (Map.Entry<?, CompletionStage<T>> request : requests.entrySet()) {
      CompletionStage<Optional<T>> result =
          request
              .getValue()
              .thenApply(Optional::of)
              .toCompletableFuture()
              .orTimeout(COORDINATOR_TIMEOUT_S, TimeUnit.SECONDS)
              .exceptionally(failure -> {
                if (CompletionCause.of(failure) instanceof HttpException refusal) {
                  throw refusal;
                }
                String reason = CompletionCause.of(failure).getMessage();
                missing.add(
                    kind + request.getKey() + ": " + (reason == null ? "timed out" : reason));
                return Optional.empty();
              });
      all =
          all.thenCombine(
              result,
              (found, next) -> {
                next.ifPresent(found::add);
                return found;
              });
    }
    return all;
  }
}
