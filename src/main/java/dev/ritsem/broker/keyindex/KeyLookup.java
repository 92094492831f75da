package dev.ritsem.broker.keyindex;

import dev.ritsem.broker.replication.role.LeaderClaim;

/** The result of a lookup by key. It is current if the claim is confirmed. */
public record KeyLookup(LocatedPage page, LeaderClaim claim) {}
