/** The internal APIs of Akka Persistence that the journal needs. That module is optional. */
@NullMarked
package dev.ritsem.client.internal.akkainternal.persistence;

import org.jspecify.annotations.NullMarked;
