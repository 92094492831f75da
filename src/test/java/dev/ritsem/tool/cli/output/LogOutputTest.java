package dev.ritsem.tool.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.util.Timestamps;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class LogOutputTest {
  private final LoggerContext context = new LoggerContext();

  private String write(LogOutput.Format format) {
    ILoggingEvent event =
        new LoggingEvent(
            "",
            context.getLogger("dev.ritsem.Example"),
            Level.WARN,
            "Broker {} said \"{}\"",
            new IOException("Broken\npipe"),
            new Object[] {3, "no\nmore"});
    return new String(LogOutput.encoder(context, format).encode(event), StandardCharsets.UTF_8);
  }

  @Test
  void jsonIsOneObjectOnOneLine() throws IOException {
    String line = write(LogOutput.Format.JSON);

    assertThat(line.lines()).hasSize(1);
    JsonNode event = new ObjectMapper().readTree(line);
    assertThat(event.path("timestamp").isNumber()).isTrue();
    assertThat(event.path("level").asText()).isEqualTo("WARN");
    assertThat(event.path("loggerName").asText()).isEqualTo("dev.ritsem.Example");
    assertThat(event.path("formattedMessage").asText()).isEqualTo("Broker 3 said \"no\nmore\"");
    assertThat(event.path("throwable").path("message").asText()).isEqualTo("Broken\npipe");
  }

  @Test
  void aUsersSchemaCannotFloodTheLogWithAvrosWarnings() {
    LogOutput.attach(context, new ListAppender<>(), Level.INFO);

    assertThat(context.getLogger("org.apache.avro.Schema").isWarnEnabled()).isFalse();
  }

  @Test
  void aUsersValuesCannotFloodStandardErrorWithProtobufsWarnings() {
    LogOutput.attach(context, new ListAppender<>(), Level.INFO);

    assertThat(
            java.util.logging.Logger.getLogger(Timestamps.class.getName())
                .isLoggable(java.util.logging.Level.WARNING))
        .isFalse();
  }

  @Test
  void aHugeMessageIsCut() {
    LoggingEvent event =
        new LoggingEvent(
            "", context.getLogger("any"), Level.WARN, "\n".repeat(100_000), null, null);

    assertThat(LogOutput.encoder(context, LogOutput.Format.TEXT).encode(event))
        .hasSizeBetween(16_384, 16_500);
  }

  @Test
  void textHasTheShortNameOfTheLogger() {
    assertThat(write(LogOutput.Format.TEXT)).contains(" WARN  Example: Broker 3 said");
  }

  @Test
  void aMessageIsOneLineOfText() {
    assertThat(write(LogOutput.Format.TEXT).lines().findFirst().orElseThrow())
        .endsWith("Example: Broker 3 said \"no?more\"");
  }
}
