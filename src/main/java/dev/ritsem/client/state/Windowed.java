package dev.ritsem.client.state;

/**
 * The final result of a window.
 *
 * @param startMs inclusive
 * @param endMs exclusive for time windows; the last record's timestamp for sessions
 */
public record Windowed<A>(long startMs, long endMs, A result) {}
