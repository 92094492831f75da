package dev.ritsem.broker.log.config;

import dev.ritsem.base.LetterCase;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The schemas that a topic demands of its new records.
 *
 * @param keys what is demanded of keys
 * @param values what is demanded of values
 */
public record SchemaValidation(Part keys, Part values) {
  /** What is validated. */
  public enum Level {
    NONE,
    /** The record names a schema that is registered for the topic. */
    ID,
    /** The data can also be read with it. */
    FULL
  }

  /** The subjects in which serialisers register the schemas of a topic. */
  public enum Subjects {
    /** {@code rides-value} for the topic {@code rides}. */
    TOPIC("TopicNameStrategy"),
    /** The name of the record, such as {@code com.acme.Ride}. */
    RECORD("RecordNameStrategy"),
    /** {@code rides-com.acme.Ride}. */
    TOPIC_RECORD("TopicRecordNameStrategy");

    private static final String PACKAGE = "io.confluent.kafka.serializers.subject.";

    private final String className;

    Subjects(String className) {
      this.className = PACKAGE + className;
    }

    /** The class of the clients that names such subjects. */
    String className() {
      return className;
    }

    static Subjects of(String className) {
      return List.of(values()).stream()
          .filter(one -> one.className.equals(className))
          .findFirst()
          .orElseThrow();
    }
  }

  /** What is demanded of keys or of values. */
  public record Part(Level level, Subjects subjects) {
    /** Whether schemas are validated at all. */
    public boolean isOn() {
      return level != Level.NONE;
    }
  }

  /** The value of each setting of a topic. */
  interface Values {
    <T> T of(TopicSetting<T> setting);
  }

  /** Reads the settings of a topic; null if it demands nothing. */
  static @Nullable SchemaValidation of(Values settings) {
    SchemaValidation demanded =
        new SchemaValidation(
            part(
                settings,
                TopicSettings.KEY_SCHEMA_VALIDATION,
                TopicSettings.CONFLUENT_KEY_SCHEMA_VALIDATION,
                TopicSettings.KEY_SUBJECT_NAME_STRATEGY),
            part(
                settings,
                TopicSettings.VALUE_SCHEMA_VALIDATION,
                TopicSettings.CONFLUENT_VALUE_SCHEMA_VALIDATION,
                TopicSettings.VALUE_SUBJECT_NAME_STRATEGY));
    return demanded.keys.isOn() || demanded.values.isOn() ? demanded : null;
  }

  /** As {@link #of(Values)}, of a topic that has no replica here. */
  public static @Nullable SchemaValidation of(Map<String, String> topic) {
    return of(
        new Values() {
          @Override
          public <T> T of(TopicSetting<T> setting) {
            return TopicSettings.own(setting, topic);
          }
        });
  }

  private static Part part(
      Values settings,
      TopicSetting<String> level,
      TopicSetting<Boolean> confluent,
      TopicSetting<String> subjects) {
    Level wanted = Level.valueOf(LetterCase.upper(settings.of(level)));
    return new Part(
        wanted == Level.NONE && settings.of(confluent) ? Level.ID : wanted,
        Subjects.of(settings.of(subjects)));
  }
}
