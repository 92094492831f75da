/**
 * Sources, flows and sinks with durable state. Start reading at {@link
 * dev.ritsem.client.state.Topology}.
 */
@NullMarked
package dev.ritsem.client.state;

import org.jspecify.annotations.NullMarked;
