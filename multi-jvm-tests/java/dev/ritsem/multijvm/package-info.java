/**
 * Tests in which every node is a separate process, started by {@code scripts/ritsem} like a user's,
 * and checked by other projects' software.
 *
 * <p>{@link dev.ritsem.multijvm.RealNodes} is a JUnit extension that starts {@link
 * dev.ritsem.multijvm.RealNode}s and leaves no process behind. {@link
 * dev.ritsem.multijvm.ExternalProgram} runs a main class of another project with its own class
 * path. {@code multi-jvm-tests/README.md} has a complete test. May use: kafka-clients, JUnit,
 * AssertJ, and no code of Ritsem, so that an error in it cannot hide itself. Start reading at
 * {@link dev.ritsem.multijvm.RealNodes}.
 */
@NullMarked
package dev.ritsem.multijvm;

import org.jspecify.annotations.NullMarked;
