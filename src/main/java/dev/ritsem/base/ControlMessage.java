package dev.ritsem.base;

/**
 * A message between the nodes of a cluster, sent by Akka remoting and encoded in CBOR.
 * Implementations are records of simple values, other records and actor references. Content that
 * can exceed some hundred kilobytes is sent in parts.
 */
public interface ControlMessage {}
