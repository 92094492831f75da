package dev.ritsem.multijvm;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How a node is started.
 *
 * @param settings what {@code --set key=value} is given, on top of id, listener and directory.
 *     {@code listeners} are further ones
 * @param heap size of the JVM's heap as {@code -Xmx} takes it, for instance {@code 256m}
 * @param jvmOptions further options of the JVM, separated by blanks
 * @param disk size of a disk of the node's own, as {@code mount -t tmpfs} takes it; empty for a
 *     directory on the machine's disk
 * @param plugins the node's {@code CLASSPATH}; empty for that of the test's environment
 */
public record NodeOptions(
    Map<String, String> settings, String heap, String jvmOptions, String disk, String plugins) {
  public NodeOptions {
    settings = Map.copyOf(settings);
  }

  /**
   * A node in 256 MB of heap with default settings, except that the topics of groups and
   * transactions have fewer than 50 partitions, so that it starts and restarts with less work. Most
   * nodes of the tests end before the optimising compiler pays, and the quick one pays at once.
   */
  public static NodeOptions defaults() {
    return new NodeOptions(
        Map.of("offsets.topic.num.partitions", "6", "transaction.state.log.num.partitions", "6"),
        "256m",
        "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=1",
        "",
        "");
  }

  public NodeOptions with(String key, String value) {
    Map<String, String> more = new LinkedHashMap<>(settings);
    more.put(key, value);
    return new NodeOptions(more, heap, jvmOptions, disk, plugins);
  }

  public NodeOptions withHeap(String size) {
    return new NodeOptions(settings, size, jvmOptions, disk, plugins);
  }

  public NodeOptions withJvmOptions(String options) {
    return new NodeOptions(settings, heap, options, disk, plugins);
  }

  public NodeOptions withPlugins(Path classes) {
    return new NodeOptions(settings, heap, jvmOptions, disk, classes.toString());
  }

  /**
   * A small disk in memory, which a test can fill: see {@link RealNode#fillDisk}. It belongs to the
   * node's process and ends with it, so the next start has an empty one. Needs {@code unshare}
   * (Linux), and root or the permission to create user namespaces.
   */
  public NodeOptions withDisk(String size) {
    return new NodeOptions(settings, heap, jvmOptions, size, plugins);
  }
}
