/**
 * The liveness and readiness endpoints, for orchestrators and load balancers.
 *
 * <p>Start reading at {@link dev.ritsem.service.health.HealthService}.
 */
@NullMarked
package dev.ritsem.service.health;

import org.jspecify.annotations.NullMarked;
