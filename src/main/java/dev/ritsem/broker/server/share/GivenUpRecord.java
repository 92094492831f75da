package dev.ritsem.broker.server.share;

/**
 * A record that a share group has given up, and that its dead-letter topic does not have yet.
 *
 * @param isRejected whether a member rejected it; otherwise it was delivered too often
 */
record GivenUpRecord(long offset, short deliveryCount, boolean isRejected) {}
