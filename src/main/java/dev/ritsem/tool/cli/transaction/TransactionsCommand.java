package dev.ritsem.tool.cli.transaction;

import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows transactions and aborts hanging ones; Kafka's subcommands and option names. */
@Command(
    name = "transactions",
    description = "List, describe and abort transactions, and find hanging transactions.",
    subcommands = {
      TransactionListCommand.class,
      TransactionDescribeCommand.class,
      ProducersDescribeCommand.class,
      HangingTransactionsCommand.class,
      TransactionAbortCommand.class,
      TransactionTerminateCommand.class
    },
    footer = {
      "",
      "Consumers with read_committed cannot read past the first open transaction in a partition.",
      "A hanging transaction is unknown to its coordinator, so it never completes.",
      "",
      "Examples:",
      "  ritsem transactions list --state Ongoing",
      "  ritsem transactions describe --transactional-id billing-1",
      "  ritsem transactions describe-producers --topic rides --partition 0",
      "  ritsem transactions find-hanging --topic rides",
      "  ritsem transactions abort --topic rides --partition 0 --start-offset 42",
      "  ritsem transactions terminate --transactional-id billing-1",
      "",
      "Exit codes: 0 success; 1 rejected, not found, or a node did not respond; 2 invalid usage;",
      "5 no broker responded."
    })
public final class TransactionsCommand extends RitsemCommand {
  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  /** The cluster, if given before the subcommand as in Kafka's tool. */
  ConnectionOptions connection() {
    return connection;
  }
}
