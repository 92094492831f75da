package dev.ritsem.multijvm;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * JUnit extension that starts real nodes and ends them after the test:
 *
 * <pre>{@code
 * @RegisterExtension final RealNodes nodes = new RealNodes();
 *
 * @Test
 * void keepsItsRecordsOverAKill(@TempDir Path directory) {
 *   RealNode node = nodes.start(directory);
 *   // ... any client at node.bootstrap() ...
 *   node.kill();
 *   node.start();
 * }
 * }</pre>
 *
 * <p>As an instance field the nodes exist for one test, as a static field for all tests of the
 * class. When a test fails, the last lines of each node's log are printed.
 */
public final class RealNodes implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  private final List<RealNode> nodes = new ArrayList<>();
  private boolean isPerClass;

  /** Starts a node with default settings; returns once it answers. */
  public RealNode start(Path directory) {
    return start(directory, NodeOptions.defaults());
  }

  /**
   * Starts a node; returns when it responds.
   *
   * @param directory an empty directory of the test, in which the node gets its own one
   */
  public RealNode start(Path directory, NodeOptions options) {
    return prepare(directory, options).start();
  }

  /** A node that has its port and its directory and is not started yet. */
  public RealNode prepare(Path directory, NodeOptions options) {
    return prepare(NodeLauncher.chosen(), nodes.size() + 1, directory, options);
  }

  /** The same node, with id 1, of Apache Kafka and of Ritsem: to be compared. */
  public List<RealNode> preparePair(Path directory, NodeOptions options) {
    return List.of(
        prepare(new ApacheKafkaLauncher(), 1, directory.resolve("kafka"), options),
        prepare(new ScriptLauncher(Checkout.root()), 1, directory.resolve("ritsem"), options));
  }

  /** Whether the tests run against Apache Kafka 4.4.0, which lacks some of what Ritsem has. */
  public static boolean areKafka() {
    return NodeLauncher.isKafka();
  }

  private RealNode prepare(NodeLauncher launcher, int nodeId, Path directory, NodeOptions options) {
    RealNode node =
        new RealNode(
            launcher, NodePlan.alone(nodeId, directory.resolve("node-" + nodeId), options));
    nodes.add(node);
    return node;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    isPerClass = true;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (context.getExecutionException().filter(RealNodes::isFailure).isPresent()) {
      nodes.forEach(node -> System.err.println(node.logTail()));
    }
    if (!isPerClass) {
      destroyAll();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (context.getExecutionException().filter(RealNodes::isFailure).isPresent()) {
      nodes.forEach(node -> System.err.println(node.logTail()));
    }
    destroyAll();
  }

  private static boolean isFailure(Throwable thrown) {
    return !(thrown instanceof TestAbortedException);
  }

  private void destroyAll() {
    nodes.forEach(RealNode::destroy);
    nodes.clear();
  }
}
