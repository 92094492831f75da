/**
 * Links, which copy topics and group offsets from another cluster. Start reading at {@link
 * dev.ritsem.broker.link.RunningLinks}; docs/internals/links.md explains the design.
 */
@NullMarked
package dev.ritsem.broker.link;

import org.jspecify.annotations.NullMarked;
