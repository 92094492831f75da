package dev.ritsem.tool.cli.transaction;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.JsonObject;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import picocli.CommandLine.Command;

/** Ends the open transaction of a producer that is gone. */
@Command(
    name = "terminate",
    description = "Abort the open transaction of a transactional ID and fence its producer.")
final class TransactionTerminateCommand extends TransactionalIdSubcommand {
  @Override
  int run(ClusterSession session, String transactionalId, TransactionDescription found) {
    if (found.state() != TransactionState.ONGOING) {
      throw new ToolException(
          ExitCode.FAILED,
          "%s has no open transaction: its state is %s".formatted(transactionalId, found.state()));
    }
    session.request(admin -> admin.terminateTransaction(transactionalId));
    output()
        .report(
            "Aborted the transaction of %s.".formatted(transactionalId),
            new JsonObject().with("transactionalId", transactionalId).with("result", "aborted"));
    return ExitCode.OK;
  }
}
