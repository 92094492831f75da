package dev.ritsem.tool.cli.transaction;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.Columns;
import java.util.List;
import java.util.OptionalInt;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Describes the producers that a partition remembers. */
@Command(
    name = "describe-producers",
    description = "Show the producers of a partition and their open transactions.")
final class ProducersDescribeCommand extends TransactionsSubcommand {
  private static final Columns<ProducerState> COLUMNS =
      new Columns<ProducerState>()
          .with("ProducerId", "producerId", ProducerState::producerId)
          .with("ProducerEpoch", "producerEpoch", ProducerState::producerEpoch)
          .with(
              "LatestCoordinatorEpoch",
              "coordinatorEpoch",
              producer -> producer.coordinatorEpoch().orElse(-1))
          .with("LastSequence", "lastSequence", ProducerState::lastSequence)
          .with("LastTimestamp", "lastTimestamp", ProducerState::lastTimestamp)
          .with(
              "CurrentTransactionStartOffset",
              "transactionStartOffset",
              ProducerState::currentTransactionStartOffset);

  @Option(names = "--topic", paramLabel = "NAME", required = true, description = "The topic.")
  private String topic = "";

  @Option(
      names = "--partition",
      paramLabel = "P",
      required = true,
      description = "The partition number.")
  private int partition;

  @Option(
      names = "--broker-id",
      paramLabel = "ID",
      description = "Show the state of this replica (default: the leader).")
  private @Nullable Integer brokerId;

  @Override
  int run(ClusterSession session) {
    OptionalInt broker = brokerId == null ? OptionalInt.empty() : OptionalInt.of(brokerId);
    List<ProducerState> found =
        session.request(
            admin -> admin.describeProducers(new TopicPartition(topic, partition), broker));
    COLUMNS.print(found, output(), out());
    return ExitCode.OK;
  }
}
