package dev.ritsem.broker.server.handler.config;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigAlteration.OperationType;
import dev.ritsem.broker.server.handler.ConfigDescriptions.Described;
import dev.ritsem.wire.protocol.WireConfigSource;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.config.LogLevelConfig;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The log levels of this process (KIP-412), which last until it ends. There are none if a program
 * embeds the node and does not log with Logback.
 */
final class BrokerLoggers {
  private static final String ROOT = "root";

  private BrokerLoggers() {}

  /** All loggers with the levels in force. */
  static List<Described> describe() {
    return usesLogback() && LoggerFactory.getILoggerFactory() instanceof LoggerContext context
        ? context.getLoggerList().stream().map(BrokerLoggers::describe).toList()
        : List.of();
  }

  /** By name, because Logback's classes may be missing. */
  private static boolean usesLogback() {
    return LoggerFactory.getILoggerFactory().getClass().getName().startsWith("ch.qos.logback.");
  }

  private static Described describe(Logger logger) {
    return new Described(
        logger.getName().equals(Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName(),
        logger.getEffectiveLevel().toString(),
        WireConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG,
        false,
        false,
        ConfigType.UNKNOWN,
        "",
        List.of());
  }

  /**
   * Checks all operations, then carries them out.
   *
   * @throws WireException in Kafka's words if one is refused; then no level changes
   */
  static void alter(List<ConfigOperation> operations, boolean validateOnly) {
    operations.forEach(BrokerLoggers::check);
    if (!validateOnly) {
      for (ConfigOperation operation : operations) {
        boolean isReset = operation.type() == OperationType.DELETE;
        logger(operation.key()).setLevel(isReset ? null : Level.toLevel(operation.value()));
      }
    }
  }

  private static void check(ConfigOperation operation) {
    logger(operation.key());
    switch (operation.type()) {
      case SET -> checkLevel(operation.key(), operation.value());
      case DELETE -> {
        if (operation.key().equals(ROOT)) {
          throw WireException.invalidRequest(
              "Removing the log level of the root logger is not allowed");
        }
      }
      default ->
          throw WireException.invalidRequest(
              "%s operation is not allowed for the BROKER_LOGGER resource"
                  .formatted(operation.type()));
    }
  }

  private static void checkLevel(String name, @Nullable String level) {
    if (!LogLevelConfig.VALID_LOG_LEVELS.contains(Objects.requireNonNullElse(level, ""))) {
      throw new WireException(
          ErrorCode.INVALID_CONFIG,
          "Cannot set the log level of %s to %s as it is not a supported log level. Valid log levels are %s"
              .formatted(name, level, String.join(", ", LogLevelConfig.VALID_LOG_LEVELS)));
    }
  }

  private static Logger logger(String name) {
    Logger logger =
        usesLogback() && LoggerFactory.getILoggerFactory() instanceof LoggerContext context
            ? context.exists(name.equals(ROOT) ? Logger.ROOT_LOGGER_NAME : name)
            : null;
    if (logger == null) {
      throw new WireException(
          ErrorCode.INVALID_CONFIG, "Logger %s does not exist!".formatted(name));
    }
    return logger;
  }
}
