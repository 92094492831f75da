package dev.ritsem.tool.cli.transaction;

import dev.ritsem.base.time.SystemClock;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.TextTable;
import dev.ritsem.wire.protocol.PartitionOrder;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;

/** Describes one transactional id and its transaction. */
@Command(
    name = "describe",
    description = "Show the state of a transactional ID and its current transaction.")
final class TransactionDescribeCommand extends TransactionalIdSubcommand {
  @Override
  int run(ClusterSession session, String transactionalId, TransactionDescription found) {
    OptionalLong start = found.transactionStartTimeMs();
    OptionalLong duration =
        start.isEmpty() ? start : OptionalLong.of(SystemClock.INSTANCE.nowMs() - start.getAsLong());
    if (!output().isTable()) {
      output().print(json(transactionalId, found, duration));
    } else {
      print(transactionalId, found, duration);
    }
    return ExitCode.OK;
  }

  private void print(String transactionalId, TransactionDescription found, OptionalLong duration) {
    TextTable table =
        new TextTable(
            List.of(
                "CoordinatorId",
                "TransactionalId",
                "ProducerId",
                "ProducerEpoch",
                "TransactionState",
                "TransactionTimeoutMs",
                "CurrentTransactionStartTimeMs",
                "TransactionDurationMs",
                "TopicPartitions"));
    table.add(
        List.of(
            found.coordinatorId(),
            transactionalId,
            found.producerId(),
            found.producerEpoch(),
            found.state(),
            found.transactionTimeoutMs(),
            text(found.transactionStartTimeMs()),
            text(duration),
            found.topicPartitions().stream()
                .sorted(PartitionOrder.BY_NAME)
                .map(TopicPartition::toString)
                .collect(Collectors.joining(","))));
    table.print(out());
  }

  private static String text(OptionalLong number) {
    return number.isPresent() ? Long.toString(number.getAsLong()) : NONE;
  }

  private static JsonObject json(
      String transactionalId, TransactionDescription found, OptionalLong duration) {
    JsonObject json =
        new JsonObject()
            .with("transactionalId", transactionalId)
            .with("coordinator", found.coordinatorId())
            .with("producerId", found.producerId())
            .with("producerEpoch", found.producerEpoch())
            .with("state", found.state())
            .with("timeoutMs", found.transactionTimeoutMs());
    if (duration.isPresent()) {
      json.with("startTimeMs", found.transactionStartTimeMs().orElseThrow())
          .with("durationMs", duration.getAsLong());
    }
    return json.with(
        "partitions", found.topicPartitions().stream().sorted(PartitionOrder.BY_NAME).toList());
  }
}
