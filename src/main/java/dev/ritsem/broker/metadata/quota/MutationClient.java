package dev.ritsem.broker.metadata.quota;

/**
 * The client whose quota pays for the partitions that a request creates or deletes (KIP-599).
 *
 * @param clientId may be empty
 * @param strict whether the request is rejected while the client is over its quota; requests of
 *     older versions only have to wait after they were executed
 */
public record MutationClient(String user, String clientId, boolean strict) {}
