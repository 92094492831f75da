/**
 * Conditional appends and reads by key, for topics with {@code ritsem.key.index=true}. Start
 * reading at {@link dev.ritsem.broker.keyindex.KeyIndexExtension}, which attaches the index to a
 * replica.
 */
@NullMarked
package dev.ritsem.broker.keyindex;

import org.jspecify.annotations.NullMarked;
