package dev.ritsem.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs a node, or a cluster of nodes, in the JVM of a test. The tests of an annotated class share
 * it; after each test its faults end and stopped nodes restart. An annotated method has its own.
 *
 * <p>Tests and their lifecycle methods can have these parameters:
 *
 * <ul>
 *   <li>{@link RitsemCluster}: the cluster and its faults;
 *   <li>{@link dev.ritsem.node.RitsemNode}: the first node;
 *   <li>{@link akka.actor.typed.ActorSystem}: runs the test's streams, and ends with the cluster;
 *   <li>{@link dev.ritsem.client.Admin};
 *   <li>{@link TestClock}, with {@link #manualClock};
 *   <li>a {@code String} with {@link BootstrapServers}: {@code bootstrap.servers} for Kafka's
 *       clients;
 *   <li>a {@code String} with {@link TestTopic}: the name of a new topic.
 * </ul>
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(RitsemExtension.class)
public @interface RitsemTest {
  /** How many nodes, from 1 to 9. */
  int nodes() default 1;

  /** Whether the nodes' time can be moved by a {@link TestClock}. */
  boolean manualClock() default false;

  /**
   * Settings of the nodes, each as {@code name=value}. Without {@code broker.rack} each node has
   * its own rack, {@code rack-1} and so on. The names in {@code log.dirs} become directories within
   * each node's data directory; {@link FailingDisk#fail(String)} lets one of them fail.
   */
  String[] settings() default {};
}
