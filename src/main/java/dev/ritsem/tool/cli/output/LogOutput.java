package dev.ritsem.tool.cli.output;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Log output of the program: one line an event with time, level and subject, to standard error or
 * to a file that is rolled by size. It is set up in code because reading an XML file would be a
 * noticeable part of a node's start; a program that embeds a node keeps its own set-up.
 */
public final class LogOutput {
  /**
   * Clients choose the names of their groups: with a line break they could write own lines. The
   * message is cut first, because replacing is slow.
   */
  private static final String PATTERN =
      "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0}:"
          + " %replace(%.-16384msg){'[\\x00-\\x1f\\x7f-\\x9f]', '?'}%n";

  private static final long FILE_BYTES = 16L << 20;
  private static final int OLD_FILES = 4;

  /** Libraries whose INFO lines do not concern an operator. */
  private static final List<String> QUIET = List.of("akka", "io.netty", "org.apache.kafka");

  /**
   * These log every failed attempt to reach a node, and every connection of an unauthenticated
   * client to the port between nodes; both are logged elsewhere, and less often.
   */
  private static final List<String> REPETITIVE =
      List.of(
          "akka.stream.Materializer",
          "akka.stream.impl.io.TLSActor",
          "akka.remote.artery",
          "akka.cluster.sharding");

  /**
   * These log failures that their callers get as exceptions: a port in use, and each partition for
   * which a broker refuses a request.
   */
  private static final List<String> REPORTED =
      List.of("akka.io.TcpListener", "org.apache.kafka.clients.admin.internals");

  /** Warns of each odd field in a schema, so any user could flood the log. */
  private static final String AVRO = "org.apache.avro";

  /**
   * Protobuf quotes each odd timestamp of a value, past Logback to standard error. The JDK forgets
   * the level of a logger that is not referred to.
   */
  private static final java.util.logging.Logger PROTOBUF =
      java.util.logging.Logger.getLogger("com.google.protobuf");

  private LogOutput() {}

  /** The form of a line. */
  public enum Format {
    TEXT,
    /**
     * An object with timestamp, level, logger, thread, message and exception, for log collectors.
     */
    JSON
  }

  /** Logs to standard error, from this level on. */
  public static void toConsole(Level level) {
    toConsole(level, Format.TEXT);
  }

  /** Logs to standard error, from this level on. */
  public static void toConsole(Level level, Format format) {
    LoggerContext context = emptied();
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setTarget("System.err");
    use(context, console, level, format);
  }

  /**
   * Logs to a file, which is rolled over to file.1.
   *
   * @throws IOException if the file cannot be written, which the log library would not report
   */
  public static void toFile(Path file, Format format) throws IOException {
    Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND).close();
    LoggerContext context = emptied();
    RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
    appender.setFile(file.toString());
    FixedWindowRollingPolicy window = new FixedWindowRollingPolicy();
    window.setContext(context);
    window.setParent(appender);
    window.setFileNamePattern(file + ".%i");
    window.setMinIndex(1);
    window.setMaxIndex(OLD_FILES);
    window.start();
    SizeBasedTriggeringPolicy<ILoggingEvent> size = new SizeBasedTriggeringPolicy<>();
    size.setContext(context);
    size.setMaxFileSize(new FileSize(FILE_BYTES));
    size.start();
    appender.setRollingPolicy(window);
    appender.setTriggeringPolicy(size);
    use(context, appender, Level.INFO, format);
  }

  /** Flushes the appenders. */
  public static void stop() {
    context().stop();
  }

  private static LoggerContext emptied() {
    LoggerContext context = context();
    context.reset();
    return context;
  }

  /**
   * While another thread sets SLF4J up, which it does under this lock, others would get a factory
   * that only stands in for Logback's.
   */
  @SuppressWarnings("LockOnNonEnclosingClassLiteral")
  private static LoggerContext context() {
    synchronized (LoggerFactory.class) {
      return (LoggerContext) LoggerFactory.getILoggerFactory();
    }
  }

  private static void use(
      LoggerContext context,
      OutputStreamAppender<ILoggingEvent> appender,
      Level level,
      Format format) {
    Encoder<ILoggingEvent> encoder = encoder(context, format);
    appender.setContext(context);
    appender.setEncoder(encoder);
    appender.start();
    attach(context, appender, level);
  }

  static Encoder<ILoggingEvent> encoder(LoggerContext context, Format format) {
    Encoder<ILoggingEvent> encoder = format == Format.JSON ? json() : text();
    encoder.setContext(context);
    encoder.start();
    return encoder;
  }

  private static Encoder<ILoggingEvent> text() {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setPattern(PATTERN);
    return encoder;
  }

  private static Encoder<ILoggingEvent> json() {
    JsonEncoder encoder = new JsonEncoder();
    encoder.setWithSequenceNumber(false);
    encoder.setWithNanoseconds(false);
    encoder.setWithContext(false);
    encoder.setWithMarkers(false);
    encoder.setWithMDC(false);
    encoder.setWithKVPList(false);
    encoder.setWithMessage(false);
    encoder.setWithArguments(false);
    encoder.setWithFormattedMessage(true);
    return encoder;
  }

  static void attach(LoggerContext context, Appender<ILoggingEvent> appender, Level level) {
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(level);
    root.addAppender(appender);
    Level quiet = level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN;
    QUIET.forEach(name -> context.getLogger(name).setLevel(quiet));
    REPETITIVE.forEach(name -> context.getLogger(name).setLevel(Level.ERROR));
    context.getLogger(AVRO).setLevel(Level.ERROR);
    PROTOBUF.setLevel(java.util.logging.Level.SEVERE);
    REPORTED.forEach(name -> context.getLogger(name).setLevel(Level.OFF));
  }
}
