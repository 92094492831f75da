package dev.ritsem.cli.transaction;

import dev.ritsem.cli.tool.ConnectionOptions;
import dev.ritsem.cli.tool.RitsemCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows transactions and aborts hanging ones; Kafka's subcommands and option names. */
@Command(
    name = "transactions",
    description = "List and describe transactions, find those that hang, and abort them.",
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
      "Readers that see only what is committed stop at the first open transaction of a partition.",
      "One hangs if its coordinator does not know of it, and so will never end it.",
      "",
      "Examples:",
      "  ritsem transactions list --state Ongoing",
      "  ritsem transactions describe --transactional-id billing-1",
      "  ritsem transactions describe-producers --topic rides --partition 0",
      "  ritsem transactions find-hanging --topic rides",
      "  ritsem transactions abort --topic rides --partition 0 --start-offset 42",
      "  ritsem transactions terminate --transactional-id billing-1",
      "",
      "Exit codes: 0 done; 1 refused, not found, or a node did not respond; 2 wrong usage; 5 no",
      "broker answered."
    })
public final class TransactionsCommand extends RitsemCommand {
  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  /** The cluster, if given before the subcommand as in Kafka's tool. */
  ConnectionOptions connection() {
    return connection;
  }
}
