package dev.ritsem.tool.cli.record;

import akka.Done;
import akka.NotUsed;
import akka.stream.javadsl.Source;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerMessage;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.tool.cli.command.ActionCommand;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClientSettingsFile;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.tool.cli.output.Console;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.Progress;
import dev.ritsem.wire.registryclient.ValueEncoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Sends lines as records; option names are those of Kafka's console producer. */
@Command(
    name = "produce",
    description = "Send each line of standard input, or of a file, as a record.",
    footer = {
      "",
      "Lines are sent byte for byte. Properties: parse.key=true reads the key up to",
      "key.separator (default: a tab); null.marker=TEXT represents a null key or value;",
      "parse.headers=true reads headers (a:1,b:2) up to headers.delimiter (default: a tab).",
      "",
      "Examples:",
      "  echo 42:hello | ritsem produce --topic rides --property parse.key=true \\",
      "      --property key.separator=:",
      "  ritsem produce --topic lines --file access.log --compression-type zstd",
      "  echo '{\"id\":42}' | ritsem produce --topic orders --with-schema",
      "",
      "Exit codes: 0 all records were acknowledged; 1 a record was rejected; 5 no broker responded."
    })
public final class ProduceCommand extends ActionCommand {
  /** Set by the launcher script if standard input is a terminal. */
  private static final boolean TYPING = Boolean.getBoolean("ritsem.typing");

  private final Console console;

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      required = true,
      description = "The topic to write to.")
  private String topic = "";

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read lines from this file instead of standard input.")
  private @Nullable Path file;

  @Option(names = "--partition", paramLabel = "N", description = "Write only to this partition.")
  private @Nullable Integer partition;

  @Option(
      names = {"--acks", "--request-required-acks"},
      paramLabel = "all|1|0",
      description = "Required acknowledgements: 0, 1 or all (default: all).")
  private @Nullable String acks;

  @Option(
      names = {"--compression-type", "--compression-codec"},
      paramLabel = "none|gzip|snappy|lz4|zstd",
      description = "Compression codec (default: none).")
  private @Nullable String compression;

  @Option(
      names = {"--property", "--reader-property"},
      paramLabel = "KEY=VALUE",
      description = "A property that controls how lines are parsed; see below.")
  private Map<String, String> properties = new LinkedHashMap<>();

  @Option(
      names = {"--producer-property", "--command-property"},
      paramLabel = "KEY=VALUE",
      description = "A producer config, such as linger.ms=20.")
  private Map<String, String> producerProperties = new LinkedHashMap<>();

  @Option(
      names = "--with-schema",
      description =
          "Parse values as JSON and serialize them with the topic's latest schema in the cluster's registry.")
  private boolean withSchema;

  @Option(names = "--quiet", description = "Do not show progress.")
  private boolean quiet;

  public ProduceCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    LineFormat format = LineFormat.of(properties);
    try (InputStream input = file == null ? console.in() : Files.newInputStream(file);
        ClusterSession session = ClusterSession.open(connection);
        Progress progress = progress()) {
      Optional<ValueEncoder> schema = withSchema ? Optional.of(schema()) : Optional.empty();
      if (!session.hasTopic(topic, partition)) {
        err()
            .printf(
                "there is no topic '%s': it will be created with default configs if "
                    + "auto.create.topics.enable allows it%s%n",
                topic, session.suggestion(topic));
      }
      if (file == null && TYPING) {
        err().println("Enter one record per line; press Ctrl-D to finish.");
      }
      err().flush();
      LineReader lines = new LineReader(input);
      Unacknowledged records = new Unacknowledged();
      ProducerSettings<byte[], byte[]> settings = settings(session);
      Source<ProducerMessage<byte[], byte[], NotUsed>, NotUsed> source =
          Source.unfoldResource(() -> lines, LineReader::read, reader -> {})
              .map(line -> {
                records.addSent();
                progress.add(1, line.length);
                ProducerRecord<byte[], byte[]> record = format.record(topic, partition, line);
                return ProducerMessage.of(
                    schema.map(one -> encoded(record, one)).orElse(record), NotUsed.getInstance());
              });
      new StreamNotice(session, topic, partition)
          .ofProducer(
              records::hasWaited,
              Duration.ofMillis(
                  Long.parseLong(
                      settings
                          .getProperty(ProducerKeys.DELIVERY_TIMEOUT_MS.name())
                          .orElseThrow())));
      CompletionStage<Done> done =
          source
              .via(Producer.<byte[], byte[], NotUsed>flow(settings))
              .runForeach(result -> records.addAcknowledged(), session.system());
      await(session, done);
      progress.finish(records.sent() + " records acknowledged");
      result(new JsonObject().with("topic", topic).with("records", records.sent()));
    }
    return ExitCode.OK;
  }

  private void await(ClusterSession session, CompletionStage<Done> done) {
    try {
      session.awaitStream(done);
    } catch (ClusterAuthorizationException | TopicAuthorizationException e) {
      // A user who may write to no topic is refused a producer ID, with an error about the cluster.
      throw new ToolException(
          ExitCode.FAILED,
          "not authorized: the user needs the Write permission on topic %s (and Create, if it does not exist)"
              .formatted(topic),
          e);
    }
  }

  private ValueEncoder schema() {
    try (ClusterSession session = ClusterSession.prepare(connection)) {
      return ValueEncoder.ofValues(
              topic,
              session.registry(),
              AttemptThreads.start("ritsem-schemas", SystemClock.INSTANCE).of(topic),
              PeakMemory.uncharged(),
              encoder -> encoder)
          .toCompletableFuture()
          .get(connection.timeout().toMillis(), TimeUnit.MILLISECONDS)
          .orElseThrow(() ->
              new ToolException(
                  ExitCode.FAILED,
                  "the registry has no schema %s-value; see: ritsem schemas register"
                      .formatted(topic)));
    } catch (ExecutionException | TimeoutException e) {
      throw new ToolException(
          ExitCode.FAILED,
          "cannot read the schema of the topic: " + CompletionCause.of(e).getMessage(),
          e);
    } catch (InterruptedException e) {
      throw ToolException.interrupted(e);
    }
  }

  private static ProducerRecord<byte[], byte[]> encoded(
      ProducerRecord<byte[], byte[]> record, ValueEncoder schema) {
    return record.value() == null
        ? record
        : new ProducerRecord<>(
            record.topic(),
            record.partition(),
            record.key(),
            schema.encode(new String(record.value(), StandardCharsets.UTF_8)).array(),
            record.headers());
  }

  private Progress progress() throws IOException {
    return file == null || quiet ? Progress.silent() : Progress.of(err(), "sent", Files.size(file));
  }

  private ProducerSettings<byte[], byte[]> settings(ClusterSession session) {
    Map<String, String> values =
        ClientSettingsFile.known(ProducerKeys.ALL, connection.properties());
    if (acks != null) {
      values.put("acks", acks.equals("-1") ? "all" : acks);
    }
    if (compression != null) {
      values.put("compression.type", compression);
    }
    values.putAll(producerProperties);
    try {
      return connection.limited(
          ProducerSettings.create(values, new ByteArraySerializer(), new ByteArraySerializer())
              .withConnectionListener(session.connectionListener()));
    } catch (SettingsException e) {
      throw new ToolException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }
}
