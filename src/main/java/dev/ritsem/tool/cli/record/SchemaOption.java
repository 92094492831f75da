package dev.ritsem.tool.cli.record;

import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ConnectionOptions;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.registryclient.SchemaSettings;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The schema registry of a command that prints records. */
public final class SchemaOption {
  private static final long CACHE_BYTES = 32L << 20;

  private static final String VARIABLE = "RITSEM_SCHEMA_REGISTRY";

  @Option(
      names = "--schema-registry",
      paramLabel = "URL",
      description =
          "Decode Avro, Protobuf and JSON Schema values to JSON using this registry "
              + "(default: schema.registry.url in --command-config, then $"
              + VARIABLE
              + ", then the cluster's registry).")
  private @Nullable String url;

  /**
   * The decoder.
   *
   * @param more settings of the registry, before those of the connection
   * @param cluster has the registry that is used if the settings name none
   * @throws ToolException if they cannot be used
   */
  public SchemaDecoder decoder(
      ConnectionOptions connection, Map<String, String> more, RemoteRegistry cluster) {
    Map<String, String> properties = new HashMap<>();
    String variable = System.getenv(VARIABLE);
    if (variable != null) {
      properties.put(SchemaSettings.URL_NAME, variable);
    }
    properties.putAll(connection.properties());
    properties.putAll(more);
    if (url != null) {
      properties.put(SchemaSettings.URL_NAME, url);
    }
    try {
      return SchemaDecoder.of(
              properties,
              connection.timeout(),
              CACHE_BYTES,
              MemoryBudget.unlimited(),
              SystemClock.INSTANCE)
          .orElseGet(() ->
              SchemaDecoder.of(
                  cluster,
                  connection.timeout(),
                  CACHE_BYTES,
                  MemoryBudget.unlimited(),
                  SystemClock.INSTANCE))
          .forTool();
    } catch (SettingsException e) {
      throw new ToolException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }
}
