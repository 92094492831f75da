package dev.ritsem.replication;

import dev.ritsem.log.LocatedPage;
import dev.ritsem.replication.role.LeaderClaim;

/** The result of a lookup by key. It is current if the claim is confirmed. */
public record KeyLookup(LocatedPage page, LeaderClaim claim) {}
