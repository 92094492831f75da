package dev.ritsem.tool.cli.transaction;

import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.OutputOption;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/** Base of the subcommands for transactions: the cluster and the output format. */
abstract class TransactionsSubcommand extends RitsemCommand {
  /** The text of Kafka's tool for a missing value. */
  static final String NONE = "None";

  @ParentCommand private TransactionsCommand parent = new TransactionsCommand();

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Mixin private OutputOption output = new OutputOption();

  final OutputOption output() {
    return output;
  }

  abstract int run(ClusterSession session);

  @Override
  public final Integer call() {
    boolean own = connection.isGiven() || !parent.connection().isGiven();
    try (ClusterSession session = ClusterSession.open(own ? connection : parent.connection())) {
      return run(session);
    }
  }
}
