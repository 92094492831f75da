package dev.ritsem.cli;

import dev.ritsem.cli.connect.ConnectCommand;
import dev.ritsem.cli.connect.MirrorCommand;
import dev.ritsem.cli.demo.BenchCommand;
import dev.ritsem.cli.demo.DemoCommand;
import dev.ritsem.cli.dump.LogCommand;
import dev.ritsem.cli.insight.BalanceCommand;
import dev.ritsem.cli.insight.CanRestartCommand;
import dev.ritsem.cli.insight.DebugCommand;
import dev.ritsem.cli.insight.DisksCommand;
import dev.ritsem.cli.insight.DoctorCommand;
import dev.ritsem.cli.insight.DrainCommand;
import dev.ritsem.cli.insight.ElectCommand;
import dev.ritsem.cli.insight.FindCommand;
import dev.ritsem.cli.insight.HealthCommand;
import dev.ritsem.cli.insight.LeaveCommand;
import dev.ritsem.cli.insight.MoveCommand;
import dev.ritsem.cli.insight.ResendCommand;
import dev.ritsem.cli.insight.SchemasCommand;
import dev.ritsem.cli.insight.TailCommand;
import dev.ritsem.cli.insight.TopCommand;
import dev.ritsem.cli.insight.VerifyCommand;
import dev.ritsem.cli.insight.VotersCommand;
import dev.ritsem.cli.insight.WhyCommand;
import dev.ritsem.cli.plan.ApplyCommand;
import dev.ritsem.cli.plan.ExportCommand;
import dev.ritsem.cli.plan.PlanCommand;
import dev.ritsem.cli.process.ClusterCommand;
import dev.ritsem.cli.process.JoinCommand;
import dev.ritsem.cli.process.LeavingNodes;
import dev.ritsem.cli.process.NodeProcess;
import dev.ritsem.cli.process.ReleaseCommand;
import dev.ritsem.cli.process.StartCommand;
import dev.ritsem.cli.process.StatusCommand;
import dev.ritsem.cli.process.StopCommand;
import dev.ritsem.cli.process.TakeoverCommand;
import dev.ritsem.cli.secure.AclsCommand;
import dev.ritsem.cli.secure.QuotasCommand;
import dev.ritsem.cli.secure.SecureCommand;
import dev.ritsem.cli.secure.TokensCommand;
import dev.ritsem.cli.secure.UsersCommand;
import dev.ritsem.cli.tool.ConfigsCommand;
import dev.ritsem.cli.tool.Console;
import dev.ritsem.cli.tool.ConsumeCommand;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.Failures;
import dev.ritsem.cli.tool.GroupsCommand;
import dev.ritsem.cli.tool.ProduceCommand;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.cli.tool.SafeWriter;
import dev.ritsem.cli.tool.StandardOutput;
import dev.ritsem.cli.tool.TopicsCommand;
import dev.ritsem.cli.transaction.TransactionsCommand;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;

/** The root of the command line: finds the command, runs it, and turns failures into exit codes. */
@Command(
    name = "ritsem",
    description = "A durable commit log that speaks Kafka's wire protocol.",
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Begin with:",
      "  ritsem demo              stream real files through a node of its own",
      "  ritsem start --daemon    one node on localhost:9092, data under ./data",
      "  ritsem cluster up        three nodes on localhost:9092 to 9094",
      "  ritsem help COMMAND      what a command can do, with examples",
      "",
      "Exit codes: 0 done; 1 tried and failed; 2 wrong usage; 3 a setting is unknown or not",
      "allowed; 4 a node could not start; 5 no broker answered; 6 a plan has changes."
    })
final class Ritsem extends RitsemCommand {
  // In the order of the help. Only the command that is called is made: reading the annotations of
  // all of them would be a noticeable part of a node's start.
  private static final Map<String, Function<Console, RitsemCommand>> COMMANDS =
      new LinkedHashMap<>();

  static {
    COMMANDS.put("start", console -> new StartCommand());
    COMMANDS.put("stop", console -> new StopCommand());
    COMMANDS.put("status", console -> new StatusCommand());
    COMMANDS.put("takeover", console -> new TakeoverCommand());
    COMMANDS.put("release-to-kafka", console -> new ReleaseCommand());
    COMMANDS.put("join", console -> new JoinCommand());
    COMMANDS.put("leave", console -> new LeaveCommand(new LeavingNodes()));
    COMMANDS.put("cluster", console -> new ClusterCommand());
    COMMANDS.put("secure", console -> new SecureCommand());
    COMMANDS.put("health", console -> new HealthCommand());
    COMMANDS.put("why", console -> new WhyCommand());
    COMMANDS.put("top", console -> new TopCommand());
    COMMANDS.put("tail", console -> new TailCommand());
    COMMANDS.put("find", console -> new FindCommand());
    COMMANDS.put("can-restart", console -> new CanRestartCommand());
    COMMANDS.put("drain", console -> new DrainCommand());
    COMMANDS.put("move", console -> new MoveCommand());
    COMMANDS.put("balance", console -> new BalanceCommand());
    COMMANDS.put("elect", console -> new ElectCommand());
    COMMANDS.put("disks", console -> new DisksCommand());
    COMMANDS.put("verify", console -> new VerifyCommand());
    COMMANDS.put("voters", console -> new VotersCommand());
    COMMANDS.put("doctor", console -> new DoctorCommand());
    COMMANDS.put("debug", console -> new DebugCommand());
    COMMANDS.put("topics", console -> new TopicsCommand());
    COMMANDS.put("produce", ProduceCommand::new);
    COMMANDS.put("consume", ConsumeCommand::new);
    COMMANDS.put("resend", console -> new ResendCommand());
    COMMANDS.put("schemas", console -> new SchemasCommand());
    COMMANDS.put("groups", console -> new GroupsCommand());
    COMMANDS.put("transactions", console -> new TransactionsCommand());
    COMMANDS.put("configs", console -> new ConfigsCommand());
    COMMANDS.put("users", UsersCommand::new);
    COMMANDS.put("acls", console -> new AclsCommand());
    COMMANDS.put("quotas", console -> new QuotasCommand());
    COMMANDS.put("tokens", console -> new TokensCommand());
    COMMANDS.put("connect", console -> new ConnectCommand());
    COMMANDS.put("mirror", console -> new MirrorCommand());
    COMMANDS.put("export", console -> new ExportCommand());
    COMMANDS.put("plan", PlanCommand::new);
    COMMANDS.put("apply", ApplyCommand::new);
    COMMANDS.put("log", console -> new LogCommand());
    COMMANDS.put("demo", console -> new DemoCommand());
    COMMANDS.put("bench", console -> new BenchCommand());
    COMMANDS.put("settings", console -> new SettingsCommand());
    COMMANDS.put(CompletionCommand.NAME, console -> new CompletionCommand());
    COMMANDS.put("version", console -> new VersionCommand());
    COMMANDS.put(WarmUpCommand.NAME, console -> new WarmUpCommand());
  }

  /** Examples and exit codes are written for this width, and must not be broken. */
  private static final int HELP_COLUMNS = 100;

  private static final String HELP = "help";

  private static final Set<String> USING_BROKERS =
      Set.of(
          "health",
          "why",
          "top",
          "tail",
          "find",
          "can-restart",
          "drain",
          "move",
          "elect",
          "disks",
          "verify",
          "voters",
          "leave",
          "doctor",
          "debug",
          "topics",
          "produce",
          "consume",
          "resend",
          "schemas",
          "groups",
          "transactions",
          "configs",
          "users",
          "acls",
          "quotas",
          "tokens",
          "export",
          "plan",
          "apply");

  private Ritsem() {}

  /** Whether the command of this name is a client of a cluster. */
  static boolean usesBrokers(String command) {
    return USING_BROKERS.contains(command);
  }

  /**
   * Runs one command line.
   *
   * @return one of {@link ExitCode}
   */
  static int run(Console console, PrintWriter err, String... commandLineArguments) {
    String[] arguments = withoutHelpCommand(commandLineArguments);
    PrintWriter out =
        new PrintWriter(new OutputStreamWriter(console.out(), StandardCharsets.UTF_8));
    CommandLine commandLine =
        arguments.length > 0
                && COMMANDS.containsKey(arguments[0])
                && !arguments[0].equals(CompletionCommand.NAME)
            ? commandLine(console, List.of(arguments[0]))
            : commandLine(console, List.copyOf(COMMANDS.keySet()));
    commandLine.setOut(out).setErr(err);
    int exitCode = ExitCode.OK;
    try {
      exitCode = commandLine.execute(arguments);
      if (out.checkError()) {
        err.println("ritsem: cannot write to standard output");
        return ExitCode.FAILED;
      }
      return exitCode;
    } catch (StandardOutput.ReaderGoneException e) {
      return exitCode;
    }
  }

  /** Makes {@code help cluster up} what {@code cluster up --help} is. */
  private static String[] withoutHelpCommand(String[] arguments) {
    if (arguments.length < 2 || !arguments[0].equals(HELP)) {
      return arguments;
    }
    if (!COMMANDS.containsKey(arguments[1])) {
      // Without --help, which would show the help of the root instead of the slip.
      return new String[] {arguments[1]};
    }
    String[] same = Arrays.copyOfRange(arguments, 1, arguments.length + 1);
    same[same.length - 1] = "--help";
    return same;
  }

  private static CommandLine commandLine(Console console, List<String> names) {
    CommandLine root = new CommandLine(new Ritsem());
    for (String name : names) {
      CommandLine command =
          new CommandLine(Objects.requireNonNull(COMMANDS.get(name), name).apply(console));
      root.addSubcommand(name, command);
    }
    addHelp(root);
    if (names.size() > 1) {
      root.addSubcommand(HELP, new CommandLine.HelpCommand());
    }
    return root.setCaseInsensitiveEnumValuesAllowed(true)
        // Clients choose names, and one like @secure/admin.properties must not be read as a file.
        .setExpandAtFiles(false)
        .setUsageHelpWidth(HELP_COLUMNS)
        .setUsageHelpLongOptionsMaxWidth(32)
        .setParameterExceptionHandler(new WrongUsage())
        .setExecutionExceptionHandler(new Failure());
  }

  private static void addHelp(CommandLine command) {
    command
        .getCommandSpec()
        .addOption(
            OptionSpec.builder("-h", "--help")
                .type(boolean.class)
                .usageHelp(true)
                .description("Show this help and exit.")
                .build());
    command
        .getCommandSpec()
        .version(VersionCommand.text())
        .addOption(
            OptionSpec.builder("--version")
                .type(boolean.class)
                .versionHelp(true)
                .description("Show the version and leave.")
                .build());
    // A command with another name is there twice.
    command.getSubcommands().values().stream().distinct().forEach(Ritsem::addHelp);
  }

  @Override
  public Integer call() {
    commandLine().usage(commandLine().getOut());
    return ExitCode.OK;
  }

  // No lambda, for the reason that WrongUsage gives.
  private static final class Failure implements CommandLine.IExecutionExceptionHandler {
    @Override
    public int handleExecutionException(
        Exception thrown, CommandLine at, CommandLine.ParseResult parsed) {
      at.getOut().flush();
      boolean verbose = at.getCommand() instanceof RitsemCommand command && command.verbose();
      return Failures.report(
          at.getCommandSpec().qualifiedName(),
          NodeProcess.withExitCode(thrown),
          verbose,
          new SafeWriter(at.getErr(), /* flushesLines= */ true));
    }
  }
}
