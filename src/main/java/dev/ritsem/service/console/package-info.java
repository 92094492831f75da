/**
 * The console: web pages about the cluster, served by each node. {@link
 * dev.ritsem.service.console.ConsoleRoutes} has the paths; the pages themselves are in {@code
 * src/main/resources/dev/ritsem/service/console}. What they show comes from {@link
 * dev.ritsem.client.internal.diagnostics}, as in the tools.
 *
 * <p>Start reading at {@link dev.ritsem.service.console.ConsoleRoutes}.
 */
@NullMarked
package dev.ritsem.service.console;

import org.jspecify.annotations.NullMarked;
