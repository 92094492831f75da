/**
 * The Akka Persistence plugins that {@code reference.conf} names. Start reading at {@link
 * dev.ritsem.client.internal.persistence.JournalTopics}, and see docs/internals/persistence.md.
 */
@NullMarked
package dev.ritsem.client.internal.persistence;

import org.jspecify.annotations.NullMarked;
