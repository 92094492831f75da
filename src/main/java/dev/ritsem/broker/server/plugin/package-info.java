/**
 * Plugins made for Kafka whose settings can change while the node runs.
 *
 * <p>Start reading at {@link dev.ritsem.broker.server.plugin.ReconfigurablePlugins}.
 */
@NullMarked
package dev.ritsem.broker.server.plugin;

import org.jspecify.annotations.NullMarked;
