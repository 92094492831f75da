package dev.ritsem.broker.log.directory;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.disk.AtomicFile;
import dev.ritsem.broker.log.disk.CorruptFileException;
import dev.ritsem.broker.log.disk.Disk;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/**
 * The content of {@code meta.properties}: the cluster and node that own a log directory. Written
 * once, when the directory is formatted.
 *
 * @param directoryId the identity of this directory, in the form of a topic id
 */
record MetaProperties(String clusterId, BrokerId nodeId, String directoryId) {
  static final String FILE_NAME = "meta.properties";

  private static final String VERSION = "version";
  private static final String VERSION_0 = "0";
  private static final String VERSION_1 = "1";
  private static final String CLUSTER_ID = "cluster.id";
  private static final String NODE_ID = "node.id";
  private static final String DIRECTORY_ID = "directory.id";

  void write(Disk disk, Path directory) throws IOException {
    AtomicFile.replaceDurably(
        disk,
        directory.resolve(FILE_NAME),
        "%s=%s\n%s=%s\n%s=%s\n%s=%s\n"
            .formatted(
                VERSION,
                VERSION_1,
                CLUSTER_ID,
                clusterId,
                NODE_ID,
                nodeId,
                DIRECTORY_ID,
                directoryId));
  }

  /** Reads the file; empty if the directory is not formatted. */
  static Optional<MetaProperties> read(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(FILE_NAME);
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(AtomicFile.readDerivedText(disk, file)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      throw new CorruptFileException(file, "it is not a properties file");
    }
    String version = value(file, properties, VERSION);
    if (version.equals(VERSION_0)) {
      throw new CorruptFileException(
          file,
          "it has version 0, written by an Apache Kafka broker in ZooKeeper mode. Set"
              + " log.dirs to new directories, and copy the topics from the running broker");
    }
    if (!version.equals(VERSION_1)) {
      throw new CorruptFileException(
          file, "its version is %s; this node reads version %s".formatted(version, VERSION_1));
    }
    return Optional.of(
        new MetaProperties(
            value(file, properties, CLUSTER_ID),
            new BrokerId(number(file, value(file, properties, NODE_ID))),
            properties.getProperty(DIRECTORY_ID, "")));
  }

  private static String value(Path file, Properties properties, String key) throws IOException {
    String value = properties.getProperty(key);
    if (value == null || value.isBlank()) {
      throw new CorruptFileException(file, "it has no " + key);
    }
    return value.trim();
  }

  private static int number(Path file, String text) throws IOException {
    try {
      return Integer.parseUnsignedInt(text);
    } catch (NumberFormatException e) {
      throw new CorruptFileException(file, "'" + text + "' is not a node id");
    }
  }
}
