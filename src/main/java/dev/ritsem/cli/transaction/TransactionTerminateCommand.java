package dev.ritsem.cli.transaction;

import dev.ritsem.cli.tool.ClientSession;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.JsonObject;
import dev.ritsem.cli.tool.ToolException;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import picocli.CommandLine.Command;

/** Ends the open transaction of a producer that is gone. */
@Command(
    name = "terminate",
    description = "Abort the open transaction of a transactional ID and fence its producer.")
final class TransactionTerminateCommand extends TransactionalIdSubcommand {
  @Override
  int run(ClientSession session, String transactionalId, TransactionDescription found) {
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
