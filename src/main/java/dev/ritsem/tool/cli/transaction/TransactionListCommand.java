package dev.ritsem.tool.cli.transaction;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.Columns;
import dev.ritsem.tool.cli.topic.PartialResponses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists the transactional ids. */
@Command(name = "list", description = "List transactional IDs and their states.")
final class TransactionListCommand extends TransactionsSubcommand {
  /** What is missing if a coordinator does not respond, or has no leader. */
  static final String LISTED = "the transactional ids of node %s";

  static final String SOME = "some transactional ids";

  private record Listed(int coordinator, TransactionListing transaction) {}

  private static final Columns<Listed> COLUMNS =
      new Columns<Listed>()
          .with("TransactionalId", "transactionalId", one -> one.transaction().transactionalId())
          .with("Coordinator", "coordinator", Listed::coordinator)
          .with("ProducerId", "producerId", one -> one.transaction().producerId())
          .with("TransactionState", "state", one -> one.transaction().state());

  @Option(
      names = "--state",
      paramLabel = "STATE,STATE",
      split = ",",
      hideParamSyntax = true,
      description = "List only transactions in these states, such as Ongoing or PrepareCommit.")
  private List<String> states = new ArrayList<>();

  @Option(
      names = "--producer-id",
      paramLabel = "ID,ID",
      split = ",",
      hideParamSyntax = true,
      description = "List only transactions with these producer IDs.")
  private List<Long> producerIds = new ArrayList<>();

  @Option(
      names = "--duration-filter",
      paramLabel = "MS",
      description = "List only transactions open for longer than this.")
  private @Nullable Long durationMs;

  @Option(
      names = "--transactional-id-pattern",
      paramLabel = "REGEX",
      description = "List only transactional IDs that fully match this regular expression.")
  private @Nullable String pattern;

  @Override
  int run(ClusterSession session) {
    ListTransactionsOptions options =
        new ListTransactionsOptions().filterStates(states()).filterProducerIds(producerIds);
    if (durationMs != null) {
      options.filterOnDuration(durationMs);
    }
    if (pattern != null) {
      options.filterOnTransactionalIdPattern(pattern);
    }
    PartialResponses responses = new PartialResponses(session, err());
    print(
        responses.await(LISTED, session.request(admin -> admin.listTransactionsByBroker(options))));
    responses.checkLeaders(SystemTopics.TRANSACTION_STATE, SOME);
    return responses.exitCode();
  }

  private List<TransactionState> states() {
    List<TransactionState> parsed =
        states.stream().map(String::trim).map(TransactionState::parse).toList();
    if (parsed.contains(TransactionState.UNKNOWN)) {
      throw new ToolException(
          ExitCode.USAGE,
          "unknown state in '%s'; valid states are %s"
              .formatted(
                  String.join(",", states),
                  Stream.of(TransactionState.values())
                      .filter(state -> state != TransactionState.UNKNOWN)
                      .map(TransactionState::toString)
                      .collect(Collectors.joining(", "))));
    }
    return parsed;
  }

  private void print(Map<Integer, List<TransactionListing>> found) {
    List<Listed> lines = new ArrayList<>();
    found.forEach((node, own) -> own.forEach(one -> lines.add(new Listed(node, one))));
    COLUMNS.print(lines, output(), out());
  }
}
