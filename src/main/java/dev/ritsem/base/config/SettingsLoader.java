package dev.ritsem.base.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.file.FileFaults;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads settings from files and the command line and checks them against their declarations; later
 * values replace earlier ones. Files are HOCON, or Java properties if their name ends in {@code
 * .properties}. The environment is a source only for the plugins of {@code config.providers}.
 *
 * <p>Names that start with {@code akka.} are passed to Akka unchecked.
 */
public final class SettingsLoader {
  /** Settings that name a class of the operator, some also with the prefix of a listener. */
  private static final List<String> PLUGINS =
      List.of(
          "authorizer.class.name",
          "create.topic.policy.class.name",
          "alter.config.policy.class.name",
          "client.quota.callback.class",
          "principal.builder.class",
          "sasl.server.callback.handler.class",
          "sasl.login.callback.handler.class",
          "sasl.oauthbearer.jwt.validator.class",
          "security.providers",
          "ssl.engine.factory.class",
          "remote.log.storage.manager.class.name");

  /** Topic settings whose broker setting has another name than one would guess. */
  private static final Map<String, String> NAMED_OTHERWISE =
      Map.of("log.segment.ms", "log.roll.ms", "segment.ms", "log.roll.ms");

  private static final String AKKA = "akka";

  /** Keys whose values must not appear in messages. */
  private static final Pattern SECRET = Pattern.compile("password|passphrase|secret|jaas|\\.key$");

  private static final String COMMAND_LINE = "command line";

  private final SettingsCatalogue catalogue;
  private final Map<String, Settings.Given> given = new LinkedHashMap<>();
  private final UnaryOperator<Map<String, String>> references;
  private Config akka = ConfigFactory.empty();

  public SettingsLoader(SettingsCatalogue catalogue) {
    this(catalogue, UnaryOperator.identity());
  }

  /**
   * @param references replaces what refers to values outside of the settings, by key
   */
  public SettingsLoader(
      SettingsCatalogue catalogue, UnaryOperator<Map<String, String>> references) {
    this.catalogue = catalogue;
    this.references = references;
  }

  /**
   * The loaded settings.
   *
   * @param settings the validated values
   * @param akka Akka's own settings: a tree whose only root is {@code akka}, or an empty one
   * @param notes one sentence about all accepted keys without effect, or none
   * @param warnings a sentence for each unknown key, which is ignored, and for each password that
   *     other users of the machine can see
   */
  public record Loaded(Settings settings, Config akka, List<String> notes, List<String> warnings) {
    public Loaded {
      notes = List.copyOf(notes);
      warnings = List.copyOf(warnings);
    }
  }

  /**
   * Adds the values of a file.
   *
   * @throws SettingsException if it cannot be read
   */
  public SettingsLoader file(Path file) {
    if (Files.isDirectory(file)) {
      throw new SettingsException(file + " is a directory, not a settings file");
    }
    // The HOCON reader's message lacks the reason.
    try (InputStream readable = Files.newInputStream(file)) {
      readable.available();
    } catch (IOException e) {
      throw unreadable(file, e);
    }
    if (file.toString().endsWith(".properties")) {
      PropertiesFile.read(file.toString(), lines(file)).forEach(this::add);
      return this;
    }
    HoconFile hocon = HoconFile.read(file);
    List<String> declared = catalogue.settings().stream().map(Setting::name).toList();
    hocon
        .values(declared)
        .forEach((key, value) -> {
          // An application that embeds a node can configure its clients in the same file.
          if (!isAkka(key) && !key.startsWith("ritsem.client.")) {
            add(key, value);
          }
        });
    akka = hocon.block(AKKA).withFallback(akka);
    return this;
  }

  /**
   * Adds one {@code key=value}, as written after {@code --set}.
   *
   * @throws SettingsException if there is no equals sign or no key before it
   */
  public SettingsLoader assignment(String text) {
    int equals = text.indexOf('=');
    if (equals < 1) {
      throw new SettingsException("--set expects key=value, but got '%s'".formatted(text));
    }
    return value(text.substring(0, equals).trim(), text.substring(equals + 1), COMMAND_LINE);
  }

  /** Adds one value. */
  public SettingsLoader value(String key, String text, String source) {
    add(key, new Settings.Given(text, source));
    return this;
  }

  /**
   * Validates all collected settings.
   *
   * @throws SettingsException with one line per problem: key, value, source, and the valid range or
   *     the nearest known name
   */
  public Loaded load() {
    resolveReferences();
    Findings findings = new Findings();
    Map<String, Settings.Given> known = new LinkedHashMap<>();
    Set<Setting<?>> settings = new LinkedHashSet<>(catalogue.settings());
    given.forEach((key, value) -> {
      if (value.source().equals(COMMAND_LINE)
          && !value.text().isBlank()
          && SECRET.matcher(key).find()) {
        findings.warnings.add(
            ("The value of %s is visible to all users of this machine in the process list:"
                    + " set it in the settings file instead of on the command line")
                .formatted(key));
      }
      Optional<Setting<?>> setting = catalogue.find(key);
      if (setting.isEmpty()) {
        evaluate(key, value, findings);
        return;
      }
      known.put(key, value);
      settings.add(setting.get());
      if (!setting.get().withoutEffect().isEmpty()) {
        findings.ignored(key, setting.get().withoutEffect());
      }
      try {
        check(setting.get(), value);
      } catch (SettingsException e) {
        findings.problems.add(e.getMessage());
      }
    });
    if (!findings.problems.isEmpty()) {
      throw new SettingsException(String.join(System.lineSeparator(), findings.problems));
    }
    Map<String, String> others = new LinkedHashMap<>();
    given.forEach((key, value) -> others.put(key, value.text()));
    return new Loaded(
        Settings.of(settings, known).with(others), akka, findings.notes(), findings.warnings);
  }

  private static void check(Setting<?> setting, Settings.Given value) {
    Object read = setting.read(value.text(), value.source());
    if (setting.isClusterWide() && !read.equals(setting.defaultValue())) {
      throw new SettingsException(
          ("%1$s = '%2$s' (%3$s) cannot be set for one node, because all nodes must agree on it."
                  + " Remove it, and run: ritsem configs --alter --broker-defaults --add-config %1$s=%2$s")
              .formatted(setting.name(), value.text(), value.source()));
    }
  }

  private void resolveReferences() {
    Map<String, String> texts = new LinkedHashMap<>();
    given.forEach((key, value) -> texts.put(key, value.text()));
    Map<String, String> resolved = references.apply(texts);
    given.replaceAll((key, value) -> {
      String text = resolved.getOrDefault(key, value.text());
      return text.equals(value.text())
          ? value
          : new Settings.Given(text, value.source() + " with " + value.text());
    });
  }

  /** Notes and warnings about the given keys. */
  private static final class Findings {
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** Names of keys without effect, by the reason. */
    private final Map<String, List<String>> ignored = new LinkedHashMap<>();

    void ignored(String key, String reason) {
      ignored.computeIfAbsent(reason, unseen -> new ArrayList<>()).add(key);
    }

    List<String> notes() {
      return ignored.isEmpty()
          ? List.of()
          : List.of(
              "Ignored settings: "
                  + ignored.entrySet().stream()
                      .map(group ->
                          "%s (%s)".formatted(String.join(", ", group.getValue()), group.getKey()))
                      .collect(Collectors.joining("; ")));
    }
  }

  private void evaluate(String key, Settings.Given value, Findings findings) {
    Optional<KafkaOnlyKeys.Handling> handling = KafkaOnlyKeys.of(key, value.text(), given.keySet());
    if (handling.isEmpty()) {
      evaluateUnknown(key, value, findings);
      return;
    }
    switch (handling.get().effect()) {
      case REFUSED ->
          findings.problems.add(
              "Unsupported setting %s = '%s' (%s): %s"
                  .formatted(
                      key, shown(key, value.text()), value.source(), handling.get().reason()));
      case IGNORED -> findings.ignored(key, handling.get().reason());
      case SATISFIED -> {
        // Nothing to report.
      }
    }
  }

  /** Kafka's files hold keys of plugins and other programs, so not every unknown key is a slip. */
  private void evaluateUnknown(String key, Settings.Given value, Findings findings) {
    Set<String> names = new LinkedHashSet<>(KafkaOnlyKeys.names());
    catalogue.settings().forEach(setting -> names.add(setting.name()));
    Optional<String> near =
        Optional.ofNullable(NAMED_OTHERWISE.get(key))
            .or(() -> names.stream().filter(name -> name.equals("log." + key)).findFirst())
            .or(() -> NearestName.of(key, names));
    String sentence =
        "Unknown setting %s = '%s' (%s)%s"
            .formatted(
                key,
                shown(key, value.text()),
                value.source(),
                near.map(name -> "; did you mean " + name + "?").orElse(""));
    if (near.isEmpty() && hasPlugin()) {
      return;
    }
    if (CriticalNames.contains(key) || near.filter(CriticalNames::contains).isPresent()) {
      findings.problems.add(sentence);
    } else {
      findings.warnings.add(sentence.replaceFirst("^Unknown", "Ignoring unknown"));
    }
  }

  /** Plugins have settings of their own, often with names like those of Kafka. */
  private boolean hasPlugin() {
    return given.entrySet().stream()
        .filter(setting -> PLUGINS.stream().anyMatch(setting.getKey()::endsWith))
        .map(Map.Entry::getValue)
        .anyMatch(
            plugin -> !plugin.text().isBlank() && !plugin.text().startsWith("org.apache.kafka."));
  }

  private static String shown(String key, String text) {
    return SECRET.matcher(key).find() ? "(hidden)" : text;
  }

  private void add(String key, Settings.Given value) {
    if (isAkka(key)) {
      akka = akkaValue(key, value).withFallback(akka);
      return;
    }
    // Removed first to keep the order of the values in effect.
    given.remove(key);
    given.put(key, value);
  }

  private static boolean isAkka(String key) {
    return key.startsWith(AKKA + ".");
  }

  private static Config akkaValue(String key, Settings.Given value) {
    try {
      return ConfigFactory.parseString(key + " = " + value.text());
    } catch (ConfigException e) {
      throw new SettingsException(
          "Invalid value '%s' for %s (%s): not valid HOCON; %s"
              .formatted(value.text(), key, value.source(), e.getMessage()),
          e);
    }
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file, StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  private static SettingsException unreadable(Path file, IOException cause) {
    return new SettingsException(
        "Cannot read the settings in %s: %s".formatted(file, FileFaults.explain(cause)), cause);
  }
}
