package dev.ritsem.broker.log.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.SchemaValidation.Level;
import dev.ritsem.broker.log.config.SchemaValidation.Part;
import dev.ritsem.broker.log.config.SchemaValidation.Subjects;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SchemaValidationSettingsTest {
  private static final Part NONE = new Part(Level.NONE, Subjects.TOPIC);

  @Test
  void noSchemasAreDemandedByDefault() {
    assertThat(LogConfig.defaults().schemaValidation()).isNull();
    assertThat(SchemaValidation.of(Map.of("ritsem.value.schema.validation", "none"))).isNull();
  }

  @Test
  void confluentsNamesCountToo() {
    Map<String, String> topic =
        Map.of(
            "confluent.key.schema.validation", "true",
            "confluent.key.subject.name.strategy",
                "io.confluent.kafka.serializers.subject.RecordNameStrategy");

    assertThat(SchemaValidation.of(topic))
        .isEqualTo(LogConfig.of(topic, Settings.defaults()).schemaValidation())
        .isEqualTo(new SchemaValidation(new Part(Level.ID, Subjects.RECORD), NONE));
  }

  @Test
  void theStricterOfTwoNamesCounts() {
    assertThat(
            SchemaValidation.of(
                Map.of(
                    "ritsem.value.schema.validation", "full",
                    "confluent.value.schema.validation", "true")))
        .isEqualTo(new SchemaValidation(NONE, new Part(Level.FULL, Subjects.TOPIC)));
    assertThat(
            SchemaValidation.of(
                Map.of(
                    "ritsem.value.schema.validation", "none",
                    "confluent.value.schema.validation", "true")))
        .isEqualTo(new SchemaValidation(NONE, new Part(Level.ID, Subjects.TOPIC)));
  }
}
