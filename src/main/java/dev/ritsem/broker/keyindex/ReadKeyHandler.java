package dev.ritsem.broker.keyindex;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.handler.LeaderConfirmation;
import dev.ritsem.broker.server.handler.PartitionLookup;
import dev.ritsem.broker.server.handler.RequestDeadline;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.KeySequences;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The handler of {@code ReadKey}: returns a page of a key's committed records. Thread-safe. */
public final class ReadKeyHandler {
  /** The client's connection serves no other request meanwhile. */
  private static final long TIMEOUT_MS = 5_000;

  private final PartitionLookup partitions;
  private final LeaderConfirmation confirmation;
  private final FairExecutor readers;

  /**
   * @param readers read and encode pages; their number and their queue must be bounded
   */
  public ReadKeyHandler(
      PartitionLookup partitions, LeaderConfirmation confirmation, Executor readers) {
    this.partitions = partitions;
    this.confirmation = confirmation;
    this.readers = FairExecutor.inOrder(readers);
  }

  /**
   * The caller has checked the ACL.
   *
   * @param owner accounts take turns
   */
  public CompletionStage<KeyPage> read(KeyRead read, RequestContext context, String owner) {
    Partition partition = partitions.byName(read.topic(), read.partition());
    if (!partition.view().config().hasKeyIndex()) {
      throw new WireException(
          ErrorCode.INVALID_TOPIC_EXCEPTION,
          "Topic %s has no key index. Create a topic with %s=true."
              .formatted(read.topic(), KeySequences.TOPIC_CONFIG));
    }
    CompletionStage<Optional<KeyPage>> page =
        KeyIndexExtension.find(partition, read)
            .thenCompose(
                found ->
                    confirmation
                        .confirm(found.claim())
                        .thenCompose(confirmed -> readInTurn(found.page(), owner)));
    return RequestDeadline.within(TIMEOUT_MS, context, page, Optional.empty())
        .thenApply(
            inTime ->
                counted(
                    partition,
                    inTime.orElseThrow(() -> new WireException(ErrorCode.REQUEST_TIMED_OUT))));
  }

  private CompletionStage<Optional<KeyPage>> readInTurn(LocatedPage located, String owner) {
    CompletableFuture<Optional<KeyPage>> page = new CompletableFuture<>();
    Runnable refuse =
        () ->
            page.completeExceptionally(
                new WireException(
                    ErrorCode.REQUEST_TIMED_OUT, "Too many reads by key are pending"));
    return page.completeAsync(
        () -> Optional.of(located.read()), task -> readers.executeOrShed(owner, task, refuse));
  }

  private static KeyPage counted(Partition partition, KeyPage page) {
    long bytes =
        page.records().stream()
            .mapToLong(record -> record.value() == null ? 0 : record.value().length)
            .sum();
    partition.metrics().count(BrokerTopicMetrics.Event.BYTES_OUT, bytes);
    partition.readBytes().add(bytes);
    return page;
  }
}
