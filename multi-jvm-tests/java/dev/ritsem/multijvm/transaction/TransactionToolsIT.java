package dev.ritsem.multijvm.transaction;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.KafkaSegmentDump;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.RealNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compatibility with Apache Kafka's {@code kafka-transactions}, and its dump tool with the
 * transaction decoder.
 */
@Tag("pre-merge")
@Timeout(600)
class TransactionToolsIT {
  private static final String TRANSACTIONS = "org.apache.kafka.tools.TransactionsCommand";
  private static final String DUMP = "org.apache.kafka.tools.DumpLogSegments";
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension final RealNodes nodes = new RealNodes();

  private final ExternalProgram tools = ExternalProgram.of("kafka-tools-4.4.0");

  @Test
  void transactionsAreListedDescribedSearchedAndAborted(@TempDir Path directory) {
    RealNode node = nodes.start(directory, TransactionalTopic.watchful());
    TransactionalTopic topic = TransactionalTopic.create(node, "tools", 1);
    try (KafkaProducer<byte[], byte[]> producer = TransactionalTopic.initialized(node, "tool-id")) {
      producer.beginTransaction();
      topic.sendToAll(producer, "never seen");

      assertThat(row(node, "list")).matches("tool-id\\s+1\\s+\\d+\\s+Ongoing");
      assertThat(row(node, "describe", "--transactional-id", "tool-id"))
          .contains(
              "tool-id", "Ongoing", Integer.toString(TransactionalTopic.PATIENT_MS), "tools-0");
      assertThat(row(node, "describe-producers", "--topic", "tools", "--partition", "0"))
          .endsWith("0");
      assertThat(rows(node, "find-hanging", "--broker-id", "1", "--max-transaction-timeout", "0"))
          .isEmpty();
      tools
          .run(
              TRANSACTIONS,
              "--bootstrap-server",
              node.bootstrap(),
              "abort",
              "--topic",
              "tools",
              "--partition",
              "0",
              "--start-offset",
              "0")
          .mustSucceed();
      topic.awaitQuiet();
      assertThat(topic.values(0, READ_COMMITTED)).isEmpty();
    }
  }

  @Test
  void theDumpToolReadsTheCoordinatorsRecords(@TempDir Path directory) throws IOException {
    RealNode node = nodes.start(directory, TransactionalTopic.watchful());
    TransactionalTopic topic = TransactionalTopic.create(node, "dumped", 2);
    try (KafkaProducer<byte[], byte[]> producer = TransactionalTopic.initialized(node, "dump-id");
        Admin admin = Clients.admin(node)) {
      for (boolean isCommitted : new boolean[] {true, false}) {
        producer.beginTransaction();
        topic.sendToAll(producer, "value");
        if (isCommitted) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
      Deadline.in(LIMIT)
          .await(
              "the last transaction is complete",
              () ->
                  TransactionAdminIT.description(admin, "dump-id").state()
                      == TransactionState.COMPLETE_ABORT);
    }
    node.stop();

    String dump =
        tools
            .run(
                DUMP,
                "--transaction-log-decoder",
                "--deep-iteration",
                "--files",
                transactionLogs(node))
            .mustSucceed()
            .out();
    // The next one aborts in the next epoch. It is noted once or twice that one is ongoing: the
    // client may send its two records apart.
    assertThat(statesAndEpochs(dump))
        .containsExactly(
            "Empty in 0",
            "Ongoing in 0",
            "PrepareCommit in 1",
            "CompleteCommit in 1",
            "Ongoing in 1",
            "PrepareAbort in 2",
            "CompleteAbort in 2");
    for (int p = 0; p < 2; p++) {
      // Two records and the marker that ended each of their transactions.
      assertThat(KafkaSegmentDump.check(node.logDirectory().resolve("dumped-" + p))).isEqualTo(4);
    }
  }

  /**
   * What the decoder prints of each state of the transactional id, in order; repeated ones once.
   */
  private static List<String> statesAndEpochs(String dump) {
    Pattern status = Pattern.compile("\"transactionStatus\":\"(\\w+)\"");
    Pattern epoch = Pattern.compile("\"producerEpoch\":(\\d+)");
    List<String> states = new ArrayList<>();
    for (String line : dump.lines().filter(one -> one.contains("\"dump-id\"")).toList()) {
      String state = value(status, line) + " in " + value(epoch, line);
      if (states.isEmpty() || !states.getLast().equals(state)) {
        states.add(state);
      }
    }
    return states;
  }

  private static String value(Pattern field, String line) {
    Matcher found = field.matcher(line);
    assertThat(found.find()).as(line).isTrue();
    return found.group(1);
  }

  /** All segments of the topic in which something was written. */
  private static String transactionLogs(RealNode node) throws IOException {
    try (Stream<Path> files = Files.walk(node.logDirectory())) {
      return files
          .filter(file -> file.getFileName().toString().endsWith(".log"))
          .filter(file -> file.toString().contains("/__transaction_state-"))
          .filter(file -> file.toFile().length() > 0)
          .map(Path::toString)
          .collect(Collectors.joining(","));
    }
  }

  /** The one row that the tool prints below its heading. */
  private String row(RealNode node, String... arguments) {
    List<String> rows = rows(node, arguments);
    assertThat(rows).hasSize(1);
    return rows.get(0).strip();
  }

  private List<String> rows(RealNode node, String... arguments) {
    List<String> all = new ArrayList<>(List.of("--bootstrap-server", node.bootstrap()));
    all.addAll(List.of(arguments));
    return tools
        .run(TRANSACTIONS, all.toArray(String[]::new))
        .mustSucceed()
        .out()
        .lines()
        .skip(1)
        .filter(line -> !line.isBlank())
        .toList();
  }
}
