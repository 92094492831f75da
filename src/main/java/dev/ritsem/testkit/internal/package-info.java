/**
 * A TCP proxy that forwards, delays, holds and cuts connections on demand. {@link
 * dev.ritsem.testkit.internal.TcpProxy} listens, a relay forwards one connection, and a {@link
 * dev.ritsem.testkit.internal.ProxyDirection} controls one direction of many connections.
 *
 * <p>Start reading at {@link dev.ritsem.testkit.internal.TcpProxy}.
 */
@NullMarked
package dev.ritsem.testkit.internal;

import org.jspecify.annotations.NullMarked;
