/**
 * Formats and connections that clients and brokers share: record batches, the protocol, sockets,
 * routing and schemas.
 */
@NullMarked
package dev.ritsem.wire;

import org.jspecify.annotations.NullMarked;
