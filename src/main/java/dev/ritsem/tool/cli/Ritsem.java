package dev.ritsem.tool.cli;

import dev.ritsem.tool.cli.CommandGroup.Member;
import dev.ritsem.tool.cli.backup.BackupCommand;
import dev.ritsem.tool.cli.backup.RestoreCommand;
import dev.ritsem.tool.cli.cluster.BalanceCommand;
import dev.ritsem.tool.cli.cluster.CanRestartCommand;
import dev.ritsem.tool.cli.cluster.DebugCommand;
import dev.ritsem.tool.cli.cluster.DisksCommand;
import dev.ritsem.tool.cli.cluster.DrainCommand;
import dev.ritsem.tool.cli.cluster.ElectCommand;
import dev.ritsem.tool.cli.cluster.FindCommand;
import dev.ritsem.tool.cli.cluster.MoveCommand;
import dev.ritsem.tool.cli.cluster.ResendCommand;
import dev.ritsem.tool.cli.cluster.SchemasCommand;
import dev.ritsem.tool.cli.cluster.TailCommand;
import dev.ritsem.tool.cli.cluster.TopCommand;
import dev.ritsem.tool.cli.cluster.VerifyCommand;
import dev.ritsem.tool.cli.cluster.VotersCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Failures;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.connect.ConnectCommand;
import dev.ritsem.tool.cli.connect.MirrorCommand;
import dev.ritsem.tool.cli.group.GroupsCommand;
import dev.ritsem.tool.cli.link.LinkCommand;
import dev.ritsem.tool.cli.node.demo.BenchCommand;
import dev.ritsem.tool.cli.node.demo.DemoCommand;
import dev.ritsem.tool.cli.node.dump.LogCommand;
import dev.ritsem.tool.cli.node.process.ClusterCommand;
import dev.ritsem.tool.cli.node.process.JoinCommand;
import dev.ritsem.tool.cli.node.process.LeaveCommand;
import dev.ritsem.tool.cli.node.process.LeavingNodes;
import dev.ritsem.tool.cli.node.process.NodeProcess;
import dev.ritsem.tool.cli.node.process.RebuildQuorumCommand;
import dev.ritsem.tool.cli.node.process.ReleaseCommand;
import dev.ritsem.tool.cli.node.process.StartCommand;
import dev.ritsem.tool.cli.node.process.StopCommand;
import dev.ritsem.tool.cli.node.process.TakeoverCommand;
import dev.ritsem.tool.cli.output.Console;
import dev.ritsem.tool.cli.output.SafeWriter;
import dev.ritsem.tool.cli.output.StandardOutput;
import dev.ritsem.tool.cli.plan.ApplyCommand;
import dev.ritsem.tool.cli.plan.ExportCommand;
import dev.ritsem.tool.cli.plan.PlanCommand;
import dev.ritsem.tool.cli.record.ConsumeCommand;
import dev.ritsem.tool.cli.record.ProduceCommand;
import dev.ritsem.tool.cli.secure.AclsCommand;
import dev.ritsem.tool.cli.secure.QuotasCommand;
import dev.ritsem.tool.cli.secure.SecureCommand;
import dev.ritsem.tool.cli.secure.TokensCommand;
import dev.ritsem.tool.cli.secure.UsersCommand;
import dev.ritsem.tool.cli.topic.ConfigsCommand;
import dev.ritsem.tool.cli.topic.TopicsCommand;
import dev.ritsem.tool.cli.transaction.TransactionsCommand;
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
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The root of the command line: finds the command, runs it, and turns failures into exit codes. */
@Command(
    name = "ritsem",
    description = "A durable commit log that speaks Kafka's wire protocol.",
    customSynopsis = "ritsem COMMAND [OPTIONS]",
    footer = {
      "",
      "Try 'ritsem demo' or 'ritsem start --daemon'. 'ritsem help COMMAND' shows options and examples.",
      "Exit codes: 0 success; 1 failure; 2 invalid usage; 3 invalid setting; 4 a node failed to start;",
      "5 no broker responded; 6 a plan has changes."
    })
final class Ritsem extends RitsemCommand {
  static final List<CommandGroup> GROUPS =
      List.of(
          new CommandGroup(
              "Run nodes",
              List.of(
                  new Member("start", "Start a node.", console -> new StartCommand()),
                  new Member("stop", "Stop local nodes.", console -> new StopCommand()),
                  new Member(
                      "cluster", "Run a cluster on this machine.", console -> new ClusterCommand()),
                  new Member(
                      "settings", "List all node settings.", console -> new SettingsCommand()),
                  new Member("join", "Add a node to a cluster.", console -> new JoinCommand()),
                  new Member(
                      "leave",
                      "Decommission a node.",
                      console -> new LeaveCommand(new LeavingNodes())))),
          new CommandGroup(
              "Topics and records",
              List.of(
                  new Member("topics", "Manage topics.", TopicsCommand::new),
                  new Member("configs", "Manage dynamic configs.", console -> new ConfigsCommand()),
                  new Member("produce", "Write records to a topic.", ProduceCommand::new),
                  new Member("consume", "Read records from a topic.", ConsumeCommand::new),
                  new Member("tail", "Follow and filter records.", console -> new TailCommand()),
                  new Member(
                      "resend", "Resend a dead-letter record.", console -> new ResendCommand()),
                  new Member("groups", "Manage consumer groups.", console -> new GroupsCommand()),
                  new Member(
                      "transactions",
                      "Inspect and abort transactions.",
                      console -> new TransactionsCommand()),
                  new Member("schemas", "Manage schemas.", console -> new SchemasCommand()),
                  new Member("connect", "Run Kafka Connect.", console -> new ConnectCommand()))),
          new CommandGroup(
              "Monitor and troubleshoot",
              List.of(
                  new Member("health", "Diagnose problems.", console -> new HealthCommand()),
                  new Member("top", "Watch throughput and lag.", console -> new TopCommand()),
                  new Member("find", "Search the cluster by name.", console -> new FindCommand()),
                  new Member(
                      "verify", "Check replicas for corruption.", console -> new VerifyCommand()),
                  new Member("log", "Inspect segment files.", console -> new LogCommand()),
                  new Member("debug", "Collect a support bundle.", console -> new DebugCommand()))),
          new CommandGroup(
              "Maintain a cluster",
              List.of(
                  new Member(
                      "can-restart",
                      "Check if a restart is safe.",
                      console -> new CanRestartCommand()),
                  new Member("drain", "Move leadership off a node.", console -> new DrainCommand()),
                  new Member("move", "Reassign partitions.", console -> new MoveCommand()),
                  new Member(
                      "balance",
                      "Control the partition balancer.",
                      console -> new BalanceCommand()),
                  new Member("elect", "Elect partition leaders.", console -> new ElectCommand()),
                  new Member("disks", "Manage log directories.", console -> new DisksCommand()),
                  new Member(
                      "rebuild-quorum",
                      "Recover from a lost quorum.",
                      console -> new RebuildQuorumCommand()),
                  new Member(
                      "voters", "Manage the controller quorum.", console -> new VotersCommand()))),
          new CommandGroup(
              "Security and declarative configuration",
              List.of(
                  new Member(
                      "secure", "Set up TLS and authentication.", console -> new SecureCommand()),
                  new Member("users", "Manage SCRAM users.", UsersCommand::new),
                  new Member("acls", "Manage ACLs.", console -> new AclsCommand()),
                  new Member("quotas", "Manage client quotas.", console -> new QuotasCommand()),
                  new Member("tokens", "Manage delegation tokens.", console -> new TokensCommand()),
                  new Member(
                      "export", "Export configuration as YAML.", console -> new ExportCommand()),
                  new Member("plan", "Preview configuration changes.", PlanCommand::new),
                  new Member("apply", "Apply configuration files.", ApplyCommand::new))),
          new CommandGroup(
              "Migration and disaster recovery",
              List.of(
                  new Member(
                      "takeover", "Take over Kafka's data.", console -> new TakeoverCommand()),
                  new Member(
                      "link", "Copy topics with equal offsets.", console -> new LinkCommand()),
                  new Member(
                      "release-to-kafka",
                      "Hand the data back to Kafka.",
                      console -> new ReleaseCommand()),
                  new Member("mirror", "Mirror another cluster.", console -> new MirrorCommand()),
                  new Member("backup", "Back up a cluster.", console -> new BackupCommand()),
                  new Member(
                      "restore", "Restore from a backup.", console -> new RestoreCommand()))),
          new CommandGroup(
              "Other",
              List.of(
                  new Member("demo", "Run a self-contained demo.", console -> new DemoCommand()),
                  new Member(
                      "bench", "Measure throughput and latency.", console -> new BenchCommand()),
                  new Member(
                      "completion", "Set up shell completion.", console -> new CompletionCommand()),
                  new Member("version", "Show the version.", console -> new VersionCommand()))));

  // Only the command that is called is instantiated: reading the annotations of all commands
  // would noticeably delay the start of a node.
  private static final Map<String, Function<Console, RitsemCommand>> COMMANDS =
      new LinkedHashMap<>();

  static {
    for (CommandGroup group : GROUPS) {
      for (Member member : group.members()) {
        COMMANDS.put(member.name(), member.factory());
      }
    }
    COMMANDS.put(WarmUpCommand.NAME, console -> new WarmUpCommand());
  }

  /** Examples and exit codes are written for this width, and must not be broken. */
  private static final int HELP_COLUMNS = 100;

  private static final String HELP = "help";

  private static final Set<String> USING_BROKERS =
      Set.of(
          "health",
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
            : allCommands(console);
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

  /** The model of the whole command line. */
  static CommandLine allCommands(Console console) {
    CommandLine root = commandLine(console, List.copyOf(COMMANDS.keySet()));
    root.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_OPTION_LIST);
    root.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
    root.getHelpSectionMap()
        .put(
            UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
            help ->
                GROUPS.stream().map(CommandGroup::help).collect(Collectors.joining("", "\n", "")));
    return root;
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
                .description("Show the version and exit.")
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
