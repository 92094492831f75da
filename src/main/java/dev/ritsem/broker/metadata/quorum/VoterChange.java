package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;
import java.util.UUID;

/**
 * A requested change of the voter set (KIP-853).
 *
 * @param directory the incarnation of the voter's disk, which a removal has to name; the zero id if
 *     the voter has none. A voter is added with the disk that has responded
 * @param added whether the voter is added, else removed
 */
public record VoterChange(BrokerId voter, UUID directory, boolean added) {}
