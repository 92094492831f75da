package dev.ritsem.broker.metadata.controller;

import dev.ritsem.broker.metadata.quorum.QuorumStatus;
import dev.ritsem.broker.metadata.quorum.VoterChange;

/** Requests another set of voters from the controller's node; the response is the new status. */
public record ChangeVoters(VoterChange change) implements ControllerRequest<QuorumStatus> {}
