/**
 * Tests of what a release ships and promises: the container image, the Helm chart and the stability
 * of the public Java API. May use: the harness in {@link dev.ritsem.multijvm}. Start reading at
 * {@link dev.ritsem.multijvm.release.ContainerImageIT}.
 */
@NullMarked
package dev.ritsem.multijvm.release;

import org.jspecify.annotations.NullMarked;
