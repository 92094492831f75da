package dev.ritsem.tool.cli.connection;

import dev.ritsem.base.config.NearestName;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.jspecify.annotations.Nullable;

/** A properties file with settings of a client. */
public final class ClientSettingsFile {
  private ClientSettingsFile() {}

  /**
   * The properties by name.
   *
   * @param path null for a client without a file
   * @throws ToolException if the file cannot be read
   */
  public static Map<String, String> read(@Nullable Path path) {
    Map<String, String> properties = new LinkedHashMap<>();
    if (path == null) {
      return properties;
    }
    try (Reader reader = Files.newBufferedReader(path, StandardCharsets.UTF_8)) {
      Properties file = new Properties();
      file.load(reader);
      file.stringPropertyNames().forEach(name -> properties.put(name, file.getProperty(name)));
    } catch (NoSuchFileException e) {
      throw new ToolException(ExitCode.USAGE, "there is no file " + path, e);
    } catch (IOException e) {
      throw new ToolException(ExitCode.USAGE, "cannot read " + path + ": " + e, e);
    }
    return properties;
  }

  /**
   * The properties that one kind of client knows. As with Kafka's tools, a file can serve all of
   * them.
   *
   * @throws SettingsException if a name that no client knows resembles one of these: a misspelt
   *     setting may be one that protects data
   */
  public static Map<String, String> known(
      List<Setting<?>> declared, Map<String, String> properties) {
    Set<String> names = declared.stream().map(Setting::name).collect(Collectors.toSet());
    Map<String, String> known = new LinkedHashMap<>();
    properties.forEach((name, value) -> {
      if (names.contains(name)) {
        known.put(name, value);
        return;
      }
      Optional<String> near = NearestName.of(name, names);
      if (near.isPresent() && !isOfKafka(name)) {
        throw new SettingsException(
            "Unknown setting %s; did you mean %s?".formatted(name, near.get()));
      }
    });
    return known;
  }

  private static boolean isOfKafka(String name) {
    return ProducerConfig.configNames().contains(name)
        || ConsumerConfig.configNames().contains(name)
        || AdminClientConfig.configNames().contains(name);
  }
}
