package dev.ritsem.testkit;

import akka.actor.typed.ActorSystem;
import dev.ritsem.client.Admin;
import dev.ritsem.node.RitsemNode;
import java.lang.reflect.AnnotatedElement;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * The JUnit extension behind {@link RitsemTest}: starts clusters, resolves parameters, stops
 * clusters. A cluster belongs to the context of the annotated class or method; JUnit finds the
 * nearest one.
 */
final class RitsemExtension
    implements BeforeAllCallback,
        AfterAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        ParameterResolver {
  private static final Namespace NAMESPACE = Namespace.create(RitsemExtension.class);
  private static final Set<Class<?>> PARTS =
      Set.of(
          RitsemCluster.class, RitsemNode.class, ActorSystem.class, Admin.class, TestClock.class);

  /** Topics of one JVM, so that no two have the same name. */
  private static final AtomicInteger TOPICS = new AtomicInteger();

  @Override
  public void beforeAll(ExtensionContext context) {
    // An annotation that a nested class inherits from around it is not its own.
    annotation(context.getRequiredTestClass()).ifPresent(wanted -> start(context, wanted));
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    annotation(context.getRequiredTestMethod()).ifPresent(wanted -> start(context, wanted));
  }

  private static Optional<RitsemTest> annotation(AnnotatedElement element) {
    return Optional.ofNullable(element.getAnnotation(RitsemTest.class));
  }

  private static void start(ExtensionContext context, RitsemTest wanted) {
    ClusterPlan plan =
        new ClusterPlan(wanted.nodes(), wanted.manualClock(), pairs(wanted.settings()));
    context.getStore(NAMESPACE).put(RitsemCluster.class, RitsemCluster.start(plan));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (annotation(context.getRequiredTestMethod()).isPresent()) {
      end(context);
    } else {
      RitsemCluster shared = find(context);
      if (shared != null) {
        shared.restore();
      }
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (annotation(context.getRequiredTestClass()).isPresent()) {
      end(context);
    }
  }

  private static void end(ExtensionContext context) {
    RitsemCluster own =
        context.getStore(NAMESPACE).remove(RitsemCluster.class, RitsemCluster.class);
    if (own != null) {
      own.close();
    }
  }

  private static @Nullable RitsemCluster find(ExtensionContext context) {
    return context.getStore(NAMESPACE).get(RitsemCluster.class, RitsemCluster.class);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return PARTS.contains(type)
        || (type == String.class
            && (parameter.isAnnotated(BootstrapServers.class)
                || parameter.isAnnotated(TestTopic.class)));
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    RitsemCluster cluster = find(context);
    if (cluster == null) {
      throw new ParameterResolutionException(
          "no cluster is available yet for %s: annotate the class with @RitsemTest"
              .formatted(parameter.getParameter()));
    }
    Class<?> type = parameter.getParameter().getType();
    if (type == String.class) {
      return parameter
          .findAnnotation(TestTopic.class)
          .map(topic -> createTopic(cluster, topic, context))
          .orElseGet(cluster::bootstrapServers);
    }
    return part(cluster, type);
  }

  private static Object part(RitsemCluster cluster, Class<?> type) {
    if (type == RitsemCluster.class) {
      return cluster;
    }
    if (type == RitsemNode.class) {
      return cluster.runningNodes().get(0);
    }
    if (type == ActorSystem.class) {
      return cluster.system();
    }
    return type == Admin.class ? cluster.admin() : cluster.clock();
  }

  private static String createTopic(
      RitsemCluster cluster, TestTopic wanted, ExtensionContext context) {
    String test = context.getTestMethod().map(method -> method.getName()).orElse("shared");
    String name = test.replaceAll("[^a-zA-Z0-9._-]", "-") + "-" + TOPICS.incrementAndGet();
    cluster.createTopic(name, wanted.partitions(), wanted.replicas(), pairs(wanted.configs()));
    return name;
  }

  /** Settings that are written as {@code name=value}. */
  static Map<String, String> pairs(String[] texts) {
    Map<String, String> pairs = new HashMap<>();
    for (String text : texts) {
      int equals = text.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException("'" + text + "' is not name=value");
      }
      pairs.put(text.substring(0, equals).strip(), text.substring(equals + 1).strip());
    }
    return pairs;
  }
}
