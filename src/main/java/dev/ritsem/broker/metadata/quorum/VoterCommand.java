package dev.ritsem.broker.metadata.quorum;

/** The protocol of a voter's actor: messages of writers, and reads of the local journal plugins. */
interface VoterCommand {}
