/**
 * The stages that write: records, envelopes of records, and transactions. A stage serialises
 * records and runs the core of {@code .producer} or {@code .transaction}.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.sink.ProducingLogic}.
 */
@NullMarked
package dev.ritsem.client.internal.sink;

import org.jspecify.annotations.NullMarked;
