/**
 * The broker: logs, replication, metadata, coordinators, request handling, security, tiered storage
 * and the schema registry.
 */
@NullMarked
package dev.ritsem.broker;

import org.jspecify.annotations.NullMarked;
