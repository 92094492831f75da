/**
 * The nodes that keep the metadata, with their addresses. Leases, the search for a cluster and the
 * quorum journal depend on them. The journal has its own list of the voters that count; {@code
 * liveness.VoterChanges} changes the two in turns.
 *
 * <p>Start reading at {@link dev.ritsem.broker.metadata.voter.VotersImage}.
 */
@NullMarked
package dev.ritsem.broker.metadata.voter;

import org.jspecify.annotations.NullMarked;
