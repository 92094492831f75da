import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.stream.javadsl.Source;
import ch.qos.logback.classic.Level;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.connection.ToolActorSystem;
import dev.ritsem.tool.cli.node.demo.DemoNode;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.LogOutput;
import dev.ritsem.tool.cli.output.OutputOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Measures the start of a node in a program. The launcher runs it with Ritsem's class path and
 * class archive, and it is compiled as it starts.
 */
@Command(
    name = "ritsem bench embedded",
    mixinStandardHelpOptions = true,
    usageHelpWidth = 100,
    description =
        "Start nodes in this process, one after the other, and print how long each took from the start"
            + " to the first acknowledged record of an in-process stream.",
    footer = {
      "",
      "The first node is the cold one: it pays for loading the classes, and for the actor system of",
      "the stream. Each node creates the record's topic too.",
      "",
      "Exit codes: 0 measured; 1 a record was not acknowledged."
    })
final class EmbeddedStart extends RitsemCommand {
  private static final double NANOS_PER_MS = 1e6;

  @Mixin private OutputOption format = new OutputOption();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of nodes, at least 2 (default: 11).")
  private int rounds = 11;

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new EmbeddedStart())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    LogOutput.toConsole(Level.WARN);
    long[] nanos = new long[Math.max(2, rounds)];
    // The first node starts while the stream's actor system does, as in a program that needs both.
    long begin = System.nanoTime();
    Path data = Files.createTempDirectory("ritsem-embedded-");
    CompletionStage<RitsemNode> first = start(data);
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "embedded", ToolActorSystem.config());
    try {
      nanos[0] = firstRecord(first, data, system, begin);
      for (int i = 1; i < nanos.length; i++) {
        Path next = Files.createTempDirectory("ritsem-embedded-");
        long beginNext = System.nanoTime();
        nanos[i] = firstRecord(start(next), next, system, beginNext);
      }
    } finally {
      ToolActorSystem.stop(system);
    }
    tell(nanos);
    return ExitCode.OK;
  }

  private static CompletionStage<RitsemNode> start(Path data) {
    return RitsemNode.start(
        Map.of("listeners", "PLAINTEXT://127.0.0.1:0", "log.dirs", data.toString()));
  }

  private static long firstRecord(
      CompletionStage<RitsemNode> starting, Path data, ActorSystem<Void> system, long begin)
      throws Exception {
    RitsemNode node = starting.toCompletableFuture().get();
    try {
      Source.single(new ProducerRecord<String, String>("demo", "first"))
          .runWith(
              Producer.sink(
                  ProducerSettings.create(new StringSerializer(), new StringSerializer())
                      .withConnector(node.inProcess())),
              system)
          .toCompletableFuture()
          .get();
      return System.nanoTime() - begin;
    } finally {
      node.stop().toCompletableFuture().get();
      DemoNode.deleteTree(data);
    }
  }

  private void tell(long[] nanos) {
    double coldMs = nanos[0] / NANOS_PER_MS;
    long[] warm = Arrays.copyOfRange(nanos, 1, nanos.length);
    Arrays.sort(warm);
    double medianMs = warm[warm.length / 2] / NANOS_PER_MS;
    double longestMs = warm[warm.length - 1] / NANOS_PER_MS;
    if (!format.isTable()) {
      format.print(
          new JsonObject()
              .with("coldMs", Math.round(coldMs))
              .with("warmMedianMs", Math.round(medianMs))
              .with("warmLongestMs", Math.round(longestMs))
              .with("warmRounds", warm.length));
      return;
    }
    out()
        .printf(
            Locale.ROOT,
            "start to first acknowledged record, in-process: cold %.0f ms; warm %.0f ms (median of %d), at most %.0f ms%n",
            coldMs,
            medianMs,
            warm.length,
            longestMs);
    out().flush();
  }
}
