/**
 * Ritsem for tests: {@link dev.ritsem.testkit.RitsemTest} gives a JUnit test its own node or
 * cluster in the test's JVM, with clients, topics, an adjustable clock and fault injection. {@link
 * dev.ritsem.testkit.RitsemCluster} is the same without JUnit. Clusters share nothing and leave
 * nothing behind, so tests may run in parallel.
 *
 * <p>Start reading at {@link dev.ritsem.testkit.RitsemTest}.
 */
@NullMarked
package dev.ritsem.testkit;

import org.jspecify.annotations.NullMarked;
