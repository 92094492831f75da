/**
 * Plugins made for Kafka whose settings can change while the node runs.
 *
 * <p>May use: {@code model}, {@code config}, {@code metadata}. Start reading at {@link
 * dev.ritsem.server.plugin.ReconfigurablePlugins}.
 */
@NullMarked
package dev.ritsem.server.plugin;

import org.jspecify.annotations.NullMarked;
