/**
 * The client's metrics. Cores keep plain totals, which their stage samples once per second if the
 * application has registered a Micrometer registry. Otherwise, Micrometer is never loaded.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.metrics.StreamMeters}.
 */
@NullMarked
package dev.ritsem.client.internal.metrics;

import org.jspecify.annotations.NullMarked;
