/**
 * The digests by which replicas compare their committed records. Pure functions of the batches of a
 * log, without files or threads. Start with {@link dev.ritsem.broker.log.digest.DigestCalculation}.
 */
@NullMarked
package dev.ritsem.broker.log.digest;

import org.jspecify.annotations.NullMarked;
