package dev.ritsem.broker.metadata.quorum;

/**
 * The protocol of a writer's actor: responses of voters, and requests of the local journal plugins.
 */
interface WriterCommand {}
