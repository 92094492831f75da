package dev.ritsem.base.config;

import dev.ritsem.base.LetterCase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of one setting: Kafka's name if Kafka has it, type, range, default, unit and
 * documentation. Compared by identity.
 *
 * @param <T> the type of a value: String, Integer, Long, Double, Boolean or a list of strings
 */
public final class Setting<T> {
  /** The kinds of values, as Kafka's DescribeConfigs names them. */
  public enum Type {
    BOOLEAN("a boolean"),
    STRING("a string"),
    /** A text that no log, message or response shows. */
    PASSWORD("a string"),
    INT("an integer"),
    LONG("an integer"),
    DOUBLE("a number"),
    LIST("a list");

    private final String noun;

    Type(String noun) {
      this.noun = noun;
    }
  }

  private final String name;
  private final Type type;
  private final Function<String, T> reader;
  private final List<Rule<T>> rules;
  private final @Nullable T defaultValue;
  private final String unit;
  private final String documentation;
  private final String withoutEffect;
  private final boolean perListener;
  private final boolean dynamic;
  private final boolean clusterWide;

  private Setting(Builder<T> builder) {
    this.name = builder.name;
    this.type = builder.type;
    this.reader = builder.reader;
    this.rules = List.copyOf(builder.rules);
    this.defaultValue = builder.defaultValue;
    this.unit = builder.unit;
    this.documentation = builder.documentation;
    this.withoutEffect = builder.withoutEffect;
    this.perListener = builder.perListener;
    this.dynamic = builder.dynamic;
    this.clusterWide = builder.clusterWide;
  }

  private Setting(Setting<T> general, String name) {
    this.name = name;
    this.type = general.type;
    this.reader = general.reader;
    this.rules = general.rules;
    this.defaultValue = null;
    this.unit = general.unit;
    this.documentation = general.documentation;
    this.withoutEffect = general.withoutEffect;
    this.perListener = true;
    this.dynamic = false;
    this.clusterWide = false;
  }

  public static Builder<Integer> ofInt(String name) {
    return new Builder<>(name, Type.INT, text -> Integer.parseInt(text.trim()));
  }

  public static Builder<Integer> ofInt(String name, int defaultValue) {
    return ofInt(name).defaultValue(defaultValue);
  }

  public static Builder<Long> ofLong(String name) {
    return new Builder<>(name, Type.LONG, text -> Long.parseLong(text.trim()));
  }

  public static Builder<Long> ofLong(String name, long defaultValue) {
    return ofLong(name).defaultValue(defaultValue);
  }

  public static Builder<Double> ofDouble(String name) {
    return new Builder<>(name, Type.DOUBLE, text -> Double.parseDouble(text.trim()));
  }

  public static Builder<Double> ofDouble(String name, double defaultValue) {
    return ofDouble(name).defaultValue(defaultValue);
  }

  public static Builder<Boolean> ofBoolean(String name) {
    return new Builder<>(name, Type.BOOLEAN, Setting::readBoolean);
  }

  public static Builder<Boolean> ofBoolean(String name, boolean defaultValue) {
    return ofBoolean(name).defaultValue(defaultValue);
  }

  public static Builder<String> ofString(String name) {
    return new Builder<>(name, Type.STRING, String::trim);
  }

  public static Builder<String> ofString(String name, String defaultValue) {
    return ofString(name).defaultValue(defaultValue);
  }

  /** A secret; see {@link Type#PASSWORD}. */
  public static Builder<String> ofPassword(String name) {
    return new Builder<>(name, Type.PASSWORD, String::trim);
  }

  /**
   * A list written with commas; blanks around the members do not count, and an empty text is the
   * empty list.
   */
  public static Builder<List<String>> ofList(String name) {
    return new Builder<>(name, Type.LIST, Setting::readList);
  }

  public static Builder<List<String>> ofList(String name, List<String> defaultValue) {
    return ofList(name).defaultValue(defaultValue);
  }

  /** A list in which only the first of equal members counts. */
  public static Builder<List<String>> ofDistinctList(String name, List<String> defaultValue) {
    return new Builder<List<String>>(
            name, Type.LIST, text -> readList(text).stream().distinct().toList())
        .defaultValue(defaultValue);
  }

  public String name() {
    return name;
  }

  public Type type() {
    return type;
  }

  /** The default; null if the setting is optional or required. */
  public @Nullable T defaultValue() {
    return defaultValue;
  }

  /** The unit of the value ("ms", "bytes"), or an empty text. */
  public String unit() {
    return unit;
  }

  public String documentation() {
    return documentation;
  }

  /** Why the value, which is read and checked, changes nothing; empty if it has an effect. */
  public String withoutEffect() {
    return withoutEffect;
  }

  /** Whether single listeners can have a value of their own. */
  public boolean isPerListener() {
    return perListener;
  }

  /** Whether a running node takes another value from the cluster's metadata (KIP-226). */
  public boolean isDynamic() {
    return dynamic;
  }

  /** Whether only the metadata's value for all brokers may differ from the default. */
  public boolean isClusterWide() {
    return clusterWide;
  }

  /** Starts a setting of the same type. */
  public Builder<T> withoutRules(String otherName) {
    return new Builder<>(otherName, type, reader);
  }

  /** Validation after the conversion to the type. */
  public List<Rule<T>> rules() {
    return rules;
  }

  /** The same setting with the prefix of a listener, and without a default. */
  public Setting<T> forListener(String listener) {
    return named(SettingsCatalogue.LISTENER_PREFIX + LetterCase.lower(listener) + "." + name());
  }

  /** The same setting for one listener: under this name, and without a default. */
  Setting<T> named(String fullName) {
    return new Setting<>(this, fullName);
  }

  /** The allowed values in words, for example "at least 0" or "one of [delete, compact]". */
  public String range() {
    if (rules.isEmpty()) {
      return type == Type.BOOLEAN ? "one of [true, false]" : "any " + LetterCase.lower(type.name());
    }
    return String.join(" and ", rules.stream().map(Rule::text).toList());
  }

  /**
   * Reads and checks a value.
   *
   * @param text the value as written
   * @param source where it was written (a file and line, "command line", a request), for the
   *     message
   * @throws SettingsException if it is not of this setting's type or not allowed
   */
  public T read(String text, String source) {
    T value;
    try {
      value = reader.apply(text);
    } catch (IllegalArgumentException e) {
      throw new SettingsException(
          "Invalid value '%s' for %s (%s): not %s; allowed: %s"
              .formatted(text, name, source, type.noun, range()),
          e);
    }
    for (Rule<T> rule : rules) {
      if (!rule.test().test(value)) {
        throw new SettingsException(
            "Invalid value '%s' for %s (%s): must be %s"
                .formatted(text, name, source, rule.text()));
      }
    }
    return value;
  }

  /**
   * The answer to a client whose value {@link #read} has refused: Kafka's words, with the range.
   */
  public String refusal(String text) {
    return "Invalid value %s for configuration %s; allowed: %s".formatted(text, name, range());
  }

  /** The text from which {@link #read} makes this value again. */
  public String write(T value) {
    return value instanceof List<?> list
        ? String.join(",", list.stream().map(String::valueOf).toList())
        : String.valueOf(value);
  }

  @Override
  public String toString() {
    return name;
  }

  private static Boolean readBoolean(String text) {
    return switch (LetterCase.lower(text.trim())) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new IllegalArgumentException(text);
    };
  }

  private static List<String> readList(String text) {
    return text.isBlank()
        ? List.of()
        : Arrays.stream(text.split(",", -1)).map(String::trim).toList();
  }

  /**
   * A rule for values.
   *
   * @param text completes "must be"
   * @param choices the allowed values or members; empty if the rule is no list of them
   */
  public record Rule<T>(String text, Predicate<T> test, List<String> choices) {}

  /** Collects what a setting is. */
  public static final class Builder<T> {
    /** Ends of names that are the unit, as in Kafka's settings. */
    private static final Set<String> UNITS = Set.of("ms", "bytes", "minutes", "hours");

    private final String name;
    private final Type type;
    private final Function<String, T> reader;
    private final List<Rule<T>> rules = new ArrayList<>();
    private @Nullable T defaultValue;
    private String unit;
    private String documentation = "";
    private String withoutEffect = "";
    private boolean perListener;
    private boolean dynamic;
    private boolean clusterWide;

    private Builder(String name, Type type, Function<String, T> reader) {
      this.name = name;
      this.type = type;
      this.reader = reader;
      String end = name.substring(name.lastIndexOf('.') + 1);
      this.unit = UNITS.contains(end) ? end : "";
    }

    public Builder<T> defaultValue(T value) {
      this.defaultValue = value;
      return this;
    }

    /** The unit, if the name does not end with it. */
    public Builder<T> unit(String unit) {
      this.unit = unit;
      return this;
    }

    public Builder<T> documentation(String text) {
      this.documentation = text;
      return this;
    }

    /**
     * Marks a setting of Kafka that has no effect here; the node logs the reason if it is set.
     *
     * @param reason completes "No effect: "
     */
    public Builder<T> withoutEffect(String reason) {
      this.withoutEffect = reason;
      return this;
    }

    /** Lets {@code listener.name.<listener>.} before the name give one listener its own value. */
    public Builder<T> perListener() {
      this.perListener = true;
      return this;
    }

    /** Declares that a running node takes another value. */
    public Builder<T> dynamic() {
      this.dynamic = true;
      return this;
    }

    /**
     * Declares a dynamic setting on which all nodes must agree, so that no node may set its own.
     */
    public Builder<T> clusterWide() {
      this.clusterWide = true;
      return dynamic();
    }

    /** Allows only values that are not below this one; for numbers. */
    public Builder<T> atLeast(Comparable<? super T> lowest) {
      return rule("at least " + lowest, value -> lowest.compareTo(value) <= 0);
    }

    /** Allows only values that are not above this one; for numbers. */
    public Builder<T> atMost(Comparable<? super T> highest) {
      return rule("at most " + highest, value -> highest.compareTo(value) >= 0);
    }

    /** Allows only values from the first to the second; for numbers. */
    public Builder<T> between(Comparable<? super T> lowest, Comparable<? super T> highest) {
      return atLeast(lowest).atMost(highest);
    }

    /** Allows only these values; of a list, only these members. */
    public Builder<T> oneOf(String... allowed) {
      List<String> names = List.of(allowed);
      Predicate<T> test =
          value ->
              value instanceof List<?> members
                  ? names.containsAll(members)
                  : names.contains(String.valueOf(value));
      rules.add(new Rule<>((type == Type.LIST ? "a subset of " : "one of ") + names, test, names));
      return this;
    }

    /**
     * Allows only what passes the test, which the text describes: "must be" plus the text is the
     * message.
     */
    public Builder<T> rule(String text, Predicate<T> test) {
      rules.add(new Rule<>(text, test, List.of()));
      return this;
    }

    public Setting<T> build() {
      return new Setting<>(this);
    }

    /** Builds the setting and adds it to the list of its class. */
    public Setting<T> addTo(List<Setting<?>> declared) {
      Setting<T> setting = build();
      declared.add(setting);
      return setting;
    }
  }
}
