package dev.ritsem.tool.cli.record;

import akka.Done;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Control;
import dev.ritsem.client.StartAt;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscription;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClientSettingsFile;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.Console;
import dev.ritsem.tool.cli.output.OutputOption;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints records; option names are those of Kafka's console consumer. */
@Command(
    name = "consume",
    description = "Print the records of a topic, starting at the end, an offset or a timestamp.",
    footer = {
      "",
      "Properties: print.key, print.value, print.timestamp, print.partition, print.offset,",
      "print.headers (true or false), key.separator, line.separator, headers.separator,",
      "null.literal; key.deserializer and value.deserializer (Kafka deserializer classes); and",
      "schema registry settings such as schema.registry.url and basic.auth.user.info.",
      "With --output json or yaml, bytes that are not valid UTF-8 appear in a base64 field.",
      "Unless you set a limit, the consumer runs until you press Ctrl-C.",
      "",
      "Examples:",
      "  ritsem consume --topic rides --from-beginning --max-messages 10",
      "  ritsem consume --topic rides --group billing --from-beginning",
      "  ritsem consume --topic rides --partition 0 --offset 42 --property print.key=true",
      "  ritsem consume --topic rides --from-time 2026-11-20T08:00:00Z --until-end --output json",
      "",
      "Exit codes: 0 the requested records were read; 1 failed; 5 no broker responded."
    })
public final class ConsumeCommand extends RitsemCommand {
  private static final String LAST_COMMIT_TIMEOUT_MS = "2000";

  /** Streams have no such setting, because they commit only what their program chooses. */
  private static final String AUTO_COMMIT = "enable.auto.commit";

  private final Console console;

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Mixin private OutputOption outputOption = new OutputOption();

  @Mixin private SchemaOption schemas = new SchemaOption();

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      required = true,
      description = "The topic to read.")
  private String topic = "";

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description =
          "Join this consumer group, start at its committed offsets, and commit progress.")
  private @Nullable String group;

  @Option(names = "--from-beginning", description = "Start with the oldest record.")
  private boolean fromBeginning;

  @Option(names = "--partition", paramLabel = "N", description = "Read only this partition.")
  private @Nullable Integer partition;

  @Option(
      names = "--offset",
      paramLabel = "N|earliest|latest",
      description = "Start at this offset. A numeric offset requires --partition.")
  private @Nullable String offset;

  @Option(
      names = "--from-time",
      paramLabel = "TIME",
      description = "Start at this time, given as 2026-11-20T08:00:00Z or in epoch milliseconds.")
  private @Nullable String fromTime;

  @Option(
      names = "--until-end",
      description = "Stop after reading the records that existed when the command started.")
  private boolean untilEnd;

  @Option(
      names = "--if-missing",
      paramLabel = "wait|fail|create",
      description =
          "If the topic does not exist: wait for it, fail, or let the brokers create it (default:"
              + " wait; with --until-end: fail).")
  private @Nullable IfMissing ifMissing;

  @Option(
      names = "--max-messages",
      paramLabel = "N",
      description = "Stop after this number of records.")
  private @Nullable Long maxMessages;

  @Option(
      names = "--timeout-ms",
      paramLabel = "MS",
      description = "Stop when no record has arrived for this long.")
  private @Nullable Long idleTimeoutMs;

  @Option(
      names = "--isolation-level",
      paramLabel = "read_committed|read_uncommitted",
      description =
          "Use read_committed to hide open and aborted transactions (default: read_uncommitted).")
  private @Nullable String isolationLevel;

  @Option(
      names = {"--property", "--formatter-property"},
      paramLabel = "KEY=VALUE",
      description = "A formatter property; see below.")
  private Map<String, String> properties = new LinkedHashMap<>();

  @Option(
      names = "--key-deserializer",
      paramLabel = "CLASS",
      description = "Short for --property key.deserializer=CLASS.")
  private @Nullable String keyDeserializer;

  @Option(
      names = "--value-deserializer",
      paramLabel = "CLASS",
      description = "Short for --property value.deserializer=CLASS.")
  private @Nullable String valueDeserializer;

  @Option(
      names = {"--consumer-property", "--command-property"},
      paramLabel = "KEY=VALUE",
      description = "A consumer config, such as fetch.max.wait.ms=100.")
  private Map<String, String> consumerProperties = new LinkedHashMap<>();

  public ConsumeCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    if (keyDeserializer != null) {
      properties.put(RecordFormat.KEY_DESERIALIZER, keyDeserializer);
    }
    if (valueDeserializer != null) {
      properties.put(RecordFormat.VALUE_DESERIALIZER, valueDeserializer);
    }
    OutputStream out = console.out();
    ClusterSession session = ClusterSession.prepare(connection);
    RecordOutput records =
        new RecordOutput(
            new RecordFormat(
                properties,
                outputOption.format(),
                schemas.decoder(connection, properties, session.registry()),
                err()),
            out,
            maxMessages == null && !untilEnd);
    try (session) {
      session.requireBroker();
      boolean exists = ifMissing() == IfMissing.CREATE || session.hasTopic(topic, partition);
      if (!exists && !awaitTopic(session)) {
        err().println("Processed a total of 0 messages");
        return ExitCode.OK;
      }
      AtomicLong before = new AtomicLong();
      new StreamNotice(session, topic, partition)
          .ofConsumer(() -> before.getAndSet(records.count()) == records.count(), untilEnd);
      String member = group(session);
      if (member == null) {
        readAlone(session, exists, records);
      } else {
        readAsMember(session, member, exists, records);
      }
      out.flush();
    } catch (IOException e) {
      throw new ToolException(ExitCode.FAILED, "cannot write the records: " + e.getMessage(), e);
    }
    if (!records.readerGone()) {
      err().printf("Processed a total of %s messages%n", records.count());
    }
    return ExitCode.OK;
  }

  /** That of --group, or of the consumer's settings if no option says where to read. */
  private @Nullable String group(ClusterSession session) {
    if (group != null || hasPlace()) {
      return group;
    }
    String configured = settings(session).getProperty(ConsumerKeys.GROUP_ID.name()).orElse("");
    return configured.isEmpty() ? null : configured;
  }

  private boolean hasPlace() {
    return partition != null || offset != null || fromTime != null || untilEnd;
  }

  private IfMissing ifMissing() {
    return ifMissing == null ? untilEnd ? IfMissing.FAIL : IfMissing.WAIT : ifMissing;
  }

  /** Gives false if --timeout-ms is over before there is a topic. */
  private boolean awaitTopic(ClusterSession session) {
    String missing = "there is no topic '%s'%s".formatted(topic, session.suggestion(topic));
    if (ifMissing() == IfMissing.FAIL) {
      throw new ToolException(ExitCode.FAILED, missing);
    }
    err().println(missing);
    err().println("Waiting until it is created; press Ctrl-C to exit.");
    err().flush();
    Duration limit =
        idleTimeoutMs == null ? ChronoUnit.FOREVER.getDuration() : Duration.ofMillis(idleTimeoutMs);
    return session.awaitTopic(topic, partition, limit);
  }

  private void readAsMember(
      ClusterSession session, String name, boolean exists, RecordOutput target) {
    if (hasPlace()) {
      throw new ToolException(
          ExitCode.USAGE,
          "--group cannot be combined with --partition, --offset, --from-time or "
              + "--until-end. To change where a group starts reading, use: ritsem groups "
              + "--reset-offsets");
    }
    new GroupReading(
            GroupReading.member(settings(session), name, fromBeginning || !exists),
            topic,
            maxMessages,
            idleTimeoutMs,
            commits())
        .run(session, target);
  }

  private boolean commits() {
    String inFile = connection.properties().getOrDefault(AUTO_COMMIT, "true");
    return Boolean.parseBoolean(consumerProperties.getOrDefault(AUTO_COMMIT, inFile));
  }

  private void readAlone(ClusterSession session, boolean exists, RecordOutput target) {
    Source<ConsumerRecord<byte[], byte[]>, Control> source =
        Consumer.plainSource(settings(session), subscription(exists));
    if (maxMessages != null) {
      source = source.take(maxMessages);
    }
    if (idleTimeoutMs != null) {
      source =
          source
              .idleTimeout(Duration.ofMillis(idleTimeoutMs))
              .recoverWithRetries(1, TimeoutException.class, Source::empty);
    }
    CompletionStage<Done> done =
        source.takeWhile(target::write).toMat(Sink.ignore(), Keep.right()).run(session.system());
    session.awaitStream(done);
  }

  private ConsumerSettings<byte[], byte[]> settings(ClusterSession session) {
    // The record whose output fails is never committed, so a closed pipe costs this wait.
    Map<String, String> values = new LinkedHashMap<>();
    values.put(ConsumerKeys.DRAIN_TIMEOUT_MS.name(), LAST_COMMIT_TIMEOUT_MS);
    values.putAll(ClientSettingsFile.known(ConsumerKeys.ALL, connection.properties()));
    values.put(
        ConsumerKeys.ALLOW_AUTO_CREATE_TOPICS.name(),
        Boolean.toString(ifMissing() == IfMissing.CREATE));
    if (isolationLevel != null) {
      values.put(ConsumerKeys.ISOLATION_LEVEL.name(), isolationLevel);
    }
    values.putAll(consumerProperties);
    values.remove(AUTO_COMMIT);
    try {
      return ConsumerSettings.create(
              values, new ByteArrayDeserializer(), new ByteArrayDeserializer())
          .withConnectionListener(session.connectionListener());
    } catch (SettingsException e) {
      throw new ToolException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  // Everything in a topic that does not exist yet is written from now on.
  private Subscription subscription(boolean exists) {
    Integer only = partition;
    Subscription all =
        only == null
            ? Subscriptions.topics(topic)
            : Subscriptions.assignment(new TopicPartition(topic, only));
    Subscription started = all.startingAt(exists ? start() : StartAt.earliest());
    return untilEnd ? started.stoppingAt(StopAt.endAsOfNow()) : started;
  }

  private StartAt start() {
    String from = offset;
    if (from != null) {
      return switch (from) {
        case "earliest" -> StartAt.earliest();
        case "latest" -> StartAt.latest();
        default -> StartAt.offset(number(from));
      };
    }
    if (fromTime != null) {
      return StartAt.timestamp(time(fromTime));
    }
    return fromBeginning ? StartAt.earliest() : StartAt.latest();
  }

  private long number(String text) {
    if (partition == null) {
      throw new ToolException(ExitCode.USAGE, "a numeric --offset requires --partition");
    }
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new ToolException(
          ExitCode.USAGE, "--offset must be a number, earliest or latest, not '" + text + "'", e);
    }
  }

  private static long time(String text) {
    try {
      return text.chars().allMatch(Character::isDigit)
          ? Long.parseLong(text)
          : Instant.parse(text).toEpochMilli();
    } catch (NumberFormatException | DateTimeParseException | ArithmeticException e) {
      throw new ToolException(
          ExitCode.USAGE,
          "--from-time must be a time such as 2026-11-20T08:00:00Z or epoch milliseconds, not '"
              + text
              + "'",
          e);
    }
  }

  /** What a reader of a topic that does not exist does. */
  private enum IfMissing {
    /** Reports it, and waits until the topic is created. */
    WAIT,
    FAIL,
    /** Leaves it to the brokers to create the topic, as Kafka's console consumer does. */
    CREATE
  }
}
