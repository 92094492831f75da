package dev.ritsem.tool.cli.transaction;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import picocli.CommandLine.Option;

/** Base of the subcommands for one transactional id. */
abstract class TransactionalIdSubcommand extends TransactionsSubcommand {
  @Option(
      names = "--transactional-id",
      paramLabel = "NAME",
      required = true,
      description = "The transactional ID.")
  private String transactionalId = "";

  abstract int run(ClusterSession session, String transactionalId, TransactionDescription found);

  @Override
  final int run(ClusterSession session) {
    TransactionDescription found;
    try {
      found = session.request(admin -> admin.describeTransaction(transactionalId));
    } catch (TransactionalIdNotFoundException e) {
      throw new ToolException(
          ExitCode.FAILED,
          "there is no transactional id '%s' (ritsem transactions list shows them)"
              .formatted(transactionalId),
          e);
    }
    return run(session, transactionalId, found);
  }
}
