package dev.ritsem.multijvm;

import dev.ritsem.multijvm.CommandScript.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compatibility with every command-line tool of Apache Kafka with its usual options, and its
 * output. {@code external/kafka-tools.txt} is the script.
 */
@Tag("pre-merge")
class KafkaToolsIT {
  private static final Map<String, String> MAIN_CLASSES =
      Map.ofEntries(
          Map.entry("kafka-acls", "AclCommand"),
          Map.entry("kafka-broker-api-versions", "BrokerApiVersionsCommand"),
          Map.entry("kafka-client-metrics", "ClientMetricsCommand"),
          Map.entry("kafka-cluster", "ClusterTool"),
          Map.entry("kafka-configs", "ConfigCommand"),
          Map.entry("kafka-console-consumer", "consumer.ConsoleConsumer"),
          Map.entry("kafka-console-producer", "ConsoleProducer"),
          Map.entry("kafka-console-share-consumer", "consumer.ConsoleShareConsumer"),
          Map.entry("kafka-consumer-groups", "consumer.group.ConsumerGroupCommand"),
          Map.entry("kafka-consumer-perf-test", "ConsumerPerformance"),
          Map.entry("kafka-delegation-tokens", "DelegationTokenCommand"),
          Map.entry("kafka-delete-records", "DeleteRecordsCommand"),
          Map.entry("kafka-dump-log", "DumpLogSegments"),
          Map.entry("kafka-e2e-latency", "EndToEndLatency"),
          Map.entry("kafka-features", "FeatureCommand"),
          Map.entry("kafka-get-offsets", "GetOffsetShell"),
          Map.entry("kafka-groups", "GroupsCommand"),
          Map.entry("kafka-leader-election", "LeaderElectionCommand"),
          Map.entry("kafka-log-dirs", "LogDirsCommand"),
          Map.entry("kafka-metadata-quorum", "MetadataQuorumCommand"),
          Map.entry("kafka-producer-perf-test", "ProducerPerformance"),
          Map.entry("kafka-reassign-partitions", "reassign.ReassignPartitionsCommand"),
          Map.entry("kafka-share-consumer-perf-test", "ShareConsumerPerformance"),
          Map.entry("kafka-share-groups", "consumer.group.ShareGroupCommand"),
          Map.entry("kafka-storage", "kafka.tools.StorageTool"),
          Map.entry("kafka-streams-application-reset", "StreamsResetter"),
          Map.entry("kafka-streams-groups", "streams.StreamsGroupCommand"),
          Map.entry("kafka-topics", "TopicCommand"),
          Map.entry("kafka-transactions", "TransactionsCommand"),
          Map.entry("kafka-verifiable-consumer", "VerifiableConsumer"),
          Map.entry("kafka-verifiable-producer", "VerifiableProducer"),
          Map.entry("kafka-verifiable-share-consumer", "VerifiableShareConsumer"));

  @RegisterExtension static final RealNodes NODES = new RealNodes();
  @TempDir static Path directory;

  private final ExternalProgram tools = ExternalProgram.of("kafka-tools-4.4.0");

  @TestFactory
  Stream<DynamicTest> everyToolDoesItsWork() throws IOException {
    RealNode node =
        NODES.start(
            directory.resolve("data"),
            NodeOptions.defaults()
                .with(
                    "authorizer.class.name",
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .with("super.users", "User:ANONYMOUS"));
    Path script = Checkout.root().resolve("multi-jvm-tests/external/kafka-tools.txt");
    return CommandScript.parse(Files.readString(script)).stream()
        .map(step -> DynamicTest.dynamicTest(step.command(), () -> perform(step, node)));
  }

  private void perform(Step step, RealNode node) throws IOException {
    String command =
        step.command()
            .replace("@node", "--bootstrap-server " + node.bootstrap())
            .replace("@address", node.bootstrap())
            .replace("@dir", directory.toString())
            .replace("@logs", node.logDirectory().toString());
    if (command.equals("stop")) {
      node.stop();
    } else if (command.startsWith("file ")) {
      String[] file = command.split(" ", 3);
      Files.writeString(
          directory.resolve(file[1]), file.length > 2 ? file[2].replace("\\n", "\n") : "");
    } else {
      step.check(run(command.substring("$ ".length()), step.input()));
    }
  }

  private Verdict run(String command, String input) {
    List<String> words = CommandScript.words(command);
    String name =
        Objects.requireNonNull(MAIN_CLASSES.get(words.get(0)), () -> "no tool " + words.get(0));
    String main = name.startsWith("kafka.") ? name : "org.apache.kafka.tools." + name;
    String[] arguments = words.subList(1, words.size()).toArray(String[]::new);
    // This one sends its last records when its JVM ends.
    return name.equals("VerifiableProducer")
        ? tools.runAlone(main, arguments)
        : tools.runWithInput(input, main, arguments);
  }
}
