package dev.ritsem.tool.cli.transaction;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.JsonObject;
import java.util.OptionalInt;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Aborts a transaction in one partition. */
@Command(
    name = "abort",
    description =
        "Abort a hanging transaction in one partition. Select it by --start-offset, or by"
            + " --producer-id, --producer-epoch and --coordinator-epoch.")
final class TransactionAbortCommand extends TransactionsSubcommand {
  @Option(names = "--topic", paramLabel = "NAME", required = true, description = "The topic.")
  private String topic = "";

  @Option(
      names = "--partition",
      paramLabel = "P",
      required = true,
      description = "The partition number.")
  private int partition;

  @Option(
      names = "--start-offset",
      paramLabel = "OFFSET",
      description = "First offset of the transaction.")
  private @Nullable Long startOffset;

  @Option(
      names = "--producer-id",
      paramLabel = "ID",
      description = "Producer ID of the transaction.")
  private @Nullable Long producerId;

  @Option(names = "--producer-epoch", paramLabel = "EPOCH", description = "The producer's epoch.")
  private @Nullable Short producerEpoch;

  @Option(
      names = "--coordinator-epoch",
      paramLabel = "EPOCH",
      description = "The coordinator's epoch; -1 if unknown.")
  private @Nullable Integer coordinatorEpoch;

  @Override
  int run(ClusterSession session) {
    AbortTransactionSpec transaction = transaction(session);
    session.request(admin -> admin.abortTransaction(transaction));
    output()
        .report(
            "Aborted the transaction of producer %s, epoch %s, in %s."
                .formatted(
                    transaction.producerId(),
                    transaction.producerEpoch(),
                    transaction.topicPartition()),
            new JsonObject()
                .with("topic", transaction.topicPartition().topic())
                .with("partition", transaction.topicPartition().partition())
                .with("producerId", transaction.producerId())
                .with("producerEpoch", transaction.producerEpoch())
                .with("result", "aborted"));
    return ExitCode.OK;
  }

  private AbortTransactionSpec transaction(ClusterSession session) {
    TopicPartition where = new TopicPartition(topic, partition);
    if (startOffset != null) {
      return starting(session, where, startOffset);
    }
    if (producerId == null || producerEpoch == null || coordinatorEpoch == null) {
      throw new ToolException(
          ExitCode.USAGE,
          "select the transaction by --start-offset, or by --producer-id, --producer-epoch "
              + "and --coordinator-epoch");
    }
    return new AbortTransactionSpec(where, producerId, producerEpoch, known(coordinatorEpoch));
  }

  private static AbortTransactionSpec starting(
      ClusterSession session, TopicPartition where, long startOffset) {
    for (ProducerState producer :
        session.request(admin -> admin.describeProducers(where, OptionalInt.empty()))) {
      if (producer.currentTransactionStartOffset().orElse(-1) == startOffset) {
        return new AbortTransactionSpec(
            where,
            producer.producerId(),
            (short) producer.producerEpoch(),
            known(producer.coordinatorEpoch().orElse(-1)));
      }
    }
    throw new ToolException(
        ExitCode.FAILED,
        "no open transaction starts at offset %s of %s".formatted(startOffset, where));
  }

  /** A first transaction has no coordinator epoch; 0 is the lowest one. */
  private static int known(int coordinatorEpoch) {
    return Math.max(0, coordinatorEpoch);
  }
}
